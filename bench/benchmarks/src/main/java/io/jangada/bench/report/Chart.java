package io.jangada.bench.report;

import java.util.List;

/** Curves with a linear horizontal axis and a logarithmic vertical axis. */
public record Chart(String title, String horizontal, String vertical, List<Curve> curves) {

    /** The points of one system, from left to right. */
    public record Curve(String name, List<Point> points) {}

    /**
     * A point of a curve.
     *
     * @param y greater than 0
     */
    public record Point(double x, double y) {}
}
