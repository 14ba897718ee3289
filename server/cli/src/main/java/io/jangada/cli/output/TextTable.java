package io.jangada.cli.output;

import io.jangada.api.internal.SafeText;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A table of plain text with aligned columns. */
public final class TextTable {
    private final List<List<String>> rows = new ArrayList<>();

    public TextTable(String... headings) {
        rows.add(List.of(headings));
    }

    /** Adds a row with one cell for each heading. Escapes the cells. */
    public void row(String... cells) {
        rows.add(Stream.of(cells).map(SafeText::escape).toList());
    }

    /** Returns the lines of the table, headings first, each indented by two spaces. */
    public List<String> lines() {
        int columns = rows.get(0).size();
        int[] widths = new int[columns];
        for (List<String> row : rows) {
            for (int i = 0; i < columns; i++) {
                widths[i] = Math.max(widths[i], row.get(i).length());
            }
        }
        List<String> lines = new ArrayList<>();
        for (List<String> row : rows) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < columns; i++) {
                line.append("  ")
                        .append(row.get(i))
                        .append(" ".repeat(widths[i] - row.get(i).length()));
            }
            lines.add(line.toString().stripTrailing());
        }
        return lines;
    }
}
