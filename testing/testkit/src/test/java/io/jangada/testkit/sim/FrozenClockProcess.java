package io.jangada.testkit.sim;

import io.jangada.api.RaftNode;
import io.jangada.api.spi.Clock;
import org.jspecify.annotations.Nullable;

/** A node whose clock stands still during each turn of the protocol. */
final class FrozenClockProcess implements SimProcess {
    private final SimProcess real;
    private final FrozenClock clock;

    private FrozenClockProcess(SimProcess real, FrozenClock clock) {
        this.real = real;
        this.clock = clock;
    }

    static SimProcess start(Machine machine) {
        FrozenClock clock = new FrozenClock(machine.clock());
        return new FrozenClockProcess(LocalNodeProcess.start(machine.withClock(clock)), clock);
    }

    private static final class FrozenClock implements Clock {
        private final Clock real;
        private @Nullable Long fixedNanos;

        FrozenClock(Clock real) {
            this.real = real;
        }

        @Override
        public long nanoTime() {
            long nowNanos = real.nanoTime();
            return fixedNanos == null ? nowNanos : fixedNanos;
        }

        @Override
        public long epochMillis() {
            return real.epochMillis();
        }
    }

    @Override
    public long run(Part part, long nowNanos) {
        if (part != Part.LOOP) {
            return real.run(part, nowNanos);
        }
        clock.fixedNanos = nowNanos;
        try {
            return real.run(part, nowNanos);
        } finally {
            clock.fixedNanos = null;
        }
    }

    @Override
    public void onWork(Part part, Runnable signal) {
        real.onWork(part, signal);
    }

    @Override
    public RaftNode<Long> node() {
        return real.node();
    }
}
