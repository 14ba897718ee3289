package io.jangada.labs.command;

import io.jangada.cli.output.TextTable;
import io.jangada.labs.LabPart;
import io.jangada.labs.Scenario;
import io.jangada.labs.course.Labs;
import java.io.PrintWriter;
import java.util.List;

/** Prints the scenarios by part. */
final class LabList {
    private LabList() {}

    static void print(PrintWriter out, List<Scenario> scenarios) {
        TextTable table = new TextTable("part", "name", "peers", "description");
        for (LabPart part : LabPart.values()) {
            for (Scenario scenario : scenarios) {
                if (scenario.part() == part) {
                    table.row(part.label(), scenario.name(), Integer.toString(scenario.servers()), scenario.title());
                }
            }
        }
        table.lines().forEach(out::println);
        out.println();
        for (LabPart part : LabPart.values()) {
            if (scenarios.stream().anyMatch(scenario -> scenario.part() == part)) {
                out.println("  " + part.label() + ": " + Labs.about(part));
            }
        }
    }
}
