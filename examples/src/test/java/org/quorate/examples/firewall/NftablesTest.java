package org.quorate.examples.firewall;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No line of a file leaves its chain. These tests do not run {@code nft}. */
class NftablesTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "accept; flush ruleset",
                "} table inet other {",
                "tcp dport { 22",
                "tcp dport { 22 # }",
                "tcp dport { 22 comment \"}\"",
                "comment \"{\" }",
                "accept comment \"open",
                "accept \\",
                "include \"/etc/nftables.conf\"",
                "define a = 1",
                "redefine a = 1",
                "tcp dport $a accept",
                "accept\0flush ruleset",
                "accept\fflush ruleset",
                "accept\u2028flush ruleset",
                "update @trial { meta nfproto timeout 1h } drop",
                "set add meta nfproto @ \"trial\"",
                "meter m { ip saddr limit rate 1/second } accept",
                "jump confirmed"
            })
    void refuses(String line) {
        assertThatThrownBy(() -> Nftables.chain("c", "accept\n" + line + "\naccept\n"))
                .isInstanceOf(IOException.class)
                .hasMessageEndingWith(line);
    }

    @Test
    void aReservedWordMayBePartOfALongerOne() throws IOException {
        assertThat(Nftables.chain("c", "accept comment \"industrial, included\""))
                .contains("industrial");
    }

    @Test
    void everyKindOfLineEndStartsAnotherRuleOfTheSameChain() throws IOException {
        String rules =
                "# a comment; { \\\n\naccept\rflush ruleset\r\n\ticmpv6 type { parameter-problem } comment \"{\"";
        assertThat(Nftables.chain("c", rules)).isEqualTo("""
                flush chain inet quorate c
                add rule inet quorate c accept
                add rule inet quorate c flush ruleset
                add rule inet quorate c icmpv6 type { parameter-problem } comment "{"
                """);
    }
}
