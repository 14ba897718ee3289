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
import io.jangada.node.thread.SharedThreads;
import io.jangada.node.thread.WorkerRunner;
import io.jangada.node.thread.WorkerThread;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.TimeUnit;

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

    private final Transport transport;
    private final HostedGroups groups;
    private final HostHeartbeats heartbeats;
    private final HostMembers members;
    private volatile List<WorkerRunner> runners = List.of();

    private SharedTransport(NodeId self, Transport transport, Timing timing, Clock clock, long seed) {
        this.transport = transport;
        this.groups = new HostedGroups(clock.nanoTime());
        this.heartbeats = new HostHeartbeats(self, transport, timing, clock, groups, seed);
        this.members = new HostMembers(hosts -> {
            transport.members(HOST_GROUP, Membership.ofVoters(hosts));
            heartbeats.members(hosts.keySet());
        });
        transport.register(HOST_GROUP, heartbeats);
    }

    /** Starts the heartbeats. All nodes must have this identity, timing, pool and clock. */
    public static SharedTransport start(NodeId self, Transport transport, Timing timing, WorkerPool pool, Clock clock) {
        SharedTransport shared = assemble(self, transport, timing, clock, new SecureRandom().nextLong());
        // The heartbeats have their own thread. If they waited for busy groups, all idle groups would start elections.
        shared.runners = List.of(
                pool.threads.runnerFor(shared.groups, SharedThreads.Kind.LOOP, clock),
                pool.threads.runnerFor(shared.groups.journal(), SharedThreads.Kind.DISK, clock),
                new WorkerThread(shared.heartbeats, clock, "jangada-" + self + "-heartbeats"));
        shared.runners.forEach(WorkerRunner::start);
        return shared;
    }

    /**
     * Creates a shared transport without threads, for a simulator that calls the {@link #workers} itself.
     *
     * @param seed must differ between runs
     */
    public static SharedTransport assemble(NodeId self, Transport transport, Timing timing, Clock clock, long seed) {
        return new SharedTransport(
                requireNonNull(self, "self"), transport, requireNonNull(timing, "timing"), clock, seed);
    }

    /** Returns the workers that send the heartbeats, check the groups and write their shared log. */
    public List<Worker> workers() {
        return List.of(heartbeats, groups, groups.journal());
    }

    /** Returns the transport for the node of a group. Close it after the node, and before the group starts again. */
    public Transport forGroup(GroupId group) {
        if (requireNonNull(group, "group").equals(HOST_GROUP)) {
            throw new IllegalArgumentException("Group 0 is reserved for the heartbeats of hosts. Use another id");
        }
        return new GroupTransport(group, transport, groups, heartbeats, members);
    }

    /** Limits the memory for the requests, messages and entries of all groups. There is no limit by default. */
    public void limitMemory(long bytes) {
        groups.memory().limitTo(bytes);
    }

    /** Returns the memory that the groups hold. */
    public HostStatus.Memory memory() {
        return groups.memory().status();
    }

    /** Returns the number of groups that run no timers. */
    public int idleGroups() {
        return groups.idleGroups();
    }

    /** Stops the heartbeats. */
    @Override
    public void close() {
        for (WorkerRunner runner : runners) {
            runner.stop();
            runner.awaitEnd(TimeUnit.SECONDS.toNanos(1));
        }
    }
}
