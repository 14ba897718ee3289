package io.jangada.backup.write;

import io.jangada.api.internal.PrivateFiles;
import io.jangada.backup.format.ArchiveObject;
import io.jangada.backup.format.ArchivePoint;
import io.jangada.backup.format.ObjectWriter;
import io.jangada.backup.format.RecordedHashes;
import io.jangada.backup.store.ObjectContent;
import io.jangada.backup.store.ObjectStore;
import io.jangada.kv.BackupState;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes full backups and maintains the timeline, on a thread of its own, so that changes do not wait.
 *
 * <p>A backup goes to a local file first. While the store's state is held, compactions free no memory, so that time
 * must not depend on the speed of the archive.
 */
final class FullBackups {
    private static final Logger LOG = LoggerFactory.getLogger(FullBackups.class);

    /** The pause after a failure, and between two checks of the timeline, in intervals. */
    private static final int RETRY_INTERVALS = 6;

    private static final int CHECK_INTERVALS = 60;

    private final ArchiveSettings settings;
    private final ObjectStore objects;
    private final RecordingStore source;
    private final Executor background;

    private volatile @Nullable ArchiveObject newest;
    private volatile @Nullable ArchiveObject unusable;
    private final Problem writeProblem = new Problem();
    private final Problem upkeepProblem = new Problem();
    private volatile long retryNanos;
    private final AtomicInteger tasks = new AtomicInteger();
    private volatile long checkNanos;
    private @Nullable ArchiveObject checked;
    private boolean checksSoon;
    private final Retention retention;
    private final LostObjects lost;

    /** The requests of operators are numbered. The numbers of two processes differ. */
    private final long firstTicket;

    private final AtomicLong requested;
    private volatile long served;

    /** Writes the segments up to a state, and returns the last one. */
    @FunctionalInterface
    interface Border {
        ArchiveObject write(ArchivePoint state) throws IOException;
    }

    @FunctionalInterface
    private interface Work {
        void run() throws IOException;
    }

    /** The failure of the last work of one kind, or empty. */
    private static final class Problem {
        volatile String text = "";
    }

    FullBackups(ArchiveSettings settings, ObjectStore objects, RecordingStore source, Executor background) {
        this.background = background;
        this.retention = new Retention(objects, settings, source.clock);
        this.lost = new LostObjects(objects, settings, source.clock);
        this.firstTicket = source.clock.epochMillis() << 20;
        this.requested = new AtomicLong(firstTicket);
        this.served = firstTicket;
        this.settings = settings;
        this.objects = objects;
        this.source = source;
        this.retryNanos = source.clock.nanoTime();
        this.checkNanos = source.clock.nanoTime();
    }

    @Nullable
    ArchiveObject newest() {
        return newest;
    }

    long request(long ticket) {
        return ticket > firstTicket && ticket <= requested.get() ? ticket : requested.incrementAndGet();
    }

    boolean hasServed(long ticket) {
        return served >= ticket;
    }

    long losses() {
        return lost.losses();
    }

    /** Returns the failure of the last work, or empty. */
    String problem() {
        return writeProblem.text.isEmpty() ? upkeepProblem.text : writeProblem.text;
    }

    /** Looks for the newest full backup, which another member may have written. */
    void refresh(String timeline) throws IOException {
        if (!isBusy()) {
            List<ArchiveObject> all = ArchiveObject.fullBackups(objects, timeline);
            long now = source.clock.epochMillis();
            // An idle cluster has several at one index, and a wrong clock can have dated one in the future.
            ArchiveObject found = all.stream()
                    .max(Comparator.comparingLong(
                                    (ArchiveObject full) -> full.to().index())
                            .thenComparingLong(full -> -Math.abs(now - full.to().timeMillis())))
                    .orElse(null);
            if (found != null && !found.equals(newest)) {
                // An upload can succeed although its answer is lost.
                writeProblem.text = "";
            }
            ArchiveObject known = newest;
            if (known != null
                    && known.timeline().equals(timeline)
                    && (found == null || found.to().index() < known.to().index())) {
                checkNanos = source.clock.nanoTime();
                LOG.warn("the newest full backup has disappeared from the archive: {}", known.path());
            }
            newest = found;
        }
    }

    /** Forgets the failures, because another member does this work. */
    void resign() {
        writeProblem.text = "";
        upkeepProblem.text = "";
    }

    /** Returns whether the end of this segment can be restored. */
    boolean isBaseOf(ArchiveObject head) {
        ArchiveObject full = newest;
        return full != null
                && !full.equals(unusable)
                && full.timeline().equals(head.timeline())
                && full.chain() == head.chain();
    }

    boolean isDue(ArchiveObject head) {
        ArchiveObject full = newest;
        return full == null
                || !isBaseOf(head)
                || served != requested.get()
                || !writeProblem.text.isEmpty()
                || full.keys() != settings.keys().tag()
                || Math.abs(source.clock.epochMillis() - full.to().timeMillis())
                        >= settings.fullInterval().toMillis();
    }

    boolean canBegin() {
        return !isBusy() && source.clock.nanoTime() - retryNanos >= 0;
    }

    private boolean isBusy() {
        return tasks.get() > 0;
    }

    /** Begins a backup of the current state. It ends at the border of a segment, which the calling thread writes. */
    void begin(String timeline, Border border) throws IOException {
        CompletableFuture<ArchiveObject> segment = new CompletableFuture<>();
        try {
            segment.complete(border.write(capture(timeline, segment)));
        } finally {
            segment.cancel(false);
        }
    }

    private ArchivePoint capture(String timeline, CompletableFuture<ArchiveObject> segment) {
        long ticket = requested.get();
        // The state does not count the entries without commands at its end.
        long applied = source.lastApplied();
        BackupState state = source.store.backup();
        ArchivePoint point = new ArchivePoint(
                Math.max(applied, state.appliedIndex()), source.clock.epochMillis(), state.revision(), 0);
        try {
            start(writeProblem, () -> {
                FileChannel file = compress(timeline, state, point);
                segment.whenComplete(
                        (border, canceled) -> start(writeProblem, () -> upload(file, point, border, ticket)));
            });
        } catch (Throwable e) {
            state.close();
            throw e;
        }
        return point;
    }

    private FileChannel compress(String timeline, BackupState state, ArchivePoint point) throws IOException {
        try (state) {
            FileChannel file = PrivateFiles.temporary(settings.folder());
            try (DataOutputStream out = ObjectWriter.begin(
                    settings.room().limit(file), settings.keys(), timeline, ArchiveObject.Kind.FULL, point)) {
                out.writeLong(RecordedHashes.ofState(state));
                state.writeTo(out);
            } catch (Throwable e) {
                file.close();
                throw e;
            }
            return file;
        }
    }

    private void upload(FileChannel file, ArchivePoint point, @Nullable ArchiveObject border, long ticket)
            throws IOException {
        try (file) {
            if (border != null) {
                ArchivePoint at = border.to().at(point.timeMillis());
                ArchiveObject full = new ArchiveObject(
                        border.timeline(),
                        ArchiveObject.Kind.FULL,
                        at,
                        at,
                        border.chain(),
                        settings.keys().tag());
                // Without a mark, a timeline whose older objects are lost would look like one of release 0.4.0.
                objects.create(
                        new ArchiveObject(full.timeline(), ArchiveObject.Kind.IDLE, at, at, full.chain(), 0).path(),
                        ObjectContent.EMPTY);
                objects.create(full.path(), ObjectContent.of(file));
                newest = full;
                served = ticket;
                writeProblem.text = "";
                LOG.info("archived a full backup of revision {} with {} bytes", at.revision(), file.size());
            }
        }
    }

    /** After each full backup and from time to time, looks for missing objects, and deletes old ones. */
    void maintain(ArchiveObject head) {
        ArchiveObject full = newest;
        boolean isDue = source.clock.nanoTime() - checkNanos >= 0 || !Objects.equals(full, checked);
        if (full != null && !isBusy() && (isDue || checksSoon)) {
            checked = full;
            checksSoon = false;
            checkNanos = isDue ? source.clock.nanoTime() + settings.intervals(CHECK_INTERVALS) : checkNanos;
            start(upkeepProblem, () -> {
                if (isBaseOf(head)
                        && full.to().index() <= head.to().index()
                        && !lost.leadsTo(List.of(full), head, true)) {
                    LOG.warn("an object after {} is missing or has other keys, so a full backup follows", full.to());
                    unusable = full;
                }
                if (isDue) {
                    try {
                        lost.check(head);
                    } finally {
                        // The check can fail because the store is full.
                        retention.apply(head);
                    }
                    upkeepProblem.text = "";
                }
            });
        }
    }

    /** Asks for a check of the objects after the newest full backup, because another member has written one. */
    void checkSoon() {
        checksSoon = true;
    }

    private void start(Problem problem, Work work) {
        tasks.incrementAndGet();
        try {
            background.execute(() -> run(problem, work));
        } catch (Throwable e) {
            tasks.decrementAndGet();
            throw e;
        }
    }

    private void run(Problem problem, Work work) {
        try {
            work.run();
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            long retry = source.clock.nanoTime() + settings.intervals(RETRY_INTERVALS);
            if (problem.equals(writeProblem)) {
                retryNanos = retry;
            } else {
                checkNanos = retry;
            }
            if (!Thread.currentThread().isInterrupted()) {
                problem.text = ArchiveWriter.describe(e);
                LOG.warn("cannot write a full backup or delete old ones: {}", problem.text);
            }
        } finally {
            tasks.decrementAndGet();
        }
    }
}
