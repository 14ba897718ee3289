package io.jangada.server.net;

import io.jangada.server.net.ClientBudget.Use;
import java.util.function.LongConsumer;

/**
 * Charges the memory of a response while the store is read for it. It receives the size of each key-value pair that is
 * added, and the negative size if the pair is removed again. Not thread-safe.
 */
public final class ResponseMeter implements LongConsumer {
    /** The size of the Java objects for one key-value pair in the store's response and in the API's response. */
    private static final long PAIR_BYTES = 260;

    private final Charge charge;
    private final long limitBytes;
    private long chargedBytes;
    private long bytes;

    /**
     * Creates a meter that ends the read with {@link TooLargeException} if the response exceeds a limit, if no memory
     * is free, or if the call has ended.
     *
     * @param chargedBytes the memory for work that the charge has for this response already
     */
    public ResponseMeter(Charge charge, long chargedBytes, long limitBytes) {
        this.charge = charge;
        this.chargedBytes = chargedBytes;
        this.limitBytes = limitBytes;
    }

    /** Returns the memory that the response needs. Each pair exists twice: in the heap and encoded for the client. */
    public long bytes() {
        return bytes;
    }

    @Override
    public void accept(long pairBytes) {
        bytes += 2 * pairBytes + (pairBytes < 0 ? -PAIR_BYTES : PAIR_BYTES);
        if (bytes > chargedBytes) {
            // Larger steps need the lock of the budget less often.
            long more = Math.max(bytes - chargedBytes, chargedBytes / 64);
            if (bytes > limitBytes || !charge.tryAdd(Use.WORK, more)) {
                throw new TooLargeException();
            }
            chargedBytes += more;
        }
    }

    /** Releases the memory of a response that is discarded. */
    public void release() {
        charge.add(Use.WORK, -chargedBytes);
        chargedBytes = 0;
    }

    /** Ends a read. It has no stack trace, because the response is then read in another way. */
    public static final class TooLargeException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private TooLargeException() {
            super("the response is too large to be read now", null, false, false);
        }
    }
}
