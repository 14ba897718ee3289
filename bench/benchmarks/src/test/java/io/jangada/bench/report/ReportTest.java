package io.jangada.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.jangada.bench.report.Chart.Curve;
import io.jangada.bench.report.Chart.Point;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;

final class ReportTest {
    private static final String HOSTILE = "a|b</td><script>alert('x')</script>\n| `c` & \"d\" \\ %s";

    private static final Report REPORT = new Report(
            HOSTILE,
            List.of(HOSTILE),
            List.of(new Table(
                    HOSTILE,
                    HOSTILE,
                    List.of("system", HOSTILE),
                    List.of(Arrays.asList(HOSTILE, 1_234.5), Arrays.asList("other", null)))),
            List.of(new Chart(
                    HOSTILE,
                    HOSTILE,
                    HOSTILE,
                    List.of(
                            new Curve(HOSTILE, List.of(new Point(25, 9), new Point(90, 20_000))),
                            new Curve(HOSTILE, List.of())))));

    @Test
    void hostileNamesStayInTheirMarkdownCell() {
        List<String> lines = MarkdownReport.of(REPORT).lines().toList();
        List<String> rows = lines.stream().filter(line -> line.startsWith("| ")).toList();

        assertThat(rows).hasSize(4).allSatisfy(row -> {
            assertThat(row.replaceAll("\\\\.", "").chars().filter(character -> character == '|'))
                    .hasSize(3);
            assertThat(row).doesNotContainPattern("(?<!\\\\)<").hasSameSizeAs(rows.get(0));
        });
        assertThat(rows.get(2)).endsWith("1,235 |");
        assertThat(rows.get(3)).endsWith("– |");
    }

    @Test
    void hostileNamesAreTextInTheWebPage() throws Exception {
        String page = HtmlReport.of(REPORT);

        assertThat(page)
                .doesNotContain("<script")
                .contains("&lt;script&gt;alert(&#39;x&#39;)")
                .contains("<polyline");
        // The chart is also well-formed XML, so that it can be saved as an image.
        String chart = page.substring(page.indexOf("<svg"), page.indexOf("</svg>") + "</svg>".length());
        assertThat(DocumentBuilderFactory.newInstance()
                        .newDocumentBuilder()
                        .parse(new ByteArrayInputStream(chart.getBytes(StandardCharsets.UTF_8)))
                        .getDocumentElement()
                        .getAttribute("aria-label"))
                .contains("<script>alert('x')</script>");
    }

    @Test
    void jsonHasExactNamesAndNumbers() {
        JsonObject report = JsonParser.parseString(JsonReport.of(REPORT)).getAsJsonObject();
        JsonObject row =
                report.getAsJsonObject("tables").getAsJsonArray(HOSTILE).get(0).getAsJsonObject();

        assertThat(row.get("system").getAsString()).isEqualTo(HOSTILE);
        assertThat(row.get(HOSTILE).getAsDouble()).isEqualTo(1_234.5);
    }

    @Test
    void numbersHaveThreeDigitsOrNoFraction() {
        assertThat(Table.text(0.0123)).isEqualTo("0.01");
        assertThat(Table.text(9.994)).isEqualTo("9.99");
        assertThat(Table.text(9.996)).isEqualTo("10.0");
        assertThat(Table.text(99.96)).isEqualTo("100");
        assertThat(Table.text(1_234_567.8)).isEqualTo("1,234,568");
        assertThat(Table.text(7)).isEqualTo("7");
    }
}
