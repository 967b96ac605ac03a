package org.quorate.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Prints what the console costs with three agents, and how soon it shows a failure. */
@Tag("long")
class ConsoleBudgetTest {
    @AutoClose
    private final Browser browser = new Browser();

    @Test
    void measure(@TempDir Path directory) throws Exception {
        try (AgentProcess apple = AgentProcess.start(directory, "apple");
                AgentProcess pear = AgentProcess.start(directory, "pear");
                AgentProcess plum = AgentProcess.start(directory, "plum")) {
            apple.ask("create", apple.node().put("name", "orchard"));
            pear.join(apple);
            plum.join(apple);
            URI link = pear.link();
            browser.open(link);
            Long bytes = (Long) browser.sees("3 of 3 votes")
                    .script("return performance.getEntries().reduce((sum, it) => sum + (it.transferSize ?? 0), 0)");
            System.out.println("bytes of the first visit, with headers and data: " + bytes);
            assertThat(bytes).isBetween(10_000L, 100_000L);
            paint(link.resolve("/"), false);
            paint(link.resolve("/"), true);
            for (int round = 0; round < 3; round++) processorTime(pear, plum);

            watchFor("plum has been missing");
            plum.kill();
            System.out.println("ms from the agent's event to the page: "
                    + (seenAt() - pear.lastEvent("\"left\":[3]").toEpochMilli()));
            watchFor("No answer for");
            pear.signal("STOP");
            long stopped = System.currentTimeMillis();
            System.out.println("ms from SIGSTOP to grey: " + (seenAt() - stopped));
        }
    }

    private void paint(URI page, boolean isCached) {
        List<Object> times = new ArrayList<>();
        for (int i = 0; i < 7; i++) {
            if (!isCached) browser.cdp("Network.clearBrowserCache", Map.of());
            browser.go(page)
                    .sees("3 of 3 votes")
                    .eventually(() -> assertThat(browser.script("return performance.getEntriesByType('paint').length"))
                            .isEqualTo(2L));
            times.add(browser.script(
                    "return performance.getEntriesByType('paint').map((it) => Math.round(it.startTime))"));
        }
        System.out.println("ms to [first paint, first content], " + (isCached ? "cached: " : "empty cache: ") + times);
    }

    private static void processorTime(AgentProcess withPage, AgentProcess without) throws InterruptedException {
        long first = millis(withPage);
        long second = millis(without);
        assertThat(withPage.process().waitFor(30, TimeUnit.SECONDS)).isFalse();
        System.out.printf(
                "%% of a core: %.1f with a page, %.1f without a console%n",
                (millis(withPage) - first) / 300.0, (millis(without) - second) / 300.0);
    }

    private static long millis(AgentProcess agent) {
        return agent.process().info().totalCpuDuration().orElseThrow().toMillis();
    }

    private void watchFor(String text) {
        browser.script("""
        window.seen = new Promise((resolve) => new MutationObserver(() => {
          if (document.body.textContent.includes(arguments[0])) requestAnimationFrame(() => resolve(Date.now()));
        }).observe(document.body, { subtree: true, childList: true, characterData: true }));
        """, text);
    }

    private long seenAt() {
        return ((Number) browser.script("return window.seen")).longValue();
    }
}
