package io.jangada.backup.write;

import io.jangada.api.internal.FileErrors;
import io.jangada.api.internal.PrivateFiles;
import io.jangada.api.spi.Clock;
import io.jangada.backup.format.ArchivePoint;
import io.jangada.backup.format.ArchivedChange;
import io.jangada.backup.store.ArchiveException;
import io.jangada.backup.store.DiskRoom;
import io.jangada.kv.model.Bytes;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskFile;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The recent changes of a member, in files of bounded total size. Each member keeps them until it sees them in the
 * archive, so any member can continue the archive, also after its restart.
 *
 * <p>The files are not synced, and a failure never reaches the applying thread: the buffer then starts again at a later
 * index. A file is named after the index before its first record. Thread-safe.
 */
final class ChangeBuffer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeBuffer.class);
    private static final Pattern NAME = Pattern.compile("([0-8]\\d{18})\\.changes");
    private static final long MAX_FILE_BYTES = 4 << 20;
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Deleting many files at once would delay commands. */
    private static final int MAX_DELETIONS = 8;

    final ChangeTimes times;

    private final Path folder;
    private final Disk disk;
    private final Clock clock;
    private final long limitBytes;
    private final DiskRoom room;

    /** The size of each file, by its index. That of the newest file is {@link #fileBytes}. */
    private final NavigableMap<Long, Long> files = new TreeMap<>();

    /** Null after a failure. */
    private @Nullable OutputStream out;

    private long fileBytes;
    private long last;
    private long lastChange;
    private long lastMillis;

    /** The changes up to this index are unusable. */
    private long floor;

    private long retryNanos;
    private boolean drops;
    private boolean closed;

    /** Receives each change with the period that it ends, and returns whether the reading continues. */
    @FunctionalInterface
    interface Reader {
        boolean accept(ArchivedChange change, ChangeTimes.Period before) throws IOException;
    }

    /** Opens the buffer of a store that has applied the entries up to this index. */
    ChangeBuffer(ArchiveSettings settings, Disk disk, MajorityClock clock, long applied) throws IOException {
        this.folder = settings.folder();
        this.disk = disk;
        this.clock = clock;
        this.times = new ChangeTimes(clock);
        this.limitBytes = settings.bufferBytes();
        this.room = settings.room();
        this.retryNanos = clock.nanoTime();
        for (String file : disk.list()) {
            Matcher name = NAME.matcher(file);
            if (name.matches()) {
                try (DiskFile opened = disk.open(file)) {
                    files.put(Long.parseLong(name.group(1)), opened.size());
                }
            }
        }
        files.tailMap(Objects.requireNonNullElse(files.floorKey(applied), 0L))
                .keySet()
                .forEach(this::recallTimes);
        // The node applies later entries again. After the loss of a log, they can be other ones.
        while (!files.isEmpty() && files.lastKey() > applied) {
            disk.delete(nameOf(files.pollLastEntry().getKey()));
        }
        if (!files.isEmpty()) {
            continueNewestFile(applied);
        }
        if (files.isEmpty() || last != applied) {
            restart(applied);
        }
    }

    private void recallTimes(long file) {
        try (InputStream in = DiskStreams.reading(disk.open(nameOf(file)))) {
            for (ArchivedChange change = ArchivedChange.read(in); change != null; change = ArchivedChange.read(in)) {
                times.recall(change);
            }
        } catch (IOException e) {
            LOG.debug("the end of {} is incomplete", nameOf(file), e);
        }
    }

    private void continueNewestFile(long applied) throws IOException {
        String file = nameOf(files.lastKey());
        last = files.lastKey();
        lastChange = last;
        boolean reachesApplied = false;
        try (InputStream in = DiskStreams.reading(disk.open(file))) {
            ArchivedChange change = ArchivedChange.read(in);
            for (; change != null && change.index() <= applied; change = ArchivedChange.read(in)) {
                count(change);
            }
            reachesApplied = change != null;
        } catch (IOException e) {
            LOG.debug("the end of {} is incomplete", file, e);
        }
        DiskFile newest = disk.open(file);
        out = DiskStreams.writing(newest, fileBytes);
        newest.truncate(fileBytes);
        if (reachesApplied) {
            endBatch(applied);
        }
    }

    /** Appends a change with its time. A record without a command precedes it if the time before it is in doubt. */
    synchronized void append(ArchivedChange change, long term) {
        ChangeTimes.Period before = times.endWith(change, term);
        if (before.sinceMillis() != lastMillis) {
            append(ArchivedChange.of(last, 0, before.sinceMillis(), Bytes.EMPTY));
        }
        append(change.at(before.untilMillis()));
    }

    private void append(ArchivedChange change) {
        count(change);
        try {
            if (out != null) {
                change.writeTo(out);
            }
        } catch (IOException e) {
            fail(e);
        }
    }

    private void count(ArchivedChange change) {
        last = change.index();
        lastChange = change.command().isEmpty() ? lastChange : last;
        lastMillis = change.isFiller() ? lastMillis : change.timeMillis();
        fileBytes += change.bytes();
    }

    /** Passes all entries up to this index to the operating system, so that they outlast this process. */
    synchronized void endBatch(long index) {
        if (index > last) {
            append(ArchivedChange.of(index, 0, 0, Bytes.EMPTY));
        }
        try {
            if (out != null) {
                out.flush();
                if (fileBytes >= Math.min(MAX_FILE_BYTES, limitBytes / 4)) {
                    out.close();
                    files.put(files.lastKey(), fileBytes);
                    beginFile();
                    shrink();
                }
            } else if (clock.nanoTime() - retryNanos >= 0) {
                restart(last);
            }
        } catch (IOException e) {
            fail(e);
        }
    }

    /** Continues after a state that has not come from commands. */
    synchronized void skipTo(long index) {
        if (index != last) {
            restart(index);
        }
    }

    private void restart(long index) {
        discard();
        last = index;
        // The entries up to here are unknown, so they count as changes.
        lastChange = index;
        floor = 0;
        lastMillis = 0;
        times.skipTo(index);
        try {
            if (!closed) {
                PrivateFiles.createFolders(folder);
                beginFile();
            }
        } catch (IOException e) {
            fail(e);
        }
    }

    private void beginFile() throws IOException {
        out = DiskStreams.writing(disk.create(nameOf(last)), 0);
        files.put(last, 0L);
        ArchivedChange start = ArchivedChange.of(last, 0, lastMillis, Bytes.EMPTY);
        start.writeTo(out);
        out.flush();
        fileBytes = start.bytes();
    }

    private void fail(IOException failure) {
        LOG.warn("cannot keep changes for the archive: {}", FileErrors.explained(folder + ": " + failure, failure));
        retryNanos = clock.nanoTime() + RETRY_NANOS;
        discard();
    }

    private void discard() {
        closeFile();
        while (!files.isEmpty()) {
            deleteOldest();
        }
    }

    /** Deletes the oldest changes if the buffer exceeds its limit, or if the disk is nearly full. */
    synchronized void shrink() {
        for (int i = 0; i < MAX_DELETIONS && files.size() > 2 && (bytes() > limitBytes || !room.isLeft()); i++) {
            if (!drops) {
                drops = true;
                LOG.warn(
                        "dropping changes that wait for the archive, because {}",
                        room.isLeft()
                                ? "they exceed backup-buffer-bytes"
                                : "the disk of " + folder + " is nearly full");
            }
            deleteOldest();
        }
    }

    private long bytes() {
        long sum = fileBytes;
        for (long bytes : files.headMap(files.lastKey()).values()) {
            sum += bytes;
        }
        return sum;
    }

    /** Deletes the files that have no change after this index. */
    void release(long index) {
        boolean deleted = true;
        while (deleted) {
            synchronized (this) {
                deleted = files.headMap(index, true).size() > 1;
                if (deleted) {
                    drops = false;
                    deleteOldest();
                }
            }
        }
    }

    private void deleteOldest() {
        String file = nameOf(files.pollFirstEntry().getKey());
        try {
            disk.delete(file);
        } catch (IOException e) {
            LOG.warn("cannot delete {}", file, e);
        }
    }

    /** Returns whether the buffer has all changes after this index. */
    synchronized boolean covers(long index) {
        return !files.isEmpty() && index >= Math.max(floor, files.firstKey());
    }

    /** Marks the changes up to this index as unusable. */
    synchronized void forget(long index) {
        floor = Math.max(floor, index);
    }

    /** Returns the index of the newest change, or a later one. */
    synchronized long lastChange() {
        return lastChange;
    }

    /** Returns the first change after an index and up to another one, or null. */
    @Nullable
    ArchivedChange firstChange(long after, long upTo) throws IOException {
        List<ArchivedChange> first = new ArrayList<>();
        read(after, upTo, (change, before) -> !first.add(change));
        return first.isEmpty() ? null : first.get(0);
    }

    /** Reads the changes after an index, up to one that the store has applied. */
    void read(long after, long upTo, Reader reader) throws IOException {
        AtomicLong lateMillis = new AtomicLong(-1);
        scan(after, upTo, (change, before) -> {
            if (change.timeMillis() != 0) {
                lateMillis.set(-1);
                return reader.accept(change, before);
            }
            if (lateMillis.get() < 0) {
                lateMillis.set(firstTimeAfter(change.index()));
            }
            long millis = lateMillis.get();
            return reader.accept(change.at(millis), new ChangeTimes.Period(millis, millis));
        });
    }

    /** Returns the first known time after a change that was applied before the majority's time was known, or 0. */
    private long firstTimeAfter(long index) throws IOException {
        AtomicLong millis = new AtomicLong(times.current().sinceMillis());
        scan(index, flushedIndex(), (change, before) -> {
            if (change.timeMillis() != 0) {
                millis.set(before.sinceMillis() == 0 ? change.timeMillis() : before.sinceMillis());
            }
            return change.timeMillis() == 0;
        });
        return millis.get();
    }

    private synchronized long flushedIndex() throws IOException {
        if (out != null) {
            out.flush();
        }
        return last;
    }

    private void scan(long after, long upTo, Reader reader) throws IOException {
        long position = after;
        long sinceMillis = 0;
        while (position < upTo) {
            long file = fileAfter(position);
            long before = position;
            try (InputStream in = open(file, position + 1)) {
                ArchivedChange change = next(in, file, upTo);
                for (; change != null && change.index() <= upTo; change = next(in, file, upTo)) {
                    boolean wanted =
                            change.index() > position && !change.command().isEmpty();
                    position = Math.max(position, change.index());
                    if ((wanted && !reader.accept(change, new ChangeTimes.Period(sinceMillis, change.timeMillis())))
                            || position == upTo) {
                        return;
                    }
                    sinceMillis = change.isFiller() ? sinceMillis : change.timeMillis();
                }
                if (change != null) {
                    return;
                }
            }
            if (position == before) {
                throw lost(file, upTo, new EOFException("the file ends too early"));
            }
        }
    }

    private synchronized long fileAfter(long index) throws IOException {
        if (!covers(index)) {
            throw new ArchiveException("the changes after entry " + index + " have left " + folder + " before they"
                    + " were archived. Use a faster store, or raise backup-buffer-bytes");
        }
        return files.floorKey(index);
    }

    private @Nullable ArchivedChange next(InputStream in, long file, long upTo) throws IOException {
        try {
            return ArchivedChange.read(in);
        } catch (IOException e) {
            throw lost(file, upTo, e);
        }
    }

    private ArchiveException lost(long file, long upTo, IOException cause) {
        forget(upTo);
        return new ArchiveException(
                "cannot read the changes in " + folder.resolve(nameOf(file)) + ": " + cause.getMessage(), cause);
    }

    private InputStream open(long file, long index) throws IOException {
        try {
            return DiskStreams.reading(disk.open(nameOf(file)));
        } catch (IOException e) {
            throw lost(file, index, e);
        }
    }

    private static String nameOf(long index) {
        return ArchivePoint.namesAt(index) + ".changes";
    }

    private void closeFile() {
        try {
            if (out != null) {
                out.close();
            }
        } catch (IOException e) {
            LOG.debug("cannot close a file in {}", folder, e);
        }
        out = null;
    }

    /** Keeps the files for the next start. */
    @Override
    public synchronized void close() {
        closed = true;
        closeFile();
        files.clear();
    }
}
