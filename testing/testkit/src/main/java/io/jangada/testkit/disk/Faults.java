package io.jangada.testkit.disk;

import java.io.IOException;
import java.util.function.LongPredicate;

/**
 * Decides which operations of a {@link SimDisk} fail, by throwing an exception.
 *
 * <p>A failed write has written the first half of its bytes. {@link FailedForce} defines the effect of a failed force.
 * Other failed operations have no effect.
 */
@FunctionalInterface
public interface Faults {

    /** No operation fails. */
    Faults NONE = (operation, number, file) -> {};

    /**
     * Called before each operation.
     *
     * @param number the number of this operation on the disk, from 1
     */
    void before(DiskOperation operation, long number, String file) throws IOException;

    /**
     * Called when a file is closed. The file is closed even if this method throws.
     *
     * @param number the number of this close operation on the disk, from 1
     */
    default void closing(long number, String file) throws IOException {}

    /**
     * Returns faults that fail all operations after the one with this number, because the power fails. The bytes of an
     * interrupted force stay unsynced, so {@link SimDisk#crash} decides which of them survive.
     */
    static Faults powerFailureAfter(long last) {
        return (operation, number, file) -> {
            if (number > last) {
                throw new PowerFailure("the power fails in operation " + number + ", " + operation + " of " + file);
            }
        };
    }

    /** Returns faults that fail the operations with these numbers. */
    static Faults at(LongPredicate numbers) {
        return (operation, number, file) -> {
            if (numbers.test(number)) {
                throw new IOException("simulated failure of operation " + number + ", " + operation + " of " + file);
            }
        };
    }

    /** Returns faults that simulate a full disk from this operation on: each operation that needs space fails. */
    static Faults fullFrom(long first) {
        return (operation, number, file) -> {
            if (number >= first && operation.needsSpace()) {
                throw new IOException("simulated failure of operation " + number + ", " + operation + " of " + file
                        + ": no space left on device");
            }
        };
    }

    /** Returns faults that fail each close operation from this number on. */
    static Faults closingFrom(long first) {
        return new Faults() {
            @Override
            public void before(DiskOperation operation, long number, String file) {
                // Only close operations fail.
            }

            @Override
            public void closing(long number, String file) throws IOException {
                if (number >= first) {
                    throw new IOException("simulated failure to close " + file);
                }
            }
        };
    }
}
