package io.jangada.testkit.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.spi.SnapshotStore.Staged;
import io.jangada.core.message.SnapshotOutcome;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.model.Entry;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.Promised;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.core.step.WriteBatch;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.SnapshotFiles;
import io.jangada.storage.SnapshotOptions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** Executes a {@link LifeScript} on a disk, and tracks the states of the log and what must survive a crash. */
final class LifeRun {
    private static final SnapshotOptions OPTIONS = SnapshotOptions.DEFAULT.withChunkBytes(256);
    private static final byte[][] ALIKE = alike();
    private static final MembershipAt MEMBERS =
            new MembershipAt(1, Membership.ofVoters(NodeId.of(0xa), NodeId.of(0xb)));

    /**
     * The data that must survive a crash at one moment.
     *
     * @param state the position of the last durable state of the log
     * @param written the number of states so far, durable or not
     * @param snapshot the index of the newest snapshot that was reported as durable
     */
    record Promise(int state, int written, long snapshot) {}

    final SimDisk disk;
    private final LifeScript script;
    /** All states of the log, in order. */
    private final List<LogImage> states = new ArrayList<>(List.of(LogImage.EMPTY));

    private int promised;
    private long snapshot;
    private @Nullable SegmentedLog log;
    private @Nullable SnapshotFiles snapshots;
    private boolean inLog;

    LifeRun(SimDisk disk, LifeScript script) {
        this.disk = disk;
        this.script = script;
    }

    /** Returns the data that must survive a crash now. */
    Promise promise() {
        return new Promise(promised, states.size(), snapshot);
    }

    /** Executes the script. */
    void play() throws IOException {
        open();
        for (LifeScript.Action action : script.actions()) {
            SegmentedLog nowLog = opened(log);
            SnapshotFiles nowSnapshots = opened(snapshots);
            inLog = action instanceof LifeScript.Write || action instanceof LifeScript.Sync;
            if (action instanceof LifeScript.Write write) {
                states.addAll(last().after(write.batch()));
                nowLog.write(write.batch());
            } else if (action instanceof LifeScript.Sync) {
                nowLog.sync();
                promised = states.size() - 1;
            } else if (action instanceof LifeScript.Take take) {
                nowSnapshots.take(take.index(), take.term(), MEMBERS, state(take.index(), take.term()));
                snapshot = Math.max(snapshot, take.index());
            } else if (action instanceof LifeScript.Receive receive) {
                receive(nowSnapshots, receive);
                snapshot = Math.max(snapshot, receive.index());
            } else {
                close();
                open();
            }
        }
        close();
    }

    private void open() throws IOException {
        inLog = false;
        SegmentedLog nowLog = ScriptRun.open(disk);
        log = nowLog;
        // Recovered data counts as durable, whether the script had synced it or not.
        promised = states.lastIndexOf(LogImage.of(nowLog));
        snapshots = SnapshotFiles.open(nowLog, OPTIONS);
    }

    private void close() throws IOException {
        inLog = false;
        opened(snapshots).close();
        opened(log).close();
    }

    private static <T> T opened(@Nullable T part) {
        if (part == null) {
            throw new IllegalStateException("nothing is open");
        }
        return part;
    }

    private LogImage last() {
        return states.get(states.size() - 1);
    }

    private static void receive(SnapshotFiles into, LifeScript.Receive what) throws IOException {
        SplitState.Sent sent = state(what.index(), what.term()).sent(what.index(), what.term(), MEMBERS, OPTIONS);
        Staged staged = into.stage(request(sent.meta(), 0, new byte[0]));
        while (staged.outcome() == SnapshotOutcome.WANTS_MORE) {
            long from = staged.nextOffset();
            staged = into.stage(request(sent.meta(), from, sent.piece(from, what.pieceBytes())));
        }
        assertThat(staged.outcome()).isEqualTo(SnapshotOutcome.INSTALLED);
    }

    private static SnapshotRequest request(SnapshotMeta meta, long offset, byte[] chunk) {
        return new SnapshotRequest(NodeId.of(0xb), NodeId.of(0xa), 1, meta, offset, chunk);
    }

    /**
     * Requires that the log acknowledges nothing after a failure, even if the disk works again. A failed snapshot does
     * not affect the log.
     */
    void requireNothingMoreIsAcknowledged(IOException failure) throws IOException {
        SegmentedLog failed = log;
        if (failed == null || !inLog) {
            return;
        }
        WriteBatch batch = new WriteBatch(1, null, WriteBatch.KEEP_ALL, List.of(Entry.noOp(1, 1)));
        // If the sync of the folder has failed for a snapshot, the log has failed earlier.
        boolean before = String.valueOf(failure.getMessage()).contains("has failed before");
        Throwable first = before ? failure.getCause() : failure;
        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(failed::sync).isInstanceOf(IOException.class).hasCause(first);
            assertThatThrownBy(() -> failed.write(batch))
                    .isInstanceOf(IOException.class)
                    .hasCause(first);
        }
    }

    /**
     * Opens the disk as the next process would. Requires all data of the promise, and no data that had not been written
     * then.
     */
    LogImage requireKept(SimDisk on, Promise promise, String when) throws IOException {
        try (SegmentedLog opened = ScriptRun.open(on);
                SnapshotFiles found = SnapshotFiles.open(opened, OPTIONS)) {
            LogImage image = LogImage.of(opened);
            assertThat(isReached(image, states.subList(promise.state(), promise.written())))
                    .as(
                            "%s: recovered %s with %d entries; durable was %s with %d",
                            when,
                            image.hardState(),
                            image.lastIndex(),
                            states.get(promise.state()).hardState(),
                            states.get(promise.state()).lastIndex())
                    .isTrue();
            requireOnlyWritten(opened.recovered().promised(), promise, when);
            long newest = found.newest().map(SnapshotMeta::index).orElse(0L);
            assertThat(newest).as(when + ", newest snapshot").isGreaterThanOrEqualTo(promise.snapshot());
            assertThat(image.baseIndex()).as(when + ", beginning of the log").isLessThanOrEqualTo(newest);
            SnapshotMeta meta = found.newest().orElse(null);
            if (meta != null) {
                assertThat(SplitState.read(found, meta))
                        .as(when + ", snapshot of " + newest)
                        .isEqualTo(content(meta.index(), meta.term()));
            }
            return image;
        }
    }

    /** Requires that the last position which the log reports as possibly missing had been written then. */
    private void requireOnlyWritten(Promised remembered, Promise promise, String when) {
        LogPosition latest = new LogPosition(0, 0);
        for (LogImage state : states.subList(promise.state(), promise.written())) {
            LogPosition end = new LogPosition(state.lastIndex(), state.lastTerm());
            latest = end.isAfter(latest) ? end : latest;
        }
        assertThat(remembered.possible().isAfter(latest))
                .as("%s: %s, but the log never went beyond %s", when, remembered, latest)
                .isFalse();
    }

    /**
     * Returns whether the log is one of these states. Its hard state and its base may be those of a later one: an
     * intact record after a torn one may report them, and this is harmless.
     */
    private static boolean isReached(LogImage image, List<LogImage> possible) {
        for (int i = 0; i < possible.size(); i++) {
            LogImage state = possible.get(i);
            List<LogImage> later = possible.subList(i, possible.size());
            boolean sameEnd = state.lastIndex() == image.lastIndex()
                    && state.entries().size() >= image.entries().size()
                    && state.entries()
                            .subList(
                                    state.entries().size() - image.entries().size(),
                                    state.entries().size())
                            .equals(image.entries());
            if (sameEnd
                    && later.stream().anyMatch(each -> each.hardState().equals(image.hardState()))
                    && later.stream().anyMatch(each -> each.baseIndex() == image.baseIndex())) {
                return true;
            }
        }
        return false;
    }

    /** Requires that the next process can append to the log, and that its entries survive a crash. */
    static void requireUsable(SimDisk disk, LogImage image, String when) throws IOException {
        long term = Math.max(1, Math.max(image.lastTerm(), image.hardState().term()));
        List<Entry> expected = new ArrayList<>(image.entries());
        try (SegmentedLog log = ScriptRun.open(disk)) {
            log.write(new WriteBatch(
                    1, null, null, WriteBatch.KEEP_ALL, List.of(), Promised.NOTHING, WriteBatch.SalvageFate.DROP));
            for (int i = 0; i < 2; i++) {
                Entry entry = Entry.command(image.lastIndex() + 1 + i, term, new byte[900 + i]);
                expected.add(entry);
                log.write(new WriteBatch(i + 2, null, WriteBatch.KEEP_ALL, List.of(entry)));
                log.sync();
            }
        }
        disk.crash(Survival.NOTHING);
        try (SegmentedLog log = ScriptRun.open(disk)) {
            assertThat(LogImage.of(log)).as(when + ", continued").isEqualTo(image.with(image.hardState(), expected));
        }
    }

    private static byte[][] alike() {
        byte[][] alike = new byte[2][400];
        new Random(1).nextBytes(alike[0]);
        new Random(2).nextBytes(alike[1]);
        return alike;
    }

    /** Returns the content of the snapshot with this index and term, which is always the same. */
    private static byte[] content(long index, long term) {
        Random random = new Random(index * 1_000_003 + term);
        byte[] content = new byte[random.nextInt(5) == 0 ? random.nextInt(3) : random.nextInt(1_500)];
        random.nextBytes(content);
        // Many states begin with the same bytes, so that their snapshots share files.
        int alike = Math.min(content.length, 400);
        System.arraycopy(ALIKE[(int) (index % ALIKE.length)], 0, content, 0, alike);
        return content;
    }

    private static SplitState state(long index, long term) {
        return new SplitState(content(index, term), index % 3 != 0);
    }
}
