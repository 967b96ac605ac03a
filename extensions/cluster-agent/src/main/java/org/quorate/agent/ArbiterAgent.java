package org.quorate.agent;

import java.nio.file.Path;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Base64;
import org.quorate.Arbiter;
import org.quorate.agent.command.AgentCommands;
import org.quorate.agent.json.JsonObject;
import org.quorate.agent.report.ArbiterReport;
import org.quorate.agent.socket.AdminException;
import org.quorate.agent.socket.AdminRequest;
import org.quorate.agent.socket.AdminSocket;

/** Answers the commands below {@code quorate qnetd} on the admin socket of an arbiter's data directory. */
public final class ArbiterAgent implements AutoCloseable {
    private static final Duration CLIENT_TIMEOUT = Duration.ofSeconds(10);

    private final AdminSocket socket;

    /** Opens the socket. Throws an {@link AdminException} if that fails. */
    public ArbiterAgent(Arbiter arbiter, Path dataDir) {
        socket = AdminSocket.open(dataDir, CLIENT_TIMEOUT, request -> answer(arbiter, request));
    }

    private static void answer(Arbiter arbiter, AdminRequest request) {
        AgentCommands.check(request.text("command"), request.body());
        switch (request.text("command")) {
            case "qnetd status" -> request.succeed(ArbiterReport.of(arbiter.status()));
            case "qnetd token" ->
                request.answer(
                        arbiter.createToken(request.text("cluster"), Duration.ofSeconds(request.number("seconds"))),
                        token -> new JsonObject().put("token", token).put("text", token + "\n"));
            case "qnetd sign" ->
                request.succeed(new JsonObject()
                        .put(
                                "text",
                                pem(arbiter.sign(
                                        request.text("cluster"),
                                        Base64.getDecoder().decode(request.text("request"))))));
            default ->
                request.fail("this data directory belongs to an arbiter, not to a node; see 'quorate qnetd --help'");
        }
    }

    private static String pem(X509Certificate certificate) {
        try {
            String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(certificate.getEncoded());
            return "-----BEGIN CERTIFICATE-----\n" + lines + "\n-----END CERTIFICATE-----\n";
        } catch (CertificateEncodingException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** Closes the socket, but not the arbiter. */
    @Override
    public void close() {
        socket.close();
    }
}
