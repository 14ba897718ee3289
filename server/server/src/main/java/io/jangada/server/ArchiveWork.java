package io.jangada.server;

import io.jangada.api.RaftNode;
import io.jangada.backup.store.ArchiveException;
import io.jangada.backup.write.ArchiveSettings;
import io.jangada.backup.write.ArchivingMember;
import io.jangada.backup.write.FirstUse;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.model.Alarm;
import io.jangada.server.cluster.Identity;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.StartException;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Connects a member to its archive. */
record ArchiveWork(RaftNode<?> node, KeyValueStore store, Identity identity) implements ArchivingMember {
    private static final long BARRIER_SECONDS = 30;

    /** Checks the archive at the first start. A member with data starts whatever state the archive is in. */
    static void check(ServerConfig config) {
        ArchiveSettings settings = config.archive();
        try {
            if (settings != null) {
                new FirstUse(settings).check(Files.exists(config.dataDir().resolve("raft")));
            }
        } catch (IOException e) {
            throw new StartException("cannot start with this backup-url: " + e.getMessage(), e);
        }
    }

    @Override
    public Facts facts() {
        // The state of a corrupt member must not become the base of restores.
        boolean corrupt = store.alarms().stream()
                .anyMatch(alarm -> alarm.type() == Alarm.Type.CORRUPT
                        && alarm.member() == identity.self().value());
        return Facts.of(identity.cluster().value(), node.status().raft(), !corrupt);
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
    }
}
