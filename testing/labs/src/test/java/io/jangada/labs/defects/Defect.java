package io.jangada.labs.defects;

import io.jangada.defects.Edit;
import io.jangada.labs.LabMode;
import java.util.List;
import java.util.TreeSet;

/**
 * Known mistakes of students, each with a run that detects it.
 *
 * <p>The source changes are in the resource folder {@code lab-defects}, and {@code testing/labs/defects.md} describes
 * them. {@link DefectSearchTest} has found the seeds.
 */
enum Defect {
    A1_FORGETS_ITS_VOTE("Figure8Unreliable", 22, "was applied before"),
    A2_STALE_LEADER_RESETS_TIMER("Rejoin", 1, "was not agreed on by 2 servers within 10 s"),
    A3_STEP_DOWN_TRUNCATES("Figure8Unreliable", 14, "was applied before"),
    A4_COMMITS_OLD_TERMS_BY_COUNTING("Figure8", 12, "was applied before"),
    A5_HEARTBEAT_COMMITS_ANYTHING("Backup", 1, "was applied before"),
    A6_TRUNCATES_ON_EVERY_APPEND("UnreliableChurn", 46, "was applied before"),
    A7_BACKS_UP_ONE_BY_ONE("Figure8Unreliable", 1, "was not agreed on by 5 servers within 10 s"),
    A8_LOCK_HELD_DURING_A_CALL("FailAgree", 1, "was not agreed on by 3 servers within 2 s"),
    A9_SENDS_UNDER_THE_LOCK("SnapshotBasic", LabMode.REAL, 60, "was not agreed on by 3 servers within 10 s"),
    A10_ONE_COMMIT_EACH_30_MS("ReliableChurn", 4, "was not agreed on by 5 servers within 10 s"),
    C1_APPENDS_TWICE("UnreliableAgree", 1, "was applied before"),
    C1_KEEPS_THE_CONFLICT("Rejoin", 1, "was applied before"),
    D1_MAKE_WAITS_FOR_A_READER("BasicAgree", LabMode.REAL, 3, "still waited after 3 s in LabRaft.<init>"),
    D2_VOTE_NOT_GIVEN_AGAIN("Figure8Unreliable", 29, "was not agreed on by 5 servers within 10 s"),
    D3_SHARES_ITS_ENTRIES("UnreliableAgree", 1, "was applied before"),
    D4_INDEX_OUT_OF_BOUNDS("Backup", 1, "was not agreed on by 3 servers within 10 s");

    /** Longer than any scenario takes in virtual time. */
    private static final long VIRTUAL_LIMIT_SECONDS = 60;

    private final String scenario;
    private final LabMode mode;
    private final long seed;
    private final long limitSeconds;
    private final String message;

    /**
     * Creates a defect that is detected in virtual time.
     *
     * @param message a part of the failure message
     */
    Defect(String scenario, long seed, String message) {
        this(scenario, LabMode.VIRTUAL, seed, VIRTUAL_LIMIT_SECONDS, message);
    }

    /**
     * Creates a defect that blocks threads, which is detected in real time only.
     *
     * @param limitSeconds how long to wait for the scenario
     */
    Defect(String scenario, LabMode mode, long limitSeconds, String message) {
        this(scenario, mode, 1, limitSeconds, message);
    }

    Defect(String scenario, LabMode mode, long seed, long limitSeconds, String message) {
        this.scenario = scenario;
        this.mode = mode;
        this.seed = seed;
        this.limitSeconds = limitSeconds;
        this.message = message;
    }

    String scenario() {
        return scenario;
    }

    LabMode mode() {
        return mode;
    }

    long seed() {
        return seed;
    }

    long limitSeconds() {
        return limitSeconds;
    }

    String message() {
        return message;
    }

    /** Returns all changes. */
    List<Edit> edits() {
        return Edit.load("/lab-defects/" + name() + ".edits");
    }

    /** Returns the changes that are needed to detect the defect, without the defect itself. */
    List<Edit> frameEdits() {
        return edits().stream().filter(edit -> edit.part() == Edit.Part.FRAME).toList();
    }

    /** Returns the names of the classes with the defect, in alphabetical order. */
    List<String> classes() {
        TreeSet<String> names = new TreeSet<>();
        for (Edit edit : edits()) {
            if (edit.part() == Edit.Part.DEFECT) {
                names.add(edit.file().replaceFirst(".*/", "").replaceFirst("\\.java$", ""));
            }
        }
        return List.copyOf(names);
    }
}
