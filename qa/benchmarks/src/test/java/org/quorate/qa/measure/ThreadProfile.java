package org.quorate.qa.measure;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.quorate.agent.json.JsonObject;
import org.quorate.interop.Await;
import org.quorate.interop.CorosyncCluster;
import org.quorate.interop.HostProcess;

/** Shows which threads of a JVM use the processors in its first minute. */
final class ThreadProfile {
    private static final int STEP_SECONDS = 5;
    private static final List<String> KINDS = List.of("C1", "C2", "loop", "callb");

    private ThreadProfile() {}

    /** Prints for each step the milliseconds of the two compilers, the event loop, the callbacks, and all others. */
    static void print(String side, CorosyncCluster cluster, HostProcess process, int seconds) {
        Map<String, Long> before = Map.of();
        for (int second = STEP_SECONDS; second <= seconds; second += STEP_SECONDS) {
            Await.pass(Duration.ofSeconds(STEP_SECONDS));
            Map<String, Long> now = millis(cluster, process);
            JsonObject line = new JsonObject().put("side", side).put("second", second);
            for (var each : now.entrySet())
                line.put(each.getKey(), each.getValue() - before.getOrDefault(each.getKey(), 0L));
            System.out.println(line);
            before = now;
        }
    }

    private static Map<String, Long> millis(CorosyncCluster cluster, HostProcess process) {
        String command = "cat /proc/" + process.pid() + "/task/*/stat || true"; // threads may end meanwhile
        Map<String, Long> millis = new TreeMap<>();
        for (String stat : cluster.in(process.host(), "sh", "-c", command)
                .outputOrFail(command)
                .split("\n")) {
            if (!stat.contains(")")) continue;
            String kind = KINDS.stream().filter(stat::contains).findFirst().orElse("other");
            millis.merge(kind, millis(stat), Long::sum);
        }
        return millis;
    }

    /** Returns the processor time in the file {@code stat} of a process or a thread. */
    static long millis(String stat) {
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
        return 10 * (Long.parseLong(fields[11]) + Long.parseLong(fields[12]));
    }
}
