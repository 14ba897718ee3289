package io.jangada.bench.report;

import io.jangada.bench.report.Chart.Curve;
import io.jangada.bench.report.Chart.Point;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Draws a {@link Chart} as SVG. */
final class SvgChart {
    private static final int WIDTH = 720;
    private static final int HEIGHT = 400;
    private static final int LEFT = 90;
    private static final int RIGHT = 150;
    private static final int TOP = 20;
    private static final int BOTTOM = 50;
    private static final int LABEL_HEIGHT = 15;

    /** Colors that are also different for people with red-green color blindness, on light and dark pages. */
    private static final List<String> COLORS =
            List.of("#0072b2", "#d55e00", "#009e73", "#cc79a7", "#e69f00", "#56b4e9");

    private final StringBuilder svg = new StringBuilder();
    private final Chart chart;
    private final double right;
    /** The decimal logarithms of the lowest and highest line of the grid. */
    private final int lowest;

    private final int highest;

    private SvgChart(Chart chart, List<Point> points) {
        this.chart = chart;
        this.right = points.stream().mapToDouble(Point::x).max().orElse(1);
        this.lowest = (int) Math.floor(
                Math.log10(points.stream().mapToDouble(Point::y).min().orElse(1)));
        double top = Math.log10(points.stream().mapToDouble(Point::y).max().orElse(1));
        this.highest = Math.max(lowest + 1, (int) Math.ceil(top));
    }

    /** Returns the element {@code svg}. */
    static String of(Chart chart) {
        List<Point> points = chart.curves().stream()
                .flatMap(curve -> curve.points().stream())
                .toList();
        return new SvgChart(chart, points).draw();
    }

    private String draw() {
        add(
                "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %d %d\" role=\"img\" aria-label=\"%s\">",
                WIDTH, HEIGHT, HtmlReport.escape(chart.title()));
        for (int power = lowest; power <= highest; power++) {
            double y = y(Math.pow(10, power));
            add("<line x1=\"%d\" x2=\"%d\" y1=\"%.1f\" y2=\"%.1f\" stroke=\"#8886\"/>", LEFT, WIDTH - RIGHT, y, y);
            text(LEFT - 8, y + 4, "end", Table.text(Math.pow(10, power)));
        }
        chart.curves().stream()
                .flatMap(curve -> curve.points().stream())
                .mapToDouble(Point::x)
                .distinct()
                .forEach(x -> text(x(x), HEIGHT - BOTTOM + 18, "middle", Table.text((int) x)));
        text((LEFT + WIDTH - RIGHT) / 2.0, HEIGHT - 10, "middle", chart.horizontal());
        text(LEFT, TOP - 8, "middle", chart.vertical());
        drawCurves();
        return svg.append("</svg>\n").toString();
    }

    private void drawCurves() {
        List<Double> labels = new ArrayList<>();
        for (int i = 0; i < chart.curves().size(); i++) {
            Curve curve = chart.curves().get(i);
            if (curve.points().isEmpty()) {
                continue;
            }
            String color = COLORS.get(i % COLORS.size());
            StringBuilder line = new StringBuilder();
            for (Point point : curve.points()) {
                line.append(String.format(Locale.ROOT, "%.1f,%.1f ", x(point.x()), y(point.y())));
                add("<circle cx=\"%.1f\" cy=\"%.1f\" r=\"3\" fill=\"%s\"/>", x(point.x()), y(point.y()), color);
            }
            add(
                    "<polyline points=\"%s\" fill=\"none\" stroke=\"%s\" stroke-width=\"2\"/>",
                    line.toString().strip(), color);
            Point last = curve.points().get(curve.points().size() - 1);
            double label = freeHeight(labels, y(last.y()));
            labels.add(label);
            text(x(last.x()) + 10, label + 4, "start", curve.name());
        }
    }

    /** Returns the closest height, from {@code wanted} upwards or downwards, at which a label covers no other one. */
    private static double freeHeight(List<Double> labels, double wanted) {
        for (int distance = 0; ; distance++) {
            for (double height : new double[] {wanted - distance, wanted + distance}) {
                if (labels.stream().allMatch(label -> Math.abs(label - height) >= LABEL_HEIGHT)) {
                    return height;
                }
            }
        }
    }

    private double x(double value) {
        return LEFT + value / right * (WIDTH - LEFT - RIGHT);
    }

    private double y(double value) {
        return TOP + (highest - Math.log10(value)) / (highest - lowest) * (HEIGHT - TOP - BOTTOM);
    }

    private void text(double x, double y, String anchor, String content) {
        add("<text x=\"%.1f\" y=\"%.1f\" text-anchor=\"%s\">%s</text>", x, y, anchor, HtmlReport.escape(content));
    }

    private void add(String format, Object... values) {
        svg.append(String.format(Locale.ROOT, format, values)).append('\n');
    }
}
