package org.quorate.agent.report;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.quorate.agent.json.Printable;

/** A table with left-aligned columns, separated by two blanks; no blanks at line ends. Escapes control characters. */
public final class TextTable {
    private final List<List<String>> rows = new ArrayList<>();

    /** Creates a table with these headings. */
    public TextTable(String... head) {
        rows.add(List.of(head));
    }

    /** Adds a row with a cell for each heading. */
    public void row(String... cells) {
        if (cells.length != rows.get(0).size())
            throw new IllegalArgumentException("the row has " + cells.length + " cells, the table "
                    + rows.get(0).size() + " columns");
        rows.add(Stream.of(cells).map(Printable::line).toList());
    }

    @Override
    public String toString() {
        int columns = rows.get(0).size();
        int[] widths = new int[columns];
        for (List<String> row : rows)
            for (int i = 0; i < columns; i++)
                widths[i] = Math.max(widths[i], row.get(i).length());
        StringBuilder out = new StringBuilder();
        for (List<String> row : rows) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < columns; i++)
                line.append(row.get(i))
                        .append(" ".repeat(widths[i] + 2 - row.get(i).length()));
            out.append(line.toString().stripTrailing()).append('\n');
        }
        return out.toString();
    }
}
