package io.jangada.backup.scheduled;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.jangada.api.GroupId;
import io.jangada.api.Observation;
import io.jangada.api.RaftNode;
import io.jangada.api.internal.PrivateFiles;
import io.jangada.api.spi.Backup;
import io.jangada.api.spi.CommandIntake;
import io.jangada.backup.scheduled.ScheduledBackups.Stored;
import io.jangada.backup.store.ArchiveUrl;
import io.jangada.backup.store.DiskRoom;
import io.jangada.backup.store.ObjectContent;
import io.jangada.backup.store.ObjectStore;
import io.jangada.backup.store.StoreUnreachableException;
import io.jangada.core.RaftStatus;
import io.jangada.core.model.Membership;
import io.jangada.storage.PortableSnapshot;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that writes the backups of one member. The store alone decides whether one is due.
 *
 * <p>The leader looks at the start of each period. Followers look at a folder too, because each member can have its
 * own. They do that in the middle of the period, when a shared folder usually has the backup of the leader.
 */
final class BackupSchedule {
    private static final Logger LOG = LoggerFactory.getLogger(BackupSchedule.class);
    private static final String NOTE = "JANGADA-BACKUPS.txt";
    private static final String README = "Each subfolder group-* has the scheduled backups of one Jangada group.\n";
    private static final long FIRST_WAIT_MILLIS = 60_000;
    private static final long FIRST_RETRY_MILLIS = 1000;
    private static final long LAST_RETRY_MILLIS = Duration.ofMinutes(15).toMillis();
    private static final int PIECE_BYTES = 256 << 10;

    /** Twice the default reserve of a node, whose data can be on the same disk. */
    private static final long FREE_BYTES = 512 << 20;

    private final RaftNode<?> node;
    private final ArchiveUrl url;
    private final Duration period;
    private final int keep;
    private final Thread thread;
    private final Semaphore wakeUps = new Semaphore(0);
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile BooleanSupplier leads = () -> false;
    private volatile @Nullable Observation registration;
    private volatile boolean stopped;
    private volatile @Nullable Instant lastSuccess;
    private volatile @Nullable Throwable lastFailure;
    private boolean groupIsChecked;
    private boolean hasWaited;

    BackupSchedule(RaftNode<?> node, ArchiveUrl url, Duration period, int keep) {
        this.node = node;
        this.url = url;
        this.period = period;
        this.keep = keep;
        // An interrupt ends a blocked read of a socket only on a virtual thread.
        Thread.Builder threads =
                url.folder() == null ? Thread.ofVirtual() : Thread.ofPlatform().daemon();
        thread = threads.name("jangada-backups").unstarted(this::run);
    }

    BackupSchedule start() throws IOException {
        try {
            probe();
        } catch (StoreUnreachableException e) {
            // An outage of S3 must not prevent the restart of a member.
            failed(e);
        }
        registration = node.whileLeading(leadership -> {
            leads = leadership::isActive;
            wakeUps.release();
        });
        thread.start();
        return this;
    }

    void stop() {
        stopped = true;
        requireNonNull(registration).close();
        thread.interrupt();
        ended.join();
    }

    Optional<Instant> lastSuccess() {
        return Optional.ofNullable(lastSuccess);
    }

    Optional<Throwable> lastFailure() {
        return Optional.ofNullable(lastFailure);
    }

    private void run() {
        long retryMillis = FIRST_RETRY_MILLIS;
        try {
            while (!stopped) {
                wakeUps.drainPermits();
                long pauseMillis = Math.min(retryMillis, period.toMillis());
                try {
                    pauseMillis = attempt();
                    lastFailure = null;
                    retryMillis = FIRST_RETRY_MILLIS;
                } catch (IOException | ExecutionException | RuntimeException | Error e) {
                    // Also a full heap must not end the backups.
                    failed(e instanceof ExecutionException ? requireNonNullElse(e.getCause(), e) : e);
                    retryMillis = Math.min(2 * retryMillis, LAST_RETRY_MILLIS);
                }
                boolean _ = stopped || wakeUps.tryAcquire(pauseMillis, TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            ended.complete(null);
        }
    }

    private void failed(Throwable failure) {
        if (!stopped) {
            lastFailure = failure;
            LOG.warn("the scheduled backup to {} has failed, and is retried: {}", url, failure.toString());
        }
    }

    /** Returns the milliseconds until the next attempt. */
    private long attempt() throws IOException, ExecutionException, InterruptedException {
        boolean follows = !leads.getAsBoolean();
        if (follows && (url.folder() == null || isWitness())) {
            if (lastFailure != null) {
                probe();
            }
            return Long.MAX_VALUE;
        }
        if (follows && !hasWaited) {
            // While a group starts, its members could find no quorum, or choose different subfolders.
            hasWaited = true;
            return Math.min(period.toMillis() / 2, FIRST_WAIT_MILLIS);
        }
        Instant now = node.groupTime().get();
        long startNanos = System.nanoTime();
        Instant periodStart = now.minusMillis(Math.floorMod(now.toEpochMilli(), period.toMillis()));
        // The members decide the subfolder, so they must be current.
        node.readBarrier().get();
        Path scratch = requireNonNullElse(url.folder(), Path.of(System.getProperty("java.io.tmpdir")));
        DiskRoom room =
                new DiskRoom(scratch, Math.min(FREE_BYTES, scratch.toFile().getTotalSpace() / 2));
        try (ObjectStore store = url.open(room)) {
            Membership members = node.status().raft().currentMembership();
            BackupSeries series = BackupSeries.claim(store, url, group(), members);
            List<Stored> backups = series.list();
            Instant newest = backups.isEmpty() ? Instant.MIN : backups.getLast().time();
            // A backup of the next period is due to a small correction of the time, and a later one to a wrong clock.
            if (newest.isBefore(periodStart) || newest.isAfter(periodStart.plus(period))) {
                upload(store, series.next(backups, periodStart), room);
                newest = periodStart;
            }
            lastSuccess = newest;
            series.prune(keep);
        }
        return millisUntilDue(now, follows) - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    }

    private long millisUntilDue(Instant now, boolean follows) {
        long millis = period.toMillis();
        return millis - Math.floorMod(now.toEpochMilli() + (follows ? millis / 2 : 0), millis) + 1;
    }

    private boolean isWitness() {
        RaftStatus status = node.status().raft();
        return status.currentMembership().infoOf(status.self()).isWitness();
    }

    private void probe() throws IOException {
        try (ObjectStore store = url.open(DiskRoom.ANY)) {
            store.create(NOTE, ObjectContent.of(README.getBytes(UTF_8)));
            store.list("", "", (name, bytes) -> false);
        }
    }

    /** Returns the id of the group. If a wrapper of the node hides it, only a backup shows whether it is right. */
    private GroupId group() throws IOException, ExecutionException, InterruptedException {
        if (node instanceof CommandIntake<?> intake) {
            return intake.group().orElse(GroupId.FIRST);
        }
        if (!groupIsChecked) {
            try (InputStream in = node.openBackup().get()) {
                open(in, GroupId.FIRST);
            }
            groupIsChecked = true;
        }
        return GroupId.FIRST;
    }

    private static PortableSnapshot open(InputStream in, GroupId group) throws IOException {
        PortableSnapshot backup = PortableSnapshot.open(in);
        if (backup.namesOtherGroup(group)) {
            throw new IOException("this wrapper of a node hides its group. Pass the node of the host");
        }
        return backup;
    }

    /** Unlike {@link RaftNode#backup}, this can be interrupted, and leaves no file if the process is killed. */
    private void upload(ObjectStore store, String name, DiskRoom room)
            throws IOException, ExecutionException, InterruptedException {
        try (InputStream in = node.openBackup().get();
                FileChannel file = PrivateFiles.temporary(room.folder())) {
            in.transferTo(room.limit(file));
            ObjectContent content = ObjectContent.of(file);
            InputStream copy = new BufferedInputStream(content.ranges().open(0, content.bytes()));
            Backup pieces = open(copy, group()).content();
            while (pieces.next(PIECE_BYTES) != null) {
                // Each piece is checked while it is read.
            }
            if (store.create(name, content)) {
                LOG.info("wrote the backup {}/{} with {} bytes", url, name, content.bytes());
            }
        }
    }
}
