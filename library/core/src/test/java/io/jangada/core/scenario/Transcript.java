package io.jangada.core.scenario;

import java.util.ArrayList;
import java.util.List;

/** The events of one command, in the detail that the command asked for. */
final class Transcript {

    /** The events that are recorded. */
    enum Detail {
        /** Messages, disk writes and reads, changes, answers. */
        ALL,
        /** Changes of role, commit index and membership, and results of requests; no messages and no disk I/O. */
        CHANGES,
        /** Only the output of commands that print state. */
        NOTHING
    }

    private final List<String> lines = new ArrayList<>();
    private Detail detail = Detail.ALL;

    void begin(Detail wanted) {
        lines.clear();
        detail = wanted;
    }

    void traffic(String line) {
        if (detail == Detail.ALL) {
            lines.add(line);
        }
    }

    void change(String line) {
        if (detail != Detail.NOTHING) {
            lines.add(line);
        }
    }

    void answer(String line) {
        lines.add(line);
    }

    int size() {
        return lines.size();
    }

    /** Inserts a line at this position if the transcript has grown since. */
    void headline(int at, String line) {
        if (lines.size() > at) {
            lines.add(at, line);
        }
    }

    List<String> lines() {
        return List.copyOf(lines);
    }
}
