package org.quorate.cli;

import org.quorate.agent.json.JsonObject;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code quorate --data-dir D set ...}. */
@Command(name = "set", description = "Changes a setting of the running cluster permanently.")
final class SetCommand extends CommandGroup {
    @Command(name = "votes", description = "Sets the votes of a node.")
    int votes(
            @Mixin ChangeOptions options,
            @Parameters(index = "0", paramLabel = "NODE", description = "name of the node") String node,
            @Parameters(index = "1", paramLabel = "VOTES", description = "0 or more") int votes) {
        return options.send(this, request("votes").put("node", node).put("votes", votes));
    }

    @Command(
            name = "token",
            description = "Sets the token timeout of a cluster of two nodes; 'coefficient' adds to it.")
    int token(
            @Mixin ChangeOptions options,
            @Parameters(index = "0", paramLabel = "MS", description = "milliseconds") int millis) {
        return options.send(this, request("token").put("millis", millis));
    }

    @Command(name = "coefficient", description = "Sets the time that each node beyond two adds to the token timeout.")
    int coefficient(
            @Mixin ChangeOptions options,
            @Parameters(index = "0", paramLabel = "MS", description = "milliseconds") int millis) {
        return options.send(this, request("coefficient").put("millis", millis));
    }

    @Command(name = "crypto", description = "Sets the cipher and hash of all links.")
    int crypto(
            @Mixin ChangeOptions options,
            @Parameters(index = "0", paramLabel = "CIPHER", description = "none, aes128, aes192 or aes256")
                    String cipher,
            @Parameters(index = "1", paramLabel = "HASH", description = "none, md5, sha1, sha256, sha384 or sha512")
                    String hash) {
        return options.send(this, request("crypto").put("cipher", cipher).put("hash", hash));
    }

    @Command(
            name = "two-node",
            description = {
                "Turns two-node mode on or off.",
                "In this mode one of two nodes is quorate alone, but after a start it first waits for the other."
            })
    int twoNode(
            @Mixin ChangeOptions options,
            @Parameters(index = "0", paramLabel = "on|off", description = "on or off") String value) {
        if (!value.equals("on") && !value.equals("off")) throw wrongUsage("'" + value + "' is neither on nor off");
        return options.send(this, request("two-node").put("on", value.equals("on")));
    }

    private static JsonObject request(String setting) {
        return new JsonObject().put("command", "set " + setting);
    }
}
