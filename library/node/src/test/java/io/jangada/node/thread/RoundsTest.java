package io.jangada.node.thread;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.Worker;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

class RoundsTest {
    private final List<String> calls = new ArrayList<>();
    private final Rounds loops = new Rounds("loop", () -> 0);
    private final Rounds logs = new Rounds("journal", () -> 0);

    /** Each step sends a message and wakes a log. */
    private final class Sender implements Worker, Outbox.User {
        private final String name;
        private final Rounds.Member log = logs.add(new Rounds("log", () -> 0), null, () -> 0, nanos -> null);
        private Outbox outbox = new Outbox();

        Sender(String name) {
            this.name = name;
        }

        @Override
        public long runOnce(long nowNanos) {
            calls.add("step " + name);
            outbox.send(() -> calls.add("send " + name));
            outbox.wake(log);
            return Long.MAX_VALUE;
        }

        @Override
        public void handOverTo(Outbox ofRounds) {
            outbox = ofRounds;
        }

        @Override
        public String roleName() {
            return name;
        }

        @Override
        public void onWork(Runnable signal) {}
    }

    private Rounds.Member start(String name) {
        Rounds.Member member = loops.add(new Sender(name), null, () -> 0, Rounds.Placement.IN_ROUNDS);
        member.start();
        return member;
    }

    @Test
    void aRoundHandsOverOnceAfterAllSteps() {
        logs.onWork(() -> calls.add("wake the log"));
        start("a").run();
        start("b");
        start("stopped").stop();

        loops.runOnce(0);

        assertThat(calls).containsExactly("step a", "step b", "send a", "send b", "wake the log");
    }

    @Test
    void aHandOverWakesTheRoundsOfEachMember() {
        Outbox outbox = new Outbox();
        for (Rounds owner : List.of(loops, logs)) {
            owner.onWork(() -> calls.add(owner.roleName()));
            outbox.wake(owner.add(new Sender("a"), null, () -> 0, Rounds.Placement.IN_ROUNDS));
        }
        outbox.handOver();
        assertThat(calls).containsExactly("loop", "journal");
    }

    @Test
    void aSecondHandOverDoesNotOvertakeTheFirst() {
        Outbox outbox = new Outbox();
        outbox.send(() -> {
            outbox.handOver();
            calls.add("first");
        });
        outbox.send(() -> calls.add("second"));
        outbox.handOver();
        assertThat(calls).containsExactly("first", "second");
    }

    @Test
    void aStepThatAFullHeapPreventsFollowsLater() {
        boolean[] full = {true};
        Executor executor = task -> {
            if (full[0]) {
                throw new OutOfMemoryError("planned");
            }
            task.run();
        };
        loops.add(new Sender("a"), null, () -> 0, nanos -> executor).start();
        full[0] = false;

        loops.runOnce(loops.runOnce(0));

        assertThat(calls).containsExactly("step a", "send a");
    }

    @Test
    void roundsAreStuckOnlyIfWorkWaitsWithoutAStep() {
        assertThat(List.of(loops.isStuck(), loops.isStuck())).containsOnly(false);
        Rounds.Member member = start("a");
        assertThat(loops.isStuck()).isFalse();
        loops.runOnce(0);
        member.run();
        assertThat(List.of(loops.isStuck(), loops.isStuck())).containsExactly(false, true);
    }
}
