package io.jangada.verify.history;

import static io.jangada.verify.history.DrawnServer.SECOND;

import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.etcd.rpc.LeaseGrantRequest;
import io.jangada.etcd.rpc.LeaseGrpc;
import io.jangada.etcd.rpc.LeaseKeepAliveRequest;
import io.jangada.etcd.rpc.LeaseRevokeRequest;
import io.jangada.testkit.sim.SimRandom;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;

/**
 * Simulates a server whose clients use a short and a long lease, and restores it. The wait for leases must cover each
 * holder, but not a long lease that has ended before the backup.
 */
final class LeaseWaitDraw extends SequentialClient {
    private static final NodeId ID = NodeId.of(1);
    private static final long LONG_SECONDS = 400;

    private DrawnServer server;
    private long leases;

    private LeaseWaitDraw(DrawnServer.World world) {
        super(world);
        this.server = new DrawnServer(world, ID, 0);
    }

    /** Returns the cluster after the run, with its checks and violations. */
    static KvCluster run(long seed) {
        Membership first = Membership.ofVoters(Map.of(ID, MemberInfo.at("peers=http://localhost:1")));
        DrawnServer.World world =
                DrawnServer.World.of(seed, new SimRandom(seed).fork("leases"), PlantedBug.NONE, first, 0);
        new LeaseWaitDraw(world).start();
        return world.cluster();
    }

    @Override
    void start() {
        try {
            simulate();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void simulate() throws IOException {
        restart();
        long shortSeconds = chance.between(5, 100);
        grant(shortSeconds);
        revoke();
        grant(LONG_SECONDS);
        renew();
        world.network().runFor(SECOND);
        boolean restarts = chance.chance(0.4);
        if (restarts) {
            restart();
        }
        boolean ends = chance.chance(0.6);
        boolean isRecorded = chance.chance(0.5);
        if (ends) {
            revoke();
            world.network().runFor(isRecorded ? 2 * SECOND : 0);
        }
        DrawnServer.Backup backup = server.saveBackup();

        // The backup lacks the next grant or renewal.
        long heldUntil = cluster.now() + (ends ? shortSeconds : LONG_SECONDS) * SECOND;
        long expectedSeconds = !ends ? LONG_SECONDS : isRecorded && !restarts ? shortSeconds : 301;
        server.kill();
        server = new DrawnServer(world, ID, 0);
        server.restore(backup);
        cluster.neededIndexes().clear();
        restart();
        long latest = cluster.now() + (expectedSeconds + 5) * SECOND;
        while (!grant(5) && cluster.now() <= latest) {
            world.network().runFor(SECOND);
        }
        cluster.require(
                cluster.now() >= heldUntil, "NoEarlyLease", () -> "a lease lasts until " + heldUntil / SECOND + " s");
        cluster.require(cluster.now() <= latest, "NoNeedlessWait", () -> "the wait exceeds " + expectedSeconds + " s");
    }

    private void restart() throws IOException {
        server.start(chance.pick(List.of(0, 2)));
        world.network().runFor(2 * SECOND);
    }

    private boolean grant(long seconds) {
        LeaseGrantRequest request =
                LeaseGrantRequest.newBuilder().setID(++leases).setTTL(seconds).build();
        return await(server.member(), LeaseGrpc.getLeaseGrantMethod(), request).isOk();
    }

    private void renew() {
        await(
                server.member(),
                LeaseGrpc.getLeaseKeepAliveMethod(),
                LeaseKeepAliveRequest.newBuilder().setID(leases).build());
    }

    private void revoke() {
        await(
                server.member(),
                LeaseGrpc.getLeaseRevokeMethod(),
                LeaseRevokeRequest.newBuilder().setID(leases).build());
    }
}
