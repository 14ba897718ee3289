package io.jangada.testkit.sim;

import io.jangada.testkit.check.Digest;
import java.util.List;

/**
 * A random number generator that gives the same numbers on every machine and with every Java version (SplitMix64).
 *
 * <p>Use a separate generator for each purpose: see {@link #fork}. Then changes of one purpose do not affect the
 * others.
 */
public final class SimRandom {
    private static final long GAMMA = 0x9e3779b97f4a7c15L;

    private final long seed;
    private long state;

    public SimRandom(long seed) {
        this.seed = seed;
        this.state = scramble(seed + GAMMA);
    }

    /**
     * Returns an independent generator. It depends only on this generator's seed and the purpose, so changing the text
     * changes all runs.
     */
    public SimRandom fork(String purpose) {
        return new SimRandom(Digest.mix(seed, Digest.of(purpose)));
    }

    /** Returns a random number of 64 bits. */
    public long next() {
        state += GAMMA;
        return scramble(state);
    }

    private static long scramble(long value) {
        long mixed = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
        return mixed ^ (mixed >>> 31);
    }

    /** Returns a random number from 0 (inclusive) to 1 (exclusive). */
    public double unit() {
        return (next() >>> 11) * 0x1.0p-53;
    }

    /** Returns true with this probability. */
    public boolean chance(double probability) {
        return unit() < probability;
    }

    /** Returns a random number from 0 (inclusive) to {@code bound} (exclusive). */
    public int below(int bound) {
        return (int) (unit() * bound);
    }

    /** Returns a random number from {@code least} to {@code most}, both inclusive. */
    public long between(long least, long most) {
        return least + (long) (unit() * (most - least + 1));
    }

    /** Returns an exponentially distributed duration with this mean, at most ten times the mean. */
    public long exponential(long mean) {
        double drawn = -StrictMath.log(1 - unit());
        return (long) (Math.min(drawn, 10) * mean);
    }

    /** Returns one of these values, each with the same probability. */
    public <T> T pick(List<T> choices) {
        return choices.get(below(choices.size()));
    }
}
