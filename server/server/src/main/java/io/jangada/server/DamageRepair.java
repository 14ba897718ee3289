package io.jangada.server;

import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.core.RaftStatus;
import io.jangada.core.model.NodeId;
import io.jangada.server.api.call.Backend;
import io.jangada.server.cluster.DamageWatch;
import io.jangada.server.data.ServerData;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs the damaged store of a running server, on a thread of its own.
 *
 * <ol>
 *   <li>Waits until there is another copy of the data: another member leads, or snapshot and log are intact. Until then
 *       the server keeps the damaged store, so that its intact keys stay readable.
 *   <li>Restarts the node with an empty store. The server rejects all calls.
 *   <li>Waits until the store is up to date, because an incomplete one lacks keys and permissions. Then the server
 *       accepts calls again.
 * </ol>
 */
final class DamageRepair {
    private static final Logger LOG = LoggerFactory.getLogger(DamageRepair.class);

    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration PAUSE = Duration.ofSeconds(1);
    private static final Duration CATCH_UP_PAUSE = Duration.ofMillis(100);

    private final JangadaServer server;
    private final ServerData data;
    private final CountDownLatch stopped = new CountDownLatch(1);

    DamageRepair(JangadaServer server, ServerData data) {
        this.server = server;
        this.data = data;
    }

    /** Starts a repair as soon as the store of this member is found to be damaged. */
    void watch(Backend member) {
        member.damage().whenFound(() -> {
            Thread thread = new Thread(() -> run(member), "jangada-repair");
            thread.setDaemon(true);
            thread.start();
        });
    }

    /** Ends a repair that waits, and prevents later ones. Thread-safe. */
    void stop() {
        stopped.countDown();
    }

    boolean isStopped() {
        return stopped.getCount() == 0;
    }

    private void run(Backend damaged) {
        try {
            Backend member = damaged;
            while (member != null && member.damage().found().isPresent()) {
                member = repair(member, member.damage().found().orElseThrow());
            }
            if (member != null) {
                server.resume(member);
            }
        } catch (Throwable e) {
            server.failRepair(e);
        }
    }

    /** Returns the member with a new store, which may be damaged too; null if the server stops or its node fails. */
    private @Nullable Backend repair(Backend member, String damage) throws IOException, InterruptedException {
        LOG.error("{}. This member is not ready until it has repaired its store", damage);
        awaitOtherCopy(member.node());
        if (isStopped()) {
            return null;
        }
        Backend restarted = server.replaceStore(damage);
        return restarted != null && awaitState(restarted) ? restarted : null;
    }

    /** Also returns if the node has failed. The restart then refuses to replace the only copy. */
    private void awaitOtherCopy(RaftNode<?> node) throws InterruptedException {
        long checkedSnapshot = -1;
        do {
            NodeStatus status = node.status();
            if (status.health() != NodeStatus.Health.RUNNING || followsAnotherMember(node)) {
                return;
            }
            // The check reads a whole snapshot, so it is repeated only for a new one.
            if (status.raft().snapshotIndex() != checkedSnapshot) {
                checkedSnapshot = status.raft().snapshotIndex();
                if (data.canRebuild(
                        Math.min(status.appliedIndex(), status.raft().persistedIndex()))) {
                    return;
                }
                LOG.error("cannot repair the store: this member has no intact snapshot and log, and no other member"
                        + " leads. Nothing was changed, and intact keys stay readable. Start the other members. If"
                        + " there are none, restore a backup into an empty folder (jangada snapshot restore), and copy"
                        + " newer keys before you stop this server: it cannot start with this store");
            }
        } while (pause(PAUSE));
    }

    /** Returns whether another member leads. A leader first tries to transfer its leadership. */
    private static boolean followsAnotherMember(RaftNode<?> node) {
        RaftStatus raft = node.status().raft();
        return raft.leads()
                ? succeeds(node.transferLeadership(NodeId.NONE, TRANSFER_TIMEOUT))
                : !raft.leader().isNone();
    }

    /** Waits until the store is up to date or damaged again. Returns false if the server stops or its node fails. */
    private boolean awaitState(Backend member) throws InterruptedException {
        do {
            if (succeeds(member.node().readBarrier()) || member.damage().found().isPresent()) {
                return true;
            }
            Throwable failure = member.node().status().failure();
            if (failure != null && DamageWatch.damageOf(failure).isEmpty()) {
                return false;
            }
        } while (pause(CATCH_UP_PAUSE));
        return false;
    }

    /** Waits for a request of the node, which always ends by its deadline. */
    private static boolean succeeds(CompletableFuture<?> request) {
        return request.handle((result, failure) -> failure == null).join();
    }

    /** Returns false if the server stops. */
    private boolean pause(Duration pause) throws InterruptedException {
        return !stopped.await(pause.toNanos(), TimeUnit.NANOSECONDS);
    }
}
