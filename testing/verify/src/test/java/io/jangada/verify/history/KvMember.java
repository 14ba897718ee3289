package io.jangada.verify.history;

import io.jangada.api.RaftNode;
import io.jangada.api.spi.Clock;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.engine.MemoryEngine;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.watch.Watch;
import io.jangada.server.cluster.LeaseTimekeeper;
import io.jangada.testkit.sim.LocalNodeProcess;
import io.jangada.testkit.sim.Machine;
import io.jangada.testkit.sim.SimProcess;
import java.util.concurrent.CompletableFuture;

/** A simulated server without network ports: the production node with its store and the revocation of leases. */
final class KvMember implements SimProcess {
    private static final long PAUSE_NANOS = LeaseTimekeeper.PAUSE.toNanos();

    private final PlantedBug bug;
    private final String name;
    private final KeyValueStore store;
    private final KvStateMachine stateMachine;
    private final SimProcess process;
    private final LeaseTimekeeper expired;
    private long nextCheckNanos = Long.MIN_VALUE;

    /** Starts a member on this machine. */
    KvMember(Machine machine, PlantedBug bug) {
        this.bug = bug;
        name = "n" + machine.config().self();
        store = KeyValueStore.open(
                new MemoryEngine(), new ForwardClock(machine.clock(), bug == PlantedBug.FAST_LEASES ? 2 : 1)::nanoTime);
        stateMachine = new KvStateMachine(machine.stateMachine(), store);
        process = LocalNodeProcess.start(machine.withStateMachine(stateMachine));
        expired = new LeaseTimekeeper(
                process.node(), store.leases(), machine.config().timing());
    }

    /**
     * A clock that never goes back. The simulator can pause a thread while it reads the clock, and let other threads
     * read it meanwhile.
     */
    private static final class ForwardClock {
        private final Clock clock;
        private final int speed;
        private long last = Long.MIN_VALUE;

        ForwardClock(Clock clock, int speed) {
            this.clock = clock;
            this.speed = speed;
        }

        long nanoTime() {
            long now = speed * clock.nanoTime();
            last = Math.max(last, now);
            return last;
        }
    }

    String name() {
        return name;
    }

    KeyValueStore store() {
        return store;
    }

    /** Returns the revision of a progress notification for this watch, as the server does; 0 if none is due. */
    long progressOf(Watch watch) {
        if (bug == PlantedBug.HASTY_PROGRESS) {
            return store.revision();
        }
        long revision = watch.completeUntil();
        return watch.nextRevision() <= revision + 1 ? revision : 0;
    }

    /** Replicates a request and returns the response of this member. */
    CompletableFuture<KvResponse> propose(KvRequest request) {
        return process.node().propose(KvStateMachine.encode(request)).thenApply(stateMachine::response);
    }

    /** Runs a part of the node. The loop also revokes expired leases, which have their own timer in the server. */
    @Override
    public long run(Part part, long nowNanos) {
        long next = process.run(part, nowNanos);
        if (part != Part.LOOP) {
            return next;
        }
        if (nowNanos >= nextCheckNanos) {
            nextCheckNanos = nowNanos + PAUSE_NANOS;
            expired.check(revoke -> propose(revoke));
        }
        return Math.min(next, nextCheckNanos);
    }

    @Override
    public void onWork(Part part, Runnable signal) {
        process.onWork(part, signal);
    }

    @Override
    public RaftNode<Long> node() {
        return process.node();
    }
}
