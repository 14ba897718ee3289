package io.jangada.labs;

import io.jangada.node.LocalNode;
import io.jangada.node.Worker;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Runs the workers of a node in real time, each as soon as it has work.
 *
 * <p>The worker that applies commands has its own thread, because it waits in the channel. All other workers of all
 * nodes share the lab's thread. So a message between servers wakes no thread, which would take longer than processing
 * the message.
 */
final class RealTimeNode implements LabTime.RunningNode {
    private final LocalNode<?> node;
    private final RealTime time;
    private final ScheduledThreadPoolExecutor applying;
    private final List<Turns> all = new ArrayList<>();

    /** Starts the workers of the node, all but the applying one on {@code shared}. */
    RealTimeNode(LocalNode<?> node, RealTime time, ScheduledThreadPoolExecutor shared) {
        this.node = node;
        this.time = time;
        this.applying = RealTime.timer("lab-applier");
        for (Worker worker : node.workers()) {
            Turns turns = new Turns(worker, worker.roleName().equals("apply") ? applying : shared);
            all.add(turns);
            worker.onWork(turns::wake);
        }
        all.forEach(Turns::wake);
    }

    @Override
    public void stop() {
        applying.shutdownNow();
        all.forEach(Turns::end);
        node.close();
    }

    /** The turns of one worker. */
    private final class Turns {
        private final Worker worker;
        private final ScheduledThreadPoolExecutor thread;
        private final AtomicBoolean woken = new AtomicBoolean();
        /** The next turn at a deadline. Used on the worker's thread only. */
        private @Nullable ScheduledFuture<?> planned;

        private long plannedNanos = Long.MAX_VALUE;
        private boolean ended;

        Turns(Worker worker, ScheduledThreadPoolExecutor thread) {
            this.worker = worker;
            this.thread = thread;
        }

        void wake() {
            if (woken.compareAndSet(false, true)) {
                thread.execute(this::turn);
            }
        }

        private synchronized void turn() {
            if (!ended) {
                woken.set(false);
                time.hop(() -> plan(worker.runOnce(System.nanoTime())));
            }
        }

        private void plan(long atNanos) {
            if (atNanos == plannedNanos) {
                return;
            }
            if (planned != null) {
                planned.cancel(false);
            }
            plannedNanos = atNanos;
            planned = atNanos == Long.MAX_VALUE
                    ? null
                    : thread.schedule(this::due, atNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        }

        private void due() {
            plannedNanos = Long.MAX_VALUE;
            turn();
        }

        /** Waits until the current turn has ended. No other turn follows. */
        synchronized void end() {
            ended = true;
        }
    }
}
