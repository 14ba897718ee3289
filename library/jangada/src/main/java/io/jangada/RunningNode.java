package io.jangada;

import static java.util.Objects.requireNonNull;

import io.jangada.api.ForwardingNode;
import io.jangada.api.GroupId;
import io.jangada.api.NodeEvent;
import io.jangada.api.Observation;
import io.jangada.api.Protection;
import io.jangada.api.internal.FolderBackups;
import io.jangada.api.internal.GroupErrors;
import io.jangada.api.internal.MemberReports;
import io.jangada.api.internal.ProgramLink;
import io.jangada.api.internal.ReleaseGate;
import io.jangada.api.spi.CommandIntake;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.node.LocalNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** A node that owns its storage and transport, and closes them. */
final class RunningNode<R> extends ForwardingNode<R>
        implements CommandIntake<R>, FolderBackups, MemberReports, ReleaseGate {
    private final LocalNode<R> node;
    private final MemberAddresses addresses;
    private final Protection protection;
    private final NodeBackups backups;
    /** The transport and the threads. */
    private final Resources services;

    private final Resources files;
    private final AtomicBoolean closesLater = new AtomicBoolean();
    private volatile Runnable afterClose = () -> {};

    RunningNode(
            LocalNode<R> node,
            MemberAddresses addresses,
            Protection protection,
            NodeBackups backups,
            Resources services,
            Resources files) {
        super(node);
        this.node = node;
        this.addresses = addresses;
        this.protection = protection;
        this.backups = backups;
        this.services = services;
        this.files = files;
    }

    @Override
    public CompletableFuture<R> proposeOwned(byte[] command, Duration timeout) {
        return node.proposeOwned(command, timeout);
    }

    @Override
    public CompletableFuture<MembershipAt> changeMembership(MembershipChange change, Duration timeout) {
        GroupErrors.run(group().orElse(null), () -> addresses.check(requireNonNull(change, "change")));
        return node.changeMembership(change, timeout);
    }

    @Override
    public void reportWith(Supplier<byte[]> source) {
        node.reportWith(source);
    }

    @Override
    public ProgramLink link(BiConsumer<NodeId, byte[]> receiver) {
        return new ProgramLink(node.link(receiver), node.raftConfig());
    }

    @Override
    public CompletableFuture<Map<NodeId, byte[]>> collectReports(Duration limit) {
        return node.collectReports(limit);
    }

    @Override
    public CompletableFuture<Boolean> allMembersUpgraded() {
        return node.allMembersUpgraded();
    }

    @Override
    public Protection protection() {
        return protection;
    }

    @Override
    public Optional<GroupId> group() {
        return node.group();
    }

    /** Sets an action that runs after the node and its parts are closed. */
    void afterClose(Runnable action) {
        afterClose = action;
    }

    /** Makes the node close itself when it is removed from its group. */
    void closeWhenRemoved() {
        // A new thread, because close() waits for the thread that calls observers.
        Observation _ = node.observe(
                NodeEvent.Removed.class, event -> new Thread(this::close, "jangada-close-removed").start());
    }

    @Override
    public Optional<SnapshotMeta> newestSnapshot() {
        return backups.snapshots().newest();
    }

    @Override
    public SnapshotMeta backup(Path file) throws IOException {
        return backups.write(file);
    }

    @Override
    public Path backUpBeforeReplacing(String name) throws IOException {
        return backups.writeAgain(backups.fileForReplaced(
                name + "-" + backups.group() + "-" + node.status().raft().self()));
    }

    @Override
    public CompletableFuture<InputStream> openBackup() {
        return backups.open();
    }

    @Override
    public SnapshotMeta rescueState(Path file) throws IOException {
        return backups.rescue(file);
    }

    @Override
    public Path rollBack(InputStream backup, Duration timeout) throws IOException {
        return new Rollback(backups, requireNonNull(backup, "backup")).run(timeout);
    }

    /** Starts the leadership transfer of {@link #close}, so that the transfers of many nodes overlap. */
    void prepareClose() {
        CompletableFuture<Void> _ = node.prepareClose();
    }

    /**
     * Transfers the leadership, stops the threads, then the connections, then closes the files. The log is last: it
     * holds the lock of the folder.
     */
    @Override
    public void close() {
        node.closeAfterTransfer();
        closeParts();
    }

    /** Closes this node as {@link #close} does, within this limit. */
    void close(Duration limit) {
        node.closeAfterTransfer(limit);
        closeParts();
    }

    /** Returns whether a thread of this closed node still waits for a disk. */
    boolean waitsForDisk() {
        return node.usesPorts();
    }

    private void closeParts() {
        Resources all = new Resources();
        // If a thread still waits for a hanging disk, the folder stays locked, so that no other node writes to it.
        if (!node.usesPorts()) {
            all.add(afterClose::run);
            all.add(files);
        } else {
            closeFilesLater();
        }
        all.add(services);
        try {
            all.close();
        } catch (IOException e) {
            throw GroupErrors.named(
                    group().orElse(null),
                    new UncheckedIOException("Cannot close the data folder. The next start verifies it", e));
        }
    }

    private void closeFilesLater() {
        if (closesLater.compareAndSet(false, true)) {
            Thread thread = new Thread(
                    () -> {
                        while (node.usesPorts()) {
                            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
                        }
                        closeParts();
                    },
                    "jangada-close-files");
            thread.setDaemon(true);
            thread.start();
        }
    }
}
