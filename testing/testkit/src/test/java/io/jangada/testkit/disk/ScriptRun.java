package io.jangada.testkit.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.ClusterId;
import io.jangada.core.model.Entry;
import io.jangada.core.model.HardState;
import io.jangada.core.model.NodeId;
import io.jangada.core.step.WriteBatch;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.LogOptions;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.disk.Disk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Executes a {@link Script} on a log, and tracks all its states and the last durable one. */
final class ScriptRun {
    static final LogIdentity OWNER = new LogIdentity(new ClusterId(0xc1), NodeId.of(0xa));
    static final LogOptions OPTIONS = LogOptions.DEFAULT
            .withSegmentBytes(16 << 10)
            .withWriteBufferBytes(4 << 10)
            .deterministic(77);

    /**
     * Simulates a power failure. Not an {@link IOException}, so that the log cannot handle it as a failed operation.
     */
    static final class PowerCut extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    final SimDisk disk;
    /** All states of the log, in order. */
    private final List<LogImage> states = new ArrayList<>(List.of(LogImage.EMPTY));
    /** The position of the last durable state in {@link #states}. */
    private int promised;

    @Nullable
    SegmentedLog log;

    ScriptRun(SimDisk disk) {
        this.disk = disk;
    }

    static SegmentedLog open(Disk disk) throws IOException {
        return SegmentedLog.open(disk, OWNER, OPTIONS);
    }

    /** Returns faults that cut the power before this operation and all later ones. */
    static Faults powerCutAt(long operation) {
        return (kind, number, file) -> {
            if (number >= operation) {
                throw new PowerCut();
            }
        };
    }

    /** Executes the script. */
    void play(Script script) throws IOException {
        play(script, () -> {});
    }

    /** Executes the script, and calls {@code afterSync} after each sync. */
    void play(Script script, Runnable afterSync) throws IOException {
        SegmentedLog opened = open(disk);
        log = opened;
        for (Script.Step step : script.steps()) {
            WriteBatch batch = step.batch();
            if (batch == null) {
                opened.sync();
                promised = states.size() - 1;
                afterSync.run();
            } else {
                states.addAll(states.get(states.size() - 1).after(batch));
                opened.write(batch);
            }
        }
    }

    /** Executes the script until the power fails at this operation. Returns false if the script ended before. */
    boolean playUntil(Script script, long operation) throws IOException {
        disk.setFaults(powerCutAt(operation));
        try {
            play(script);
            return false;
        } catch (IOException | PowerCut e) {
            rethrowUnlessPowerCut(e);
            return true;
        }
    }

    /** Another thread may have thrown the power cut first, wrapped in its own exception. */
    static void rethrowUnlessPowerCut(Exception e) throws IOException {
        for (Throwable cause = e; cause != null; cause = cause.getCause()) {
            if (cause instanceof PowerCut) {
                return;
            }
        }
        if (e instanceof IOException failure) {
            throw failure;
        }
        throw new IllegalStateException(e);
    }

    /** Returns the latest state of the log, durable or not. */
    LogImage told() {
        return states.get(states.size() - 1);
    }

    int promised() {
        return promised;
    }

    boolean isState(int position) {
        return position < states.size();
    }

    LogImage state(int position) {
        return states.get(position);
    }

    /** Requires that the image has all durable data, and no data that was never written. */
    void requireKept(LogImage image, String when) {
        requireSince(promised, image, when);
    }

    /** Requires that the image is the state at this position or a later one. */
    void requireSince(int position, LogImage image, String when) {
        assertThat(isSince(position, image))
                .as(
                        "%s: recovered %s with %d entries; durable was %s with %d",
                        when,
                        image.hardState(),
                        image.lastIndex(),
                        states.get(position).hardState(),
                        states.get(position).lastIndex())
                .isTrue();
    }

    /**
     * Returns whether the image has all data of the state at this position that was not truncated later, and no data
     * that was never written.
     *
     * <p>Any part of the later writes may be there: an unfinished write leaves some of its records, and the term and
     * vote of the last one.
     */
    boolean isSince(int position, LogImage image) {
        long low = Long.MAX_VALUE;
        for (LogImage state : states.subList(position, states.size())) {
            low = Math.min(low, state.lastIndex());
            boolean begins = state.baseIndex() == image.baseIndex() && state.baseTerm() == image.baseTerm();
            if (begins && image.lastIndex() >= low && isBeginningOf(image.entries(), state.entries())) {
                return hasTold(position, image.hardState());
            }
        }
        return false;
    }

    private boolean hasTold(int position, HardState hardState) {
        return states.subList(position, states.size()).stream()
                .anyMatch(state -> state.hardState().equals(hardState));
    }

    private static boolean isBeginningOf(List<Entry> entries, List<Entry> all) {
        return entries.size() <= all.size() && entries.equals(all.subList(0, entries.size()));
    }

    /** Requires that these entries were written at some time. */
    void requireTold(List<Entry> entries, String when) {
        for (Entry entry : entries) {
            assertThat(states)
                    .as("%s: %s", when, entry)
                    .anyMatch(state -> entry.index() > state.baseIndex()
                            && entry.index() <= state.lastIndex()
                            && state.entries()
                                    .get((int) (entry.index() - state.baseIndex() - 1))
                                    .equals(entry));
        }
    }

    /** Opens the disk and checks the durable data. */
    static LogImage reopen(ScriptRun run, SimDisk disk, String when) throws IOException {
        LogImage image;
        try (SegmentedLog log = open(disk)) {
            image = LogImage.of(log);
            run.requireTold(LogImage.salvaged(log), when);
        }
        run.requireKept(image, when);
        assertThat(image.promised().certain().index())
                .as("%s: a crash takes nothing that was durable", when)
                .isZero();
        return image;
    }
}
