package io.jangada.node.thread;

import io.jangada.api.GroupId;
import io.jangada.api.internal.GroupScope;
import io.jangada.node.Worker;

/** A worker of a group on a host. Its log lines name the group. */
public record GroupWorker(GroupId group, Worker worker) implements Worker {
    @Override
    public long runOnce(long nowNanos) {
        GroupScope scope = GroupScope.enter(group);
        try {
            return worker.runOnce(nowNanos);
        } finally {
            scope.close();
        }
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
