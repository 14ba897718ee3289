package io.jangada.node.compare;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.api.StateSnapshot;
import io.jangada.api.internal.SnapshotCalls;
import io.jangada.api.spi.Clock;
import io.jangada.core.message.StateNotice.Kind;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.function.BooleanSupplier;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An applied mark, and the digest of this node's state at its index. Thread-safe. */
final class AppliedMark {
    private static final Logger LOG = LoggerFactory.getLogger(AppliedMark.class);

    private final long index;
    private final long id;
    private final @Nullable StateSnapshot state;
    private final @Nullable Long tableDigest;

    /** Publishes the digest and the cost. */
    private volatile Kind progress;

    private long digest;
    private long costNanos;
    private volatile boolean superseded;

    AppliedMark(long index, long id, @Nullable StateSnapshot state, @Nullable Long tableDigest) {
        this.tableDigest = tableDigest;
        this.index = index;
        this.id = id;
        this.state = state;
        this.progress = state == null ? Kind.NO_DIGEST : Kind.COMPUTING;
    }

    long index() {
        return index;
    }

    long id() {
        return id;
    }

    Kind progress() {
        return progress;
    }

    long digest() {
        return digest;
    }

    /** Returns the digest of the session table, or null without sessions. */
    @Nullable
    Long tableDigest() {
        return tableDigest;
    }

    long costNanos() {
        return costNanos;
    }

    /** Returns whether commands may run before {@link #compute}. */
    boolean isFrozen() {
        return state == null || SnapshotCalls.isFrozen(state);
    }

    /** Cancels the digest, because a later mark has arrived. */
    void supersede() {
        superseded = true;
    }

    /** Computes the digest and closes the state. A failure ends only this digest. */
    void compute(Clock clock, BooleanSupplier abandoned) {
        long startNanos = clock.nanoTime();
        Checksums sums = new Checksums(() -> superseded || abandoned.getAsBoolean());
        Kind result = Kind.NO_DIGEST;
        try (StateSnapshot open = state) {
            if (open != null && !sums.cancelled.getAsBoolean()) {
                OutputStream out = new BufferedOutputStream(sums);
                open.writeTo(out);
                out.flush();
                digest = sums.high.getValue() << Integer.SIZE | sums.low.getValue();
                result = Kind.DIGEST;
            }
        } catch (Throwable e) {
            if (!sums.cancelled.getAsBoolean()) {
                LOG.warn(inGroup("cannot read the state at index {}, so it is not compared"), index, e);
            }
        }
        costNanos = clock.nanoTime() - startNanos;
        // A PrintStream hides the exception of a cancellation, and the digest is then incomplete.
        progress = sums.cancelled.getAsBoolean() ? Kind.NO_DIGEST : result;
    }

    /** Two checksums with different polynomials, which processors compute much faster than a cryptographic hash. */
    private static final class Checksums extends OutputStream {
        final CRC32C high = new CRC32C();
        final CRC32 low = new CRC32();
        final BooleanSupplier cancelled;

        Checksums(BooleanSupplier cancelled) {
            this.cancelled = cancelled;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value});
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            if (cancelled.getAsBoolean()) {
                throw new IOException("the digest is cancelled");
            }
            high.update(bytes, from, length);
            low.update(bytes, from, length);
        }
    }
}
