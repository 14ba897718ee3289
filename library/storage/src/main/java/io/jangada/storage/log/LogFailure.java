package io.jangada.storage.log;

import io.jangada.api.spi.DiskFullException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The first failure of a log. After it, the log rejects all calls, because the content of the disk is unknown.
 * Thread-safe.
 */
public final class LogFailure {
    private final String location;
    private volatile @Nullable Throwable cause;

    public LogFailure(String location) {
        this.location = location;
    }

    /** Throws an exception if the log has failed. */
    public void check() throws IOException {
        Throwable first = cause;
        if (first != null) {
            throw new IOException(
                    "the log in " + location + " has failed before and takes no more calls until it is opened again."
                            + " The first failure: " + first.getMessage(),
                    first);
        }
    }

    public boolean isSet() {
        return cause != null;
    }

    /**
     * Records the failure of a call that has begun to write, and returns the exception for its caller. That is never a
     * {@link DiskFullException}, which would invite a retry.
     */
    public IOException fatal(IOException failure) {
        IOException plain =
                failure instanceof DiskFullException ? new IOException(failure.getMessage(), failure) : failure;
        set(plain);
        return plain;
    }

    /** Records a failure, unless the log has failed before. */
    public synchronized void set(Throwable failure) {
        if (cause == null) {
            cause = failure;
        }
    }
}
