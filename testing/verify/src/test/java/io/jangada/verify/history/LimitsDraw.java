package io.jangada.verify.history;

import static io.jangada.verify.history.DrawnServer.SECOND;

import com.google.protobuf.ByteString;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.MaintenanceGrpc;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.PutResponse;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.StatusRequest;
import io.jangada.etcd.rpc.StatusResponse;
import io.jangada.server.config.ConfigReader;
import io.jangada.server.config.Setting;
import io.jangada.server.config.Settings;
import io.jangada.testkit.sim.SimRandom;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * Simulates three voters and a learner with unequal limits. The learner and one voter have less memory, a smaller
 * quota, a shorter retention or a full disk, and can be down. They must cost no write and no history. Then the limit of
 * a quorum is reached, which must reject writes and raise the alarm.
 */
final class LimitsDraw extends SequentialClient {
    private static final List<NodeId> IDS =
            LongStream.rangeClosed(1, 4).mapToObj(NodeId::of).toList();
    private static final NodeId LEARNER = IDS.getLast();
    private static final long RESERVE_BYTES = 512 << 10;
    /** The limit of the small members. Each of the others has 30 to 40 times as much. */
    private static final long SMALL_BYTES = 2 << 10;

    private static final int KEY_BYTES = 400;

    private enum Resource {
        MEMORY,
        QUOTA,
        RETENTION,
        DISK
    }

    private final Resource resource;
    private final List<DrawnServer> servers;
    private final Map<NodeId, Long> limits = new TreeMap<>();
    private final List<DrawnServer> healthy = new ArrayList<>();
    private int keys;

    private LimitsDraw(DrawnServer.World world, Resource resource) {
        super(world);
        this.resource = resource;
        this.servers = IDS.stream().map(id -> new DrawnServer(world, id, 0)).toList();
    }

    /** Returns the cluster after the run, with its checks and violations. */
    static KvCluster run(long seed) {
        SortedMap<NodeId, MemberInfo> info = new TreeMap<>();
        IDS.forEach(id -> info.put(id, MemberInfo.at("peers=http://localhost:" + id.value())));
        Resource resource = Resource.values()[Math.floorMod(seed, 4)];
        boolean allVote = Math.floorMod(seed, 12) == 4 || Math.floorMod(seed, 12) == 9;
        Membership first = allVote
                ? Membership.ofVoters(info)
                : new Membership(IDS.subList(0, 3), List.of(LEARNER), List.of(), new TreeMap<>(), info, 0);
        DrawnServer.World world =
                DrawnServer.World.of(seed, new SimRandom(seed).fork("limits"), PlantedBug.NONE, first, RESERVE_BYTES);
        new LimitsDraw(world, resource).start();
        return world.cluster();
    }

    @Override
    void start() {
        DrawnServer drawn = chance.pick(servers.subList(0, 3));
        for (DrawnServer server : servers) {
            boolean small = server == drawn || server == servers.getLast();
            limits.put(server.owner.node(), small ? SMALL_BYTES : SMALL_BYTES * chance.between(30, 40));
        }
        // A node measures a disk without a capacity only once.
        servers.forEach(server -> leave(server, 1L << 30));
        cluster.useResources(this::resourcesOf);
        servers.forEach(LimitsDraw::boot);
        world.network().runFor(10 * SECOND);
        if (!world.first().isLearner(LEARNER)) {
            // Two small voters of four are in every quorum.
            healthy.addAll(servers);
            fillToTheLimitOfTheQuorum();
            return;
        }
        // A leader with a full disk rejects some writes until it has transferred its leadership.
        DrawnServer weak = resource == Resource.DISK ? follower(servers.subList(0, 3)) : drawn;
        healthy.addAll(servers.subList(0, 3));
        healthy.remove(weak);
        minorityDecidesNothing(List.of(weak, servers.getLast()));
        if (resource == Resource.DISK) {
            secondDiskFills(weak);
        } else if (resource != Resource.RETENTION) {
            fillToTheLimitOfTheQuorum();
        }
    }

    private static void boot(DrawnServer server) {
        try {
            server.start(0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private KvMember.Resources resourcesOf(NodeId id) {
        long limit = limits.getOrDefault(id, 0L);
        Settings settings = new Settings();
        if (resource == Resource.QUOTA) {
            settings.put(Setting.QUOTA_BACKEND_BYTES, Long.toString(limit), "the seed");
        } else if (resource == Resource.RETENTION && limit == SMALL_BYTES) {
            settings.put(Setting.AUTO_COMPACTION_RETENTION, "500ms", "the seed");
        }
        return new KvMember.Resources(
                ConfigReader.read(null, settings, Map.of()),
                SmallIndexes.withLimit(resource == Resource.MEMORY ? limit : 1 << 30),
                servers.get(IDS.indexOf(id)).disk::usableBytes);
    }

    private DrawnServer follower(List<DrawnServer> candidates) {
        return chance.pick(candidates.stream()
                .filter(server -> !server.member().node().status().raft().leads())
                .toList());
    }

    private void minorityDecidesNothing(List<DrawnServer> minority) {
        // This history exceeds the limits of the small members.
        PutRequest overwrite = PutRequest.newBuilder().setKey(bytes("small")).build();
        for (int write = 0; write < 40; write++) {
            Reply<PutResponse> reply = await(chance.pick(healthy).member(), KVGrpc.getPutMethod(), overwrite);
            cluster.require(reply.isOk(), "MinorityStopsNoWrite", () -> resource + ": " + reply);
        }
        world.network().runFor(SECOND);
        // The history exceeds the least size that a compaction for the disk needs.
        requireWrites(resource == Resource.DISK ? 50 : 10);
        for (DrawnServer server : minority) {
            if (resource == Resource.DISK) {
                leave(server, chance.between(RESERVE_BYTES / 4, 3 * RESERVE_BYTES));
            } else if (chance.chance(0.5)) {
                server.kill();
            }
        }
        world.network().runFor(5 * SECOND);
        if (resource == Resource.DISK && chance.chance(0.5)) {
            DrawnServer restarted = follower(healthy);
            restarted.kill();
            world.network().runFor(chance.between(SECOND, 20 * SECOND));
            boot(restarted);
            world.network().runFor(5 * SECOND);
        }
        requireWrites(10);
        world.network().runFor(5 * SECOND);
        cluster.require(hasAllHistory(), "MinorityCostsNoHistory", () -> resource + " has cost the first revision");
        for (DrawnServer server : healthy) {
            cluster.require(!hasAlarm(server.member()), "MinorityRaisesNoAlarm", () -> resource + " raises an alarm");
        }
    }

    private void requireWrites(int count) {
        for (int write = 0; write < count; write++) {
            Reply<PutResponse> reply = put(chance.pick(healthy).member());
            cluster.require(reply.isOk(), "MinorityStopsNoWrite", () -> resource + ": " + reply);
        }
    }

    private void fillToTheLimitOfTheQuorum() {
        long limit = healthy.stream()
                .mapToLong(server -> limits.getOrDefault(server.owner.node(), 0L))
                .min()
                .orElseThrow();
        KvMember member = chance.pick(healthy).member();
        requireAlarmAfterRejection(member, 200);
        long used = resource == Resource.MEMORY
                ? member.store().liveIndexBytes()
                : member.store().sizeBytes();
        cluster.require(
                used > limit * 0.97 && used < limit + 10 * KEY_BYTES,
                "LimitOfQuorum",
                () -> resource + " ends at " + used + " bytes, but a quorum has " + limit);
    }

    private void secondDiskFills(DrawnServer first) {
        DrawnServer second = follower(healthy);
        leave(second, 3 * RESERVE_BYTES);
        world.network().runFor(5 * SECOND);
        cluster.require(!hasAllHistory(), "QuorumGetsSpace", () -> "the history fills two of three disks");
        world.network().runFor(20 * SECOND);
        leave(first, RESERVE_BYTES / 4);
        leave(second, RESERVE_BYTES / 4);
        world.network().runFor(3 * SECOND);
        healthy.remove(second);
        requireAlarmAfterRejection(healthy.getFirst().member(), 5);
    }

    private void requireAlarmAfterRejection(KvMember member, int attempts) {
        boolean rejected = false;
        for (int attempt = 0; attempt < attempts && !rejected; attempt++) {
            world.network().runFor(SECOND / 2);
            rejected = put(member).says("space exceeded");
        }
        cluster.require(rejected, "LimitOfQuorum", () -> resource + " rejects no write");
        cluster.require(hasAlarm(member), "RejectionRaisesAlarm", () -> resource + " rejects writes without an alarm");
    }

    /** Lets another program fill the disk, except for these bytes. */
    private static void leave(DrawnServer server, long bytes) {
        server.disk.setCapacity(1L << 40);
        server.disk.setCapacity((1L << 40) - server.disk.usableBytes() + bytes);
    }

    /** Overwrites a large value to fill disks with history, or else adds a key. */
    private Reply<PutResponse> put(KvMember member) {
        PutRequest.Builder put = resource == Resource.DISK
                ? PutRequest.newBuilder().setKey(bytes("large")).setValue(ByteString.copyFrom(new byte[100 << 10]))
                : PutRequest.newBuilder().setKey(bytes(keys++ + "k".repeat(KEY_BYTES)));
        return await(member, KVGrpc.getPutMethod(), put.build());
    }

    private boolean hasAllHistory() {
        RangeRequest first =
                RangeRequest.newBuilder().setKey(bytes("any")).setRevision(2).build();
        return await(chance.pick(healthy).member(), KVGrpc.getRangeMethod(), first)
                .isOk();
    }

    private boolean hasAlarm(KvMember member) {
        StatusResponse status = await(member, MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance())
                .first();
        return status.getErrorsList().stream().anyMatch(error -> error.contains("alarm:NOSPACE"));
    }
}
