package org.quorate.qa.measure;

import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.DoubleBinaryOperator;
import java.util.stream.IntStream;

/** One figure in each round of a run; empty if it was not measured. */
record Series(List<Double> rounds) {
    /** Combines the figures of the same round. */
    Series with(Series other, DoubleBinaryOperator operator) {
        return new Series(IntStream.range(0, Math.min(rounds.size(), other.rounds.size()))
                .mapToObj(round -> operator.applyAsDouble(rounds.get(round), other.rounds.get(round)))
                .toList());
    }

    Series over(Series other) {
        return with(other, (mine, theirs) -> mine / theirs);
    }

    boolean isEmpty() {
        return rounds.isEmpty();
    }

    double median() {
        return rounds.stream().sorted().toList().get(rounds.size() / 2);
    }

    double least() {
        return Collections.min(rounds);
    }

    double greatest() {
        return Collections.max(rounds);
    }

    /** Returns the median, and in parentheses the least and the greatest figure. */
    @Override
    public String toString() {
        return isEmpty() ? "" : text(median()) + " (" + text(least()) + " to " + text(greatest()) + ")";
    }

    static String text(double value) {
        return String.format(
                Locale.ROOT, value < 10 ? "%.2f" : value < 100 ? "%.1f" : value < 10_000 ? "%.0f" : "%,.0f", value);
    }
}
