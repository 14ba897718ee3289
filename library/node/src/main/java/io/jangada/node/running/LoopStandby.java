package io.jangada.node.running;

import io.jangada.node.Worker;
import io.jangada.node.request.Inbox;
import io.jangada.node.thread.ExecutorRunner;

/**
 * A worker with a thread of its own, which also runs the loop after a crash. The executor of the loop may have ended
 * then, and the failed node must still reject its requests and call its listeners.
 */
record LoopStandby(Worker worker, Runnable wake, Inbox<?> inbox, ExecutorRunner loop) implements Worker {
    @Override
    public long runOnce(long nowNanos) {
        long loopNanos = inbox.crashCause() == null ? Long.MAX_VALUE : loop.takeOver(nowNanos, wake);
        return Math.min(loopNanos, worker.runOnce(nowNanos));
    }

    @Override
    public String roleName() {
        return worker.roleName();
    }

    @Override
    public void onWork(Runnable signal) {
        worker.onWork(signal);
    }
}
