package org.quorate.qa.measure;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.quorate.agent.json.JsonObject;

/** Prints a line of JSON for each measurement, and at the end the median, the least and the greatest result. */
final class Results {
    private final Map<String, Map<String, List<Double>>> results = new LinkedHashMap<>();

    void report(String what, Map<String, Double> figures) {
        JsonObject line = JsonObject.withSchema().put("what", what);
        figures.forEach((name, value) -> {
            line.put(name, round(value));
            results.computeIfAbsent(what, each -> new LinkedHashMap<>())
                    .computeIfAbsent(name, each -> new ArrayList<>())
                    .add(value);
        });
        System.out.println(line);
    }

    void summary() {
        results.forEach((what, figures) -> figures.forEach((name, values) -> {
            Collections.sort(values);
            System.out.println(JsonObject.withSchema()
                    .put("what", what)
                    .put("runs", values.size())
                    .put(name, round(values.get(values.size() / 2)))
                    .put("least", round(values.get(0)))
                    .put("greatest", round(values.get(values.size() - 1))));
        }));
    }

    void clear() {
        results.clear();
    }

    private static double round(double value) {
        return Math.round(value * 100) / 100.0;
    }
}
