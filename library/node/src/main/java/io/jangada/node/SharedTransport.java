package io.jangada.node;

import static java.util.Objects.requireNonNull;

import io.jangada.api.GroupId;
import io.jangada.api.HostStatus;
import io.jangada.api.spi.Clock;
import io.jangada.api.spi.Transport;
import io.jangada.core.config.Timing;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.node.host.GroupTransport;
import io.jangada.node.host.HostHeartbeats;
import io.jangada.node.host.HostMembers;
import io.jangada.node.host.HostedGroups;
import io.jangada.node.host.LeaderPlacement;
import io.jangada.node.host.PeriodicWorker;
import io.jangada.node.thread.SharedThreads;
import io.jangada.node.thread.WorkerRunner;
import io.jangada.node.thread.WorkerThread;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;

/**
 * Shares a transport and its heartbeats between the groups of a process. While a node with the transport
 * {@link #forGroup} is idle, it sends no heartbeats of its own and uses no thread. Most programs use {@code RaftHost}
 * instead of this class.
 *
 * <p>Thread-safe. Close it after its nodes, and before the pool and the transport.
 */
public final class SharedTransport implements AutoCloseable {
    /** The group id of the shared heartbeats. No node can use it. */
    public static final GroupId HOST_GROUP = HostHeartbeats.GROUP;

    /**
     * The memory, the shared log and the catalog of a host.
     *
     * @param memoryBytes the limit for the requests, messages and entries of all groups
     * @param queueBytes the part of that limit for the send queues of the transport, which must stay within it
     * @param queuedBytes returns the current size of those queues. It must be thread-safe
     * @param exclusively runs the writes and syncs of each step of the journal, on the calling thread
     * @param reclaim frees space of the shared log after each step of the journal, like {@link Worker#runOnce}
     * @param lastMembers returns the last members of a group that this host has removed, or else
     *     {@link Membership#NONE}. Replicas without a leader on other hosts get them. It must not block
     */
    public record Parts(
            long memoryBytes,
            long queueBytes,
            LongSupplier queuedBytes,
            Executor exclusively,
            LongUnaryOperator reclaim,
            Function<GroupId, Membership> lastMembers) {

        /** No memory limit, no shared log and no catalog. */
        public static final Parts NONE =
                new Parts(Long.MAX_VALUE, 0, () -> 0, Runnable::run, now -> Long.MAX_VALUE, group -> Membership.NONE);
    }

    private final Transport transport;
    private final HostedGroups groups;
    private final HostHeartbeats heartbeats;
    private final HostMembers members;
    private final LeaderPlacement leaders;
    private volatile List<WorkerRunner> runners = List.of();

    private SharedTransport(NodeId self, Transport transport, Timing timing, Parts parts, Clock clock, long seed) {
        this.transport = transport;
        this.groups = new HostedGroups(parts, clock);
        this.heartbeats = new HostHeartbeats(self, transport, timing, clock, groups, parts.lastMembers, seed);
        this.leaders = new LeaderPlacement(heartbeats, groups, seed);
        this.members = new HostMembers(transport, heartbeats::members);
        transport.register(HOST_GROUP, heartbeats);
    }

    /** Starts the heartbeats. All nodes must have this identity, timing, pool and clock. */
    public static SharedTransport start(
            NodeId self, Transport transport, Timing timing, Parts parts, WorkerPool pool, Clock clock) {
        SharedTransport shared = assemble(self, transport, timing, parts, clock, new SecureRandom().nextLong());
        // The heartbeats have their own thread. If they waited for busy groups, all idle groups would start elections.
        shared.runners = List.of(
                pool.threads.runnerFor(new PeriodicWorker(shared.groups), SharedThreads.Kind.LOOP, clock),
                pool.threads.runnerFor(shared.groups.journal(), SharedThreads.Kind.SHARED_LOG, clock),
                pool.threads.runnerFor(new PeriodicWorker(shared.leaders), SharedThreads.Kind.LOOP, clock),
                new WorkerThread(new PeriodicWorker(shared.heartbeats), clock, "jangada-" + self + "-heartbeats"));
        shared.runners.forEach(WorkerRunner::start);
        return shared;
    }

    /**
     * Creates a shared transport without threads, for a simulator that calls the {@link #workers} itself.
     *
     * @param seed must differ between runs
     */
    public static SharedTransport assemble(
            NodeId self, Transport transport, Timing timing, Parts parts, Clock clock, long seed) {
        return new SharedTransport(
                requireNonNull(self, "self"), transport, requireNonNull(timing, "timing"), parts, clock, seed);
    }

    /** Returns the workers that send the heartbeats, check the groups, write their log and move their leaders. */
    public List<Worker> workers() {
        return List.of(heartbeats, groups, groups.journal(), leaders);
    }

    /** Returns the transport for the node of a group. Close it after the node, and before the group starts again. */
    public Transport forGroup(GroupId group) {
        if (requireNonNull(group, "group").equals(HOST_GROUP)) {
            throw new IllegalArgumentException("Group 0 is reserved for the heartbeats of hosts. Use another id");
        }
        return new GroupTransport(group, transport, groups, heartbeats, members);
    }

    /** Requests a step of the journal, so that it frees space of the shared log. */
    public void wakeJournal() {
        groups.journal().wake();
    }

    /** Makes a running group remove the entries that it can, with a snapshot if that is worthwhile. Never blocks. */
    public void shrinkLog(GroupId group) {
        groups.shrinkLog(group);
    }

    /** Returns the memory that the groups hold. */
    public HostStatus.Memory memory() {
        return groups.memory().status();
    }

    /** Returns the number of groups that run no timers. */
    public int idleGroups() {
        return groups.idleGroups();
    }

    /** Sets whether this host exchanges leaderships with others until each has as many. The default is false. */
    public void spreadLeaders(boolean on) {
        leaders.spread(on);
    }

    /**
     * Transfers all leaderships to other hosts, and keeps them away until {@link #resume}. The future has the groups
     * that no other voter has taken over, and never fails.
     */
    public CompletableFuture<List<GroupId>> drain() {
        CompletableFuture<List<GroupId>> done = leaders.drain();
        // A dependent action may block, or close the host. So it must not run on a thread of the loops.
        return runners.isEmpty() ? done : done.thenApplyAsync(Function.identity());
    }

    /** Starts {@link #drain}. If this object has threads, waits for it, at most ten seconds. Ignores interrupts. */
    public void drainBeforeClose() {
        CompletableFuture<List<GroupId>> done = leaders.drain();
        if (!runners.isEmpty()) {
            done.completeOnTimeout(List.of(), 10, TimeUnit.SECONDS).join();
        }
    }

    /** Ends {@link #drain}. */
    public void resume() {
        leaders.resume();
    }

    /** Returns whether {@link #drain} is in force. */
    public boolean isDraining() {
        return leaders.isDraining();
    }

    /** Stops the heartbeats. */
    @Override
    public void close() {
        for (WorkerRunner runner : runners) {
            runner.stop();
            runner.awaitEnd(TimeUnit.SECONDS.toNanos(1));
        }
        leaders.close();
    }
}
