package io.jangada.objects.formatone;

import io.jangada.api.ForwardingStateMachine;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.api.internal.UpgradeHold;
import io.jangada.objects.json.UnstorableException;
import io.jangada.objects.outcome.OutcomeMachine;
import io.jangada.objects.outcome.TableSet;
import io.jangada.session.SessionCommand;
import io.jangada.session.SessionReply;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Passes all calls to an {@link OldLog} while the group has format 1, until the leader's pieces replace that. */
final class MovingMachine extends ForwardingStateMachine<SessionReply<byte[]>> implements UpgradeHold {
    private static final byte PIECE = 'M';
    private static final int PIECE_HEADER_BYTES = 2 + 2 * Integer.BYTES;
    private static final int REQUEST_START = SessionCommand.EXECUTE_HEADER_BYTES;

    /** Incomplete while the data has format 1. */
    volatile CompletableFuture<Void> moved = CompletableFuture.completedFuture(null);

    /** Runs when the pieces have replaced the old data. */
    volatile Runnable afterMove = () -> {};

    /** True if the data is known to have format 2, which it then keeps. */
    volatile boolean isSettled;

    /** True if the new classes are known to fit the old data. */
    boolean fits;

    @Nullable
    OldLog old;

    private final OutcomeMachine machine;
    private final NewClasses classes;
    private ByteArrayOutputStream pieces = new ByteArrayOutputStream();

    MovingMachine(OutcomeMachine machine, NewClasses classes) {
        super(machine);
        this.machine = machine;
        this.classes = classes;
    }

    /** Returns the entry with a part of the new snapshot. */
    static byte[] piece(byte[] snapshot, int offset, int length) {
        return ByteBuffer.allocate(PIECE_HEADER_BYTES + length)
                .put(OutcomeMachine.FORMAT)
                .put(PIECE)
                .putInt(offset)
                .putInt(snapshot.length)
                .put(snapshot, offset, length)
                .array();
    }

    static boolean isPiece(byte[] entry) {
        return entry.length >= PIECE_HEADER_BYTES && entry[0] == OutcomeMachine.FORMAT && entry[1] == PIECE;
    }

    static byte[] bytesOf(StateSnapshot snapshot) {
        try (snapshot) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            snapshot.writeTo(bytes);
            return bytes.toByteArray();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The leader stores the schema after the move and the check of the classes. Either can still refuse the data. */
    @Override
    public boolean holdsUpgrade() {
        return machine.version().data().table(TableSet.SCHEMA).rows().isEmpty();
    }

    void holdCalls() {
        moved = moved.isDone() ? new CompletableFuture<>() : moved;
    }

    private StateMachine<SessionReply<byte[]>> current() {
        return old == null ? machine : old.sessions;
    }

    @Override
    public void validateProposal(byte[] entry) throws Exception {
        if (!isPiece(entry)) {
            machine.validateProposal(entry);
        }
    }

    @Override
    public SessionReply<byte[]> apply(long index, long term, byte[] entry) {
        try {
            if (isPiece(entry)) {
                receive(index, term, entry);
                return new SessionReply.Done<>(new byte[0], false);
            } else if (!isSettled && old == null && entry[0] == OutcomeMachine.FORMAT) {
                isSettled = true;
            } else if (!isSettled && old == null && entry.length > REQUEST_START) {
                // A log without a snapshot shows its format in its first request, after some sessions have opened.
                isSettled = entry[REQUEST_START] != OldLog.FORMAT;
                if (!isSettled) {
                    old = new OldLog();
                    old.sessions.restore(
                            index,
                            term,
                            new ByteArrayInputStream(bytesOf(machine.snapshot().orElseThrow())));
                    holdCalls();
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return current().apply(index, term, entry);
    }

    /** A leader sends its pieces in order and only in its term, so those after an offset of 0 belong together. */
    private void receive(long index, long term, byte[] entry) throws IOException {
        int offset = ByteBuffer.wrap(entry).getInt(2);
        pieces = offset == 0 ? new ByteArrayOutputStream() : pieces;
        if (old != null && offset == pieces.size()) {
            pieces.write(entry, PIECE_HEADER_BYTES, entry.length - PIECE_HEADER_BYTES);
            if (pieces.size() == ByteBuffer.wrap(entry).getInt(2 + Integer.BYTES)) {
                restore(index, term, new ByteArrayInputStream(pieces.toByteArray()));
                afterMove.run();
            }
        }
    }

    @Override
    public void restore(long index, long term, InputStream snapshot) throws IOException {
        InputStream in = new BufferedInputStream(snapshot);
        OldLog found = new OldLog();
        if (!isSettled) {
            in.mark(Integer.MAX_VALUE);
            found.sessions.restore(index, term, in);
            in.reset();
            in.mark(0);
        }
        if (found.exists) {
            try {
                // The start from a backup tests it with this call.
                if (!fits) {
                    new TailReplay(classes, found).run(List.of()).close();
                    fits = true;
                }
            } catch (UnstorableException e) {
                throw new IOException(MovingNode.CANNOT_MOVE + e.getMessage(), e);
            }
            old = found;
            holdCalls();
        } else {
            machine.restore(index, term, in);
            old = null;
            isSettled = true;
            moved.complete(null);
        }
        pieces = new ByteArrayOutputStream();
    }

    @Override
    public void batchApplied(long index, long term) {
        current().batchApplied(index, term);
    }

    @Override
    public void epochStarted(long index, long term, long start) {
        current().epochStarted(index, term, start);
    }

    @Override
    public Optional<StateSnapshot> snapshot() {
        // A snapshot must not cover some of the pieces.
        if (pieces.size() > 0) {
            throw new IllegalStateException(MovingNode.WAITS);
        }
        return current().snapshot();
    }

    @Override
    public Optional<StateSnapshot> stateForDigest() {
        return current().stateForDigest();
    }
}
