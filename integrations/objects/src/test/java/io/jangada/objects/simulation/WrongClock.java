package io.jangada.objects.simulation;

import static io.jangada.objects.simulation.BankProcess.MILLI;

import io.jangada.core.model.NodeId;
import io.jangada.objects.simulation.BankProgram.Receipt;
import io.jangada.testkit.sim.Scheduler;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.testkit.virtual.VirtualProcess;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Makes the clock of one member wrong, and compares the times of commands and events with the true time. */
final class WrongClock {
    private static final long START_MILLIS = new VirtualProcess(new Scheduler()).epochMillis();
    private static final List<Long> ERRORS = List.of(0L, 30_000L, -30_000L, 3_600_000L, -3_600_000L);

    private final Scheduler time;
    private final SimRandom random;
    private final Set<String> seen;

    /** The true time of each run of a command, in the order of the tokens. */
    private final List<Long> runMillis = new ArrayList<>();

    private final Set<NodeId> known = new HashSet<>();
    private final Set<NodeId> restarted = new HashSet<>();
    private NodeId victim = NodeId.NONE;
    private @Nullable VirtualProcess process;
    private long errorMillis;

    /** Covers the differences of right clocks, the tolerance of a node, a pause and a slow link. */
    private long marginMillis = 5_000;

    WrongClock(Scheduler time, SimRandom random, Set<String> seen) {
        this.time = time;
        this.random = random;
        this.seen = seen;
    }

    void choose(List<NodeId> members) {
        known.addAll(members);
        victim = members.size() > 1 && random.chance(0.7) ? random.pick(members) : NodeId.NONE;
    }

    void started(NodeId id, VirtualProcess next) {
        if (!known.remove(id)) {
            restarted.add(id);
        }
        if (id.equals(victim)) {
            process = next;
            errorMillis = 0;
        }
        set(id.equals(victim) ? random.pick(ERRORS) : errorMillis);
    }

    void jumpAround(long delayNanos) {
        if (random.chance(0.6)) {
            time.after(delayNanos + random.exponential(300 * MILLI), () -> set(random.pick(ERRORS)));
        }
    }

    /** Two restarted members may lack the agreed time, and then follow the earlier clock (docs/trust.md). */
    private void set(long millis) {
        if (process != null) {
            long next = restarted.size() > 1 ? Math.abs(millis) : millis;
            process.shiftWallClock(next - errorMillis);
            errorMillis = next;
            seen.add(next == 0 ? "right clock" : next > 0 ? "fast clock" : "slow clock");
        }
    }

    /** Sets any clock by a small amount. */
    void nudge(VirtualProcess any, long millis) {
        any.shiftWallClock(millis);
        marginMillis += Math.abs(millis);
    }

    private long trueMillis() {
        return START_MILLIS + time.now() / MILLI;
    }

    void commandRuns() {
        runMillis.add(trueMillis());
    }

    /** The model requires that a scheduled command has at least its due time, so this also finds an early one. */
    boolean fits(Receipt receipt) {
        return Math.abs(receipt.millis() - runMillis.get((int) receipt.token() - 1)) <= marginMillis;
    }

    boolean isPast(long epochMillis) {
        return epochMillis >= START_MILLIS - marginMillis && epochMillis <= trueMillis() + marginMillis;
    }
}
