package org.quorate.qa.measure;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.quorate.agent.json.JsonObject;

/** Prints a line of JSON for each measurement, and at the end the median, the least and the greatest result. */
final class Results {
    private final Map<String, Map<String, List<Double>>> results = new LinkedHashMap<>();
    private final PrintStream out;

    Results() {
        this(System.out);
    }

    Results(PrintStream out) {
        this.out = out;
    }

    void report(String what, Map<String, Double> figures) {
        JsonObject line = JsonObject.withSchema().put("what", what);
        figures.forEach((name, value) -> {
            line.put(name, round(value));
            results.computeIfAbsent(what, each -> new LinkedHashMap<>())
                    .computeIfAbsent(name, each -> new ArrayList<>())
                    .add(value);
        });
        out.println(line);
    }

    /** Returns what was reported for a figure, in that order. */
    Series series(String what, String name) {
        return new Series(List.copyOf(results.getOrDefault(what, Map.of()).getOrDefault(name, List.of())));
    }

    void summary() {
        results.forEach((what, figures) -> figures.forEach((name, values) -> {
            Series series = new Series(values);
            out.println(JsonObject.withSchema()
                    .put("what", what)
                    .put("runs", values.size())
                    .put(name, round(series.median()))
                    .put("least", round(series.least()))
                    .put("greatest", round(series.greatest())));
        }));
    }

    void clear() {
        results.clear();
    }

    private static double round(double value) {
        return Math.round(value * 100) / 100.0;
    }
}
