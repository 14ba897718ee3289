package io.jangada.coordination.simulation;

import static io.jangada.coordination.simulation.VirtualGroup.MILLI;

import io.jangada.coordination.state.GroupAnswer;
import io.jangada.coordination.state.GroupRequest;
import io.jangada.testkit.sim.Scheduler;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.testkit.virtual.VirtualProcess;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Makes the clocks of one member and of all remote clients wrong. Compares the time that instances get, and the end of
 * entries, with the true time.
 */
final class TimeChecks {
    private static final long START_MILLIS = new VirtualProcess(new Scheduler()).epochMillis();
    private static final List<Long> ERRORS = List.of(60_000L, -60_000L, 3_600_000L, -3_600_000L);

    /** Covers the tolerance of a node, a slow round trip, and the drift of the monotonic clocks. */
    private static final long MARGIN_MILLIS = 7_000;

    private static final long LIFE_MILLIS = 12_000;

    private final VirtualGroup group;
    private final HolderLedger ledger;
    private final SimRandom chance;
    private final int victim;
    private final Set<Integer> started = new HashSet<>();
    private final Set<Integer> restarted = new HashSet<>();
    private @Nullable VirtualProcess wrong;
    private long errorMillis;

    TimeChecks(VirtualGroup group, HolderLedger ledger) {
        this.group = group;
        this.ledger = ledger;
        this.chance = group.chance.fork("clocks");
        this.victim = 1 + chance.below(VirtualGroup.SIZE);
    }

    void setClock(int number, VirtualProcess process) {
        process.shiftWallClock(number > VirtualGroup.SIZE ? chance.pick(ERRORS) : 0);
        if (!started.add(number) && number <= VirtualGroup.SIZE) {
            restarted.add(number);
        }
        if (number == victim) {
            wrong = process;
            errorMillis = 0;
        }
        jump();
    }

    /** Two restarted members may lack the agreed time, and then follow the earlier clock (docs/trust.md). */
    void jump() {
        if (wrong != null) {
            long drawn = chance.pick(ERRORS);
            long next = restarted.size() > 1 ? Math.abs(drawn) : drawn;
            wrong.shiftWallClock(next - errorMillis);
            errorMillis = next;
        }
    }

    /** Lets the members agree on a time before the faults, and then checks until the end. */
    void start(IntFunction<VirtualInstance> instances, long endNanos) {
        for (int number = 1; number <= VirtualGroup.SIZE; number++) {
            group.member(number).local.groupTime();
        }
        group.network.runFor(100 * MILLI);
        for (long at = 0; at < endNanos; at += chance.exponential(1_000 * MILLI)) {
            group.time.after(at, () -> {
                VirtualInstance instance = instances.apply(1 + chance.below(VirtualGroup.SIZE + 2));
                instance.process.run(() -> check(instance, endNanos));
            });
        }
    }

    private long trueMillis() {
        return START_MILLIS + group.time.now() / MILLI;
    }

    private void check(VirtualInstance instance, long endNanos) {
        long askedMillis = trueMillis();
        instance.client.time().thenAccept(answer -> {
            long millis = answer.number();
            if (answer.status() == GroupAnswer.Status.DONE
                    && (millis < askedMillis - MARGIN_MILLIS || millis > trueMillis() + MARGIN_MILLIS)) {
                ledger.violations.add("a wrong time: " + (millis - askedMillis) + " ms after the call");
            }
        });
        String key = instance.number + "/" + group.time.now();
        long untilMillis = askedMillis + LIFE_MILLIS;
        instance.client
                .command(new GroupRequest.Put("ending", key, false, null, key, 0, untilMillis))
                .thenRun(() -> {
                    expect(instance, key, LIFE_MILLIS - MARGIN_MILLIS - 1_000, untilMillis);
                    // Without faults, no entry lasts much longer.
                    expect(instance, key, (endNanos - group.time.now()) / MILLI + 2 * LIFE_MILLIS, untilMillis);
                });
    }

    private void expect(VirtualInstance instance, String key, long delayMillis, long untilMillis) {
        instance.process.after(Math.max(0, delayMillis) * MILLI, () -> {
            boolean overdue = trueMillis() > untilMillis + MARGIN_MILLIS && delayMillis > LIFE_MILLIS;
            instance.client.query(new GroupRequest.GetValue("ending", key)).thenAccept(answer -> {
                if (answer.text() == null ? trueMillis() < untilMillis - MARGIN_MILLIS : overdue) {
                    ledger.violations.add("a wrong time: the entry " + key + (overdue ? " remains" : " ends early"));
                }
            });
        });
    }
}
