package io.jangada.node.host;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.GroupId;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.api.spi.Transport;
import io.jangada.core.config.Limits;
import io.jangada.core.config.Options;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.config.Timing;
import io.jangada.core.internal.ReplicaIncarnation;
import io.jangada.core.message.ForwardRequest;
import io.jangada.core.message.FoundingReport;
import io.jangada.core.message.Message;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.node.Group;
import io.jangada.node.LocalNode;
import io.jangada.node.MemoryStorage;
import io.jangada.node.NodeConfig;
import io.jangada.node.SharedTransport;
import io.jangada.node.VirtualRig;
import io.jangada.node.Worker;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.BiPredicate;

/** Hosts in virtual time. As on real threads, a worker runs only after a signal or at its deadline. */
final class VirtualHosts extends VirtualRig {
    static final List<Integer> ALL = List.of(1, 2, 3);

    /** One kind of worker of one node. */
    record WorkerOf(long host, long group, Class<?> type) {}

    /** The workers that do not run, as if a call blocked them. */
    final Set<WorkerOf> blocked = new HashSet<>();

    final Random random;
    Membership membership = Membership.ofVoters(NodeId.of(1), NodeId.of(2), NodeId.of(3));
    BiPredicate<GroupId, Message> lost = (group, message) -> false;
    /** The hosts whose connections each node reports. */
    List<Integer> connected = ALL;

    /** The host that does not run, or 0. */
    long paused;

    boolean spreads;
    int latencyMillis;
    int maxDelayMillis;
    long groupMessages;
    long hostBytes;
    long loopTurns;
    long workerRuns;

    /** The time that the clock of a host adds until the running worker returns, as if a call were slow. */
    long stepNanos;

    private final Map<Long, SharedTransport> hosts = new HashMap<>();
    private final Map<Place, LocalNode<String>> nodes = new LinkedHashMap<>();
    private final Map<Place, MemoryStorage> storages = new HashMap<>();
    private final Map<Place, Integer> removals = new HashMap<>();
    private final Map<Long, Long> busyUntilNanos = new HashMap<>();

    VirtualHosts(long seed) {
        random = new Random(seed);
        nowNanos = MILLISECOND;
    }

    /** Starts a group on a host, and the host if it does not run. */
    void start(long host, long group) {
        Place place = new Place(host, group);
        int generation = removals.getOrDefault(place, 0);
        Options options = Options.DEFAULT.withLeaseReads(true).withIncarnation(ReplicaIncarnation.of(host, generation));
        Membership initial = generation == 0 && membership.isMember(NodeId.of(host)) ? membership : Membership.NONE;
        RaftConfig raft = new RaftConfig(
                NodeId.of(host), initial, Timing.DEFAULT, Limits.DEFAULT, SnapshotLimits.DEFAULT, options);
        Transport transport = hosts.computeIfAbsent(host, this::startHost).forGroup(new GroupId(group));
        LocalNode<String> node = start(
                NodeConfig.of(raft).withGroup(new GroupId(group)),
                new LocalNode.Ports(storage(host, group), transport, () -> nowNanos),
                new Group.RecordingMachine(),
                random.nextLong());
        nodes.put(place, node);
    }

    /** Lets these hosts found a group without a silent one, as release 0.7.0 does. */
    void foundWithout(long silent, long group, long... founders) {
        for (long host : founders) {
            deliver(group, new FoundingReport(NodeId.of(silent), NodeId.of(host), FoundingReport.Finding.NO_GROUP));
        }
    }

    SharedTransport startHost(long host) {
        SharedTransport shared = SharedTransport.assemble(
                NodeId.of(host),
                new HostWire(host),
                Timing.DEFAULT,
                SharedTransport.Parts.NONE,
                () -> nowNanos + stepNanos,
                random.nextLong());
        drive(new Place(host, 0), shared.workers());
        shared.spreadLeaders(spreads);
        return shared;
    }

    SharedTransport host(long host) {
        return requireNonNull(hosts.get(host));
    }

    void stop(long host, long group) {
        Place place = new Place(host, group);
        requireNonNull(nodes.remove(place)).close();
        stopWorkers(place::equals);
        requireNonNull(hosts.get(host)).forGroup(new GroupId(group)).close();
    }

    /** Stops a group and deletes its data. The next start creates a replica that joins. */
    void remove(long host, long group) {
        stop(host, group);
        storages.remove(new Place(host, group));
        removals.merge(new Place(host, group), 1, Integer::sum);
    }

    /** Delivers a message in the next step, even if such messages are lost. */
    void deliver(long group, Message message) {
        deliverAt(nowNanos, new GroupId(group), message);
    }

    /** Queues a message that needs this time on each link from a host. Later messages wait for it. */
    void sendLarge(long host, long millis) {
        busyUntilNanos.put(host, nextSendNanos(host) + millis * MILLISECOND);
    }

    private long nextSendNanos(long host) {
        return Math.max(nowNanos, busyUntilNanos.getOrDefault(host, 0L));
    }

    private void reportBytesOf(long host) {
        receivers.forEach((place, receiver) -> {
            if (place.host() != host && nextSendNanos(host) > nowNanos) {
                receiver.peerSending(NodeId.of(host));
            }
        });
    }

    /** Reports a new connection from a host. */
    void reconnect(long host) {
        receivers.forEach((place, receiver) -> {
            if (place.host() != host) {
                connect(receiver, NodeId.of(host), host);
            }
        });
    }

    /** Ends a host without a message to the others. */
    void kill(long host) {
        hosts.remove(host);
        stopWorkers(place -> place.host() == host);
        nodes.keySet().removeIf(place -> place.host() == host);
        receivers.keySet().removeIf(place -> place.host() == host);
    }

    MemoryStorage storage(long host, long group) {
        return storages.computeIfAbsent(new Place(host, group), place -> new MemoryStorage());
    }

    LocalNode<String> node(long host, long group) {
        return requireNonNull(nodes.get(new Place(host, group)));
    }

    /** Returns the only host on which a running node leads the group. */
    long leader(long group) {
        List<Long> leaders = new ArrayList<>();
        nodes.forEach((place, node) -> {
            if (place.group() == group
                    && node.status().raft().leads()
                    && node.status().failure() == null) {
                leaders.add(place.host());
            }
        });
        assertThat(leaders).as("the leaders of group " + group).hasSize(1);
        return leaders.get(0);
    }

    @Override
    public void pass(long millis) {
        settle();
        super.pass(millis);
    }

    @Override
    protected void tick() {
        busyUntilNanos.keySet().forEach(this::reportBytesOf);
        settle();
    }

    @Override
    protected long step(Place place, Worker worker, long atNanos) {
        workerRuns++;
        loopTurns += worker.roleName().equals("loop") ? 1 : 0;
        long next = worker.runOnce(atNanos);
        stepNanos = 0;
        return next;
    }

    @Override
    protected boolean isBlocked(Place place, Worker worker) {
        return place.host() == paused || blocked.contains(new WorkerOf(place.host(), place.group(), worker.getClass()));
    }

    private final class HostWire extends Wire {
        HostWire(long host) {
            super(host);
        }

        /** As with TCP, the peers get no report: the connections of the host stay the same. */
        @Override
        public void register(GroupId group, MessageReceiver receiver) {
            super.register(group, receiver);
            connected.stream().filter(peer -> peer != host).forEach(peer -> connect(receiver, NodeId.of(peer), peer));
        }

        @Override
        public void send(GroupId group, Message message) {
            if (group.equals(SharedTransport.HOST_GROUP)) {
                hostBytes += ((ForwardRequest) message).command().length;
            } else {
                groupMessages++;
            }
            if (!lost.test(group, message)) {
                long delayNanos = (latencyMillis + random.nextInt(maxDelayMillis + 1)) * MILLISECOND;
                deliverAt(nextSendNanos(host) + delayNanos, group, message);
            }
        }
    }
}
