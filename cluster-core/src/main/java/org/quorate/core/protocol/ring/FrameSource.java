package org.quorate.core.protocol.ring;

/**
 * Supplies the frames that the ring multicasts when it has the token. While a new membership synchronises, only sync
 * frames may be sent; the others wait.
 */
public interface FrameSource {
    /** Returns how many frames may be sent now. */
    int size(boolean syncing);

    /**
     * Removes and returns the next frame that may be sent now: an ordinary multicast with a body of 1 to 65446 bytes,
     * whose header the caller fills in. Call it only if {@link #size} is not 0.
     */
    byte[] poll(boolean syncing);
}
