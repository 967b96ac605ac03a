package org.quorate.quorum.qnetd;

/** What the arbiter's host has to do. */
public sealed interface ArbiterEffect {
    void applyTo(Host host);

    /** Writes a frame. */
    @SuppressWarnings("ArrayRecordComponent") // handed over, never compared
    record Send(long connection, byte[] frame) implements ArbiterEffect {
        @Override
        public void applyTo(Host host) {
            host.send(connection, frame);
        }
    }

    /** Treats all bytes after the frame just received as TLS. */
    record StartTls(long connection) implements ArbiterEffect {
        @Override
        public void applyTo(Host host) {
            host.startTls(connection);
        }
    }

    /** Closes a connection. */
    record Close(long connection) implements ArbiterEffect {
        @Override
        public void applyTo(Host host) {
            host.close(connection);
        }
    }

    /** Counts a refusal; the reason is the name of an error code or of a {@link Refusal}. */
    record Refused(String reason, String detail) implements ArbiterEffect {
        @Override
        public void applyTo(Host host) {
            host.refused(reason, detail);
        }
    }

    /** Logs a change of state. */
    record Log(String message) implements ArbiterEffect {
        @Override
        public void applyTo(Host host) {
            host.log(message);
        }
    }

    /** One method per effect. */
    interface Host {
        void send(long connection, byte[] frame);

        void startTls(long connection);

        void close(long connection);

        void refused(String reason, String detail);

        void log(String message);
    }
}
