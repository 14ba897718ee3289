package io.jangada.bench.report;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes a {@link Report} as one HTML page without scripts and other files. */
public final class HtmlReport {
    private static final String HEAD = """
            <!DOCTYPE html>
            <html lang="en">
            <head>
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <title>%1$s</title>
            <style>
            :root { color-scheme: light dark; }
            body { font: 15px/1.5 system-ui, sans-serif; max-width: 72rem; margin: 2rem auto; padding: 0 1rem; }
            .wide { overflow-x: auto; }
            table { border-collapse: collapse; margin: 1rem 0; }
            th, td { border-bottom: 1px solid #8886; padding: .25rem .75rem; text-align: left; vertical-align: top; }
            .number { text-align: right; font-variant-numeric: tabular-nums; white-space: nowrap; }
            svg { display: block; width: 100%%; max-width: 45rem; height: auto; }
            svg text { font-size: 12px; fill: currentColor; }
            </style>
            </head>
            <body>
            <h1>%1$s</h1>
            """;

    private HtmlReport() {}

    public static String of(Report report) {
        StringBuilder page = new StringBuilder(HEAD.formatted(escape(report.title())));
        page.append("<ul>\n");
        report.facts().forEach(fact -> page.append(element("li", fact)));
        page.append("</ul>\n");
        for (Chart chart : report.charts()) {
            page.append(element("h2", chart.title())).append(SvgChart.of(chart));
        }
        for (Table table : report.tables()) {
            page.append(element("h2", table.title())).append(element("p", table.explanation()));
            page.append("<div class=\"wide\"><table>\n");
            appendRow(page, table, "th", table.columns());
            table.rows().forEach(row -> appendRow(page, table, "td", row));
            page.append("</table></div>\n");
        }
        return page.append("</body>\n</html>\n").toString();
    }

    private static void appendRow(
            StringBuilder page, Table table, String tag, List<? extends @Nullable Object> values) {
        page.append("<tr>");
        for (int column = 0; column < values.size(); column++) {
            page.append('<').append(tag).append(table.isNumeric(column) ? " class=\"number\">" : ">");
            page.append(escape(Table.text(values.get(column))));
            page.append("</").append(tag).append('>');
        }
        page.append("</tr>\n");
    }

    private static String element(String tag, String text) {
        return text.isEmpty() ? "" : "<" + tag + ">" + escape(text) + "</" + tag + ">\n";
    }

    /** Returns the text without characters that have a meaning in HTML and SVG. */
    static String escape(String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;")
                .replace("'", "&#39;");
    }
}
