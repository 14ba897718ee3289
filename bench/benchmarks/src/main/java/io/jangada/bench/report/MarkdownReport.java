package io.jangada.bench.report;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Writes a {@link Report} as Markdown, with columns that are also aligned on a terminal. */
public final class MarkdownReport {
    private MarkdownReport() {}

    public static String of(Report report) {
        StringBuilder page = new StringBuilder("# " + escape(report.title()) + "\n\n");
        report.facts().forEach(fact -> page.append("* ").append(escape(fact)).append('\n'));
        report.tables().forEach(table -> append(page, table));
        return page.toString();
    }

    private static void append(StringBuilder page, Table table) {
        page.append("\n## ").append(escape(table.title())).append("\n\n");
        if (!table.explanation().isEmpty()) {
            page.append(escape(table.explanation())).append("\n\n");
        }
        List<StringBuilder> lines = new ArrayList<>();
        for (int line = 0; line < table.rows().size() + 2; line++) {
            lines.add(new StringBuilder("|"));
        }
        for (int column = 0; column < table.columns().size(); column++) {
            appendColumn(lines, table, column);
        }
        lines.forEach(line -> page.append(line).append('\n'));
    }

    private static void appendColumn(List<StringBuilder> lines, Table table, int column) {
        List<String> cells = new ArrayList<>();
        cells.add(escape(table.columns().get(column)));
        table.rows().forEach(row -> cells.add(escape(Table.text(row.get(column)))));
        int width = cells.stream().mapToInt(String::length).max().orElse(0);
        boolean numeric = table.isNumeric(column);
        cells.add(1, "-".repeat(Math.max(2, width - 1)) + (numeric ? ":" : "-"));
        for (int line = 0; line < cells.size(); line++) {
            String cell = cells.get(line);
            String gap = " ".repeat(Math.max(0, width - cell.length()));
            lines.get(line)
                    .append(' ')
                    .append(numeric ? gap + cell : cell + gap)
                    .append(" |");
        }
    }

    /** Returns the text as one line that Markdown shows literally. */
    private static String escape(String text) {
        return text.lines().map(String::strip).collect(Collectors.joining(" ")).replaceAll("[\\\\`*_|<\\[]", "\\\\$0");
    }
}
