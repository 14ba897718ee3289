package io.jangada.server;

import io.jangada.api.RaftNode;
import io.jangada.backup.store.ArchiveException;
import io.jangada.backup.write.ArchivingMember;
import io.jangada.core.RaftStatus;
import io.jangada.core.membership.Epochs;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.model.Alarm;
import io.jangada.server.cluster.ClusterView;
import java.io.IOException;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Connects a member to its archive. */
record ArchiveWork(RaftNode<?> node, KeyValueStore store, ClusterView view, long startNanos)
        implements ArchivingMember {
    private static final long BARRIER_SECONDS = 30;

    /** After a restart of all members, a follower may announce new settings earlier than the leader. */
    private static final long DEPUTY_DELAY_NANOS = TimeUnit.SECONDS.toNanos(15);

    @Override
    public Facts facts() {
        // The state of a corrupt member must not become the base of restores.
        boolean corrupt = store.alarms().stream()
                .anyMatch(alarm -> alarm.type() == Alarm.Type.CORRUPT
                        && alarm.member() == view.self().value());
        RaftStatus raft = node.status().raft();
        boolean keeps = !corrupt
                && !awaitsEpoch()
                && view.settings().archiveKeeper(raft.leader()).equals(view.self());
        Facts facts = Facts.of(view.cluster().value(), raft, keeps);
        boolean follows = !raft.leader().equals(view.self());
        return keeps && follows && System.nanoTime() - startNanos > DEPUTY_DELAY_NANOS ? facts.asDeputy() : facts;
    }

    /** A timeline that began before the raise would span the revisions of the lost cluster. */
    private boolean awaitsEpoch() {
        return Epochs.WAIT.equals(node.status().waitingFor());
    }

    @Override
    public CompletableFuture<?> readBarrier() {
        return node.readBarrier();
    }

    @Override
    public CompletableFuture<Instant> groupTime() {
        return node.groupTime();
    }

    @Override
    public void awaitCurrent() throws IOException {
        try {
            node.readBarrier().get(BARRIER_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ArchiveException("the server stops", e);
        } catch (ExecutionException | TimeoutException e) {
            throw new ArchiveException("a full backup needs a leader with a majority. See 'jangada status'", e);
        }
        if (awaitsEpoch()) {
            throw new ArchiveException("a full backup waits for " + Epochs.WAIT);
        }
    }
}
