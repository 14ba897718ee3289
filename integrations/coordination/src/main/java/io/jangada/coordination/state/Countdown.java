package io.jangada.coordination.state;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/**
 * The rest of a time to live. It counts the differences between the times that one leader writes to the log, so the
 * clocks of two machines need not agree.
 */
final class Countdown {
    /** One step counts for at most this part of the whole, so a clock that is set forward takes no more. */
    static final int STEPS = 10;

    final long totalMillis;
    private long restMillis;

    /** False until the first time after a restart, because the step to that time began before the restart. */
    private boolean running;

    Countdown(long totalMillis) {
        this.totalMillis = totalMillis;
        this.restMillis = totalMillis;
    }

    long restMillis() {
        return restMillis;
    }

    void restart() {
        restMillis = totalMillis;
        running = false;
    }

    /** Counts a step, and returns whether the time is over. */
    boolean advance(long stepMillis) {
        if (running) {
            restMillis -= Math.min(stepMillis, totalMillis / STEPS);
        }
        running = true;
        return restMillis <= 0;
    }

    /** Returns the length of the next step. It is half the limit, so that a late step still counts in full. */
    long nextStepMillis() {
        return Math.min(restMillis, totalMillis / STEPS / 2);
    }

    void writeTo(DataOutputStream out) throws IOException {
        out.writeLong(totalMillis);
        out.writeLong(restMillis);
        out.writeBoolean(running);
    }

    static Countdown read(DataInputStream in) throws IOException {
        Countdown countdown = new Countdown(in.readLong());
        countdown.restMillis = in.readLong();
        countdown.running = in.readBoolean();
        return countdown;
    }
}
