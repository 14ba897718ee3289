package io.jangada.cli.output;

import io.jangada.storage.LogInspection.Hole;
import io.jangada.storage.LogInspection.RecordLine;
import io.jangada.storage.LogInspection.SegmentLine;
import io.jangada.storage.LogInspection.SnapshotLine;
import io.jangada.storage.LogInspection.Verdict;
import java.util.ArrayList;
import java.util.List;

/** Descriptions of a log and its damage, for {@code jangada log}. */
public final class LogReport {
    private LogReport() {}

    /** Returns a table of the segments with their damage, and a table of the snapshots. */
    public static List<String> files(List<SegmentLine> segments, List<SnapshotLine> snapshots) {
        TextTable segmentTable =
                new TextTable("SEGMENT", "RECORDS", "FIRST RECORD", "LAST RECORD", "USED BYTES", "BYTES", "STATE");
        for (SegmentLine line : segments) {
            segmentTable.row(
                    line.file(),
                    Long.toString(line.records()),
                    Long.toString(line.firstSequence()),
                    Long.toString(line.lastSequence()),
                    Long.toString(line.usedBytes()),
                    Long.toString(line.bytes()),
                    state(line));
        }
        TextTable snapshotTable = new TextTable("SNAPSHOT", "INDEX", "TERM", "BYTES", "STATE");
        for (SnapshotLine line : snapshots) {
            snapshotTable.row(
                    line.file(),
                    Long.toString(line.index()),
                    Long.toString(line.term()),
                    Long.toString(line.bytes()),
                    line.defect().isEmpty() ? "intact" : line.defect());
        }
        List<String> lines = new ArrayList<>(List.of(""));
        lines.addAll(segmentTable.lines());
        segments.forEach(line -> line.holes().forEach(hole -> lines.add("  " + damage(hole))));
        lines.add("");
        lines.addAll(snapshotTable.lines());
        lines.add("");
        return lines;
    }

    private static String damage(Hole hole) {
        return hole.file() + ", offset " + hole.offset() + ": " + hole.defect() + "; records are missing from "
                + hole.sequence() + " on"
                + (hole.bytes() > 0 ? ", the next intact one starts " + hole.bytes() + " bytes later" : "");
    }

    private static String state(SegmentLine line) {
        int count = line.holes().size();
        String damage = count == 0 ? "" : count + (count == 1 ? " damaged place" : " damaged places");
        if (line.header().isEmpty()) {
            return damage.isEmpty() ? "intact" : damage;
        }
        return "header: " + line.header() + (damage.isEmpty() ? "" : "; " + damage);
    }

    /** Returns the description of a record: its place, its entries and its other content. */
    public static String record(RecordLine record) {
        String entries = record.count() == 0
                ? ""
                : "entries " + record.firstIndex() + ".." + (record.firstIndex() + record.count() - 1) + " of term "
                        + record.term() + ": ";
        return record.file() + " " + record.offset() + " #" + record.sequence() + " " + entries + record.does();
    }

    /** Returns the changes to files that a start of the server makes. */
    public static List<String> repairs(List<SegmentLine> segments, Verdict verdict) {
        List<String> lines = new ArrayList<>();
        for (SegmentLine line : segments) {
            if (!line.header().isEmpty()) {
                lines.add("restore: the header of " + line.file() + " (" + line.header() + ")");
            }
        }
        if (verdict.log() != null
                && segments.stream().anyMatch(line -> !line.holes().isEmpty())) {
            lines.add("keep: all segments unchanged; the log continues in a new one");
        }
        return lines;
    }

    /** Returns the result of the next start of the server: its log and missing entries, or why it would not start. */
    public static List<String> nextStart(Verdict verdict) {
        if (verdict.log() == null) {
            return List.of("The server would refuse to start: " + verdict.refusal());
        }
        List<String> lines = new ArrayList<>();
        lines.add("The log has the entries " + verdict.log().firstIndex() + ".."
                + verdict.log().lastIndex() + " and term "
                + verdict.log().hardState().term() + ".");
        if (verdict.isWhole()) {
            lines.add("Nothing is missing.");
            return lines;
        }
        verdict.gaps().forEach(gap -> lines.add("missing: " + gap));
        lines.add(
                "The server can start. It fetches the missing entries from other members, and until then votes as if it"
                        + " had them.");
        return lines;
    }
}
