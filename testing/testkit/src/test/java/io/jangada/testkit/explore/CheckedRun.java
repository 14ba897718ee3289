package io.jangada.testkit.explore;

import io.jangada.core.harness.CoreGroup;
import io.jangada.core.model.Membership;
import io.jangada.core.scenario.CommandList;
import io.jangada.core.scenario.Commands;
import io.jangada.testkit.check.SafetyViolation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Runs a scenario on a whole group, with the checkers of the explorer, but without copies and caches. */
final class CheckedRun {
    private final FactRecorder recorder;
    private final Commands commands;
    private final Checkers checkers;
    private @Nullable Finding finding;

    /** Runs the setup of a world. */
    CheckedRun(World world) {
        recorder = new FactRecorder(world.hasLeases());
        commands = new Commands(recorder);
        commands.run(world.setup().get(0));
        checkers = new Checkers(firstMembership(), world.hasLeases());
        run(world.setup().subList(1, world.setup().size()));
        report();
    }

    /** Runs commands up to the first violation. */
    void run(List<String> lines) {
        for (int i = 0; i < lines.size() && finding == null; i++) {
            try {
                commands.run(lines.get(i));
                report();
            } catch (RuntimeException | AssertionError e) {
                finding = Finding.of(e);
            }
        }
    }

    private void report() {
        SafetyViolation violation = checkers.report(recorder.take());
        if (violation != null && finding == null) {
            finding = Finding.of(violation);
        }
    }

    Membership firstMembership() {
        return group().node(1).config().membership();
    }

    /** Returns whether a node has applied a command that begins with this text. */
    boolean hasApplied(String prefix) {
        return group().nodes().stream()
                .flatMap(node -> CommandList.of(node).stream())
                .anyMatch(command -> command.startsWith(prefix));
    }

    CoreGroup group() {
        return commands.group();
    }

    Commands commands() {
        return commands;
    }

    FactRecorder recorder() {
        return recorder;
    }

    Checkers checkers() {
        return checkers;
    }

    @Nullable
    Finding finding() {
        return finding;
    }
}
