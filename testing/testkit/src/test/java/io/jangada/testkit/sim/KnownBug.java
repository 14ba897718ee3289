package io.jangada.testkit.sim;

import io.jangada.testkit.sim.state.SimStateMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A trap of other Raft implementations, a fault that this project has fixed, or a bug for one checker of the simulator.
 * The files in {@code known-bugs} list them, in the format that {@code docs/internals/testing.md} describes.
 *
 * @param notes the lines of the form {@code key: value}
 * @param edits the changes of the source code that plant the bug; empty if there are none
 */
public record KnownBug(String name, String description, Map<String, String> notes, String edits) {
    private static final Path RESOURCES = Path.of("src/test/resources");
    private static final Set<String> KEYS =
            Set.of("explorer", "checkers", "needs", "only", "disks", "lasting", "failure", "absent", "outside");

    public KnownBug {
        notes = Map.copyOf(notes);
    }

    static List<KnownBug> all() {
        List<KnownBug> bugs = new ArrayList<>();
        for (String file : List.of("traps", "fixed", "checks")) {
            String[] sections = ("\n" + read("known-bugs/" + file + ".edits")).split("\n== ", -1);
            Stream.of(sections).skip(1).map(KnownBug::parse).forEach(bugs::add);
        }
        return bugs;
    }

    public static KnownBug named(String name) {
        return all().stream().filter(bug -> bug.name.equals(name)).findFirst().orElseThrow();
    }

    private static KnownBug parse(String section) {
        int editsAt = section.contains("\n@@ ") ? section.indexOf("\n@@ ") : section.length();
        List<String> lines =
                section.substring(0, editsAt).replace("\n  ", " ").lines().toList();
        List<String> description = new ArrayList<>();
        Map<String, String> notes = new HashMap<>();
        for (String line : lines.subList(1, lines.size())) {
            String[] note = line.split(": ", 2);
            if (note.length == 1 || !note[0].matches("[a-z]+")) {
                description.add(line);
            } else if (KEYS.contains(note[0])) {
                notes.put(note[0], note[1]);
            } else {
                throw new IllegalArgumentException(lines.get(0) + " has the key '" + note[0] + "'; use one of " + KEYS);
            }
        }
        String edits = section.substring(editsAt);
        return new KnownBug(lines.get(0), String.join(" ", description).strip(), notes, edits.stripTrailing());
    }

    private static String read(String resource) {
        try {
            return Files.readString(RESOURCES.resolve(resource));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Nullable
    String note(String key) {
        return notes.get(key);
    }

    /** Returns why this bug is not planted, or null if it is. */
    @Nullable
    String whyNotPlanted() {
        return notes.getOrDefault("absent", notes.get("outside"));
    }

    /** Returns whether the simulator searches for this bug with {@link LogDecayRun} instead of a cluster. */
    boolean needsOnlyALog() {
        return "one log".equals(note("disks"));
    }

    /** Returns the words that follow a seed in the table if its disks are damaged; otherwise an empty string. */
    String disksOfSeed() {
        return switch (notes.getOrDefault("disks", "intact")) {
            case "intact" -> "";
            case "one log" -> " of one log";
            case "shared" -> " on hosts";
            case "careless" -> " with mistakes";
            case "erased" -> " with an operator";
            case "lost snapshots" -> " with lost snapshots";
            default -> " with damage";
        };
    }

    /** Returns the plan of this seed, or null if it lacks a fault or an activity that this bug needs. */
    @Nullable
    FaultPlan planFor(long seed) {
        String failure = note("failure");
        if (failure != null && DetectionRun.Failure.valueOf(failure) != DetectionRun.failureOf(seed)) {
            return null;
        }
        FaultPlan plan = switch (notes.getOrDefault("disks", "intact")) {
            case "intact", "one log", "erased", "careless" -> FaultPlan.of(seed);
            case "shared" -> FaultPlan.onHosts(seed);
            case "damaged" -> FaultPlan.decaying(seed);
            case "lost snapshots" -> LostSnapshotPlans.of(seed);
            default ->
                throw new IllegalArgumentException(name + " has the disks '" + note("disks")
                        + "'; use careless, damaged, erased, shared, lost snapshots or one log");
        };
        String only = note("only");
        plan = only == null ? plan : withOnly(Fault.valueOf(only), plan);
        for (String need : notes.getOrDefault("needs", "").split(" ", -1)) {
            if (!need.isEmpty() && has(plan, seed, need.replace("!", "")) == need.startsWith("!")) {
                return null;
            }
        }
        return plan;
    }

    private static boolean has(FaultPlan plan, long seed, String need) {
        for (Fault fault : Fault.values()) {
            if (fault.name().equals(need)) {
                return plan.has(fault);
            }
        }
        return switch (need) {
            case "three" -> plan.nodes() >= 3;
            case "even" -> plan.nodes() % 2 == 0;
            case "compared" -> SimStateMachine.isCompared(new SimRandom(seed));
            case "live" -> SimStateMachine.isLive(new SimRandom(seed));
            case "spares" -> plan.operations().spares() > 0;
            default -> plan.has(Activity.valueOf(need));
        };
    }

    /** Returns a plan whose other faults cannot interrupt the sequence that this fault starts. */
    private static FaultPlan withOnly(Fault fault, FaultPlan plan) {
        return new FaultPlan(
                plan.nodes(),
                plan.timing(),
                plan.limits(),
                Set.of(fault),
                plan.network(),
                plan.disk(),
                plan.faultIntervalNanos(),
                plan.chaosNanos(),
                0,
                plan.clients(),
                plan.keys(),
                plan.thinkNanos(),
                plan.maxPayloadBytes(),
                plan.operations(),
                plan.decay());
    }
}
