package io.jangada.api.internal;

import static java.util.Objects.requireNonNull;

import io.jangada.api.GroupId;
import io.jangada.api.error.RaftException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Adapts exceptions and their advice to a group on a host. */
public final class GroupErrors {
    /** How to replace a replica. The id and the folder of its host must stay, because all groups use them. */
    public static final String NEW_REPLICA = "call RaftHost.remove for this group, and start it with join()";

    private GroupErrors() {}

    /** Returns how to replace the member that has damaged or unsuitable data, for the node of the calling thread. */
    public static String replaceMember() {
        return GroupScope.isOnHost()
                ? "remove this member from its group. Then " + NEW_REPLICA + ", and add the member again"
                : "remove this node from the cluster, and add a new node with a new identity and an empty folder";
    }

    /** Sets the group of the exception, unless the group is null, and returns the exception. */
    public static RaftException named(@Nullable GroupId group, RaftException failure) {
        if (group != null) {
            failure.initGroup(group);
        }
        return failure;
    }

    /** Calls {@link #named(GroupId, Throwable)}, and keeps the type. */
    public static IOException named(@Nullable GroupId group, IOException failure) {
        return (IOException) named(group, (Throwable) failure);
    }

    /** Calls {@link #named(GroupId, Throwable)}, and keeps the type. */
    public static RuntimeException named(@Nullable GroupId group, RuntimeException failure) {
        return (RuntimeException) named(group, (Throwable) failure);
    }

    /**
     * Returns an exception of the same class whose message names the group. That is a copy for the plain exceptions of
     * the JDK. Their subclasses stay unchanged, because they cannot be copied.
     *
     * @param group null for a node that runs on no host
     */
    public static Throwable named(@Nullable GroupId group, Throwable failure) {
        if (group == null) {
            return failure;
        }
        if (failure instanceof RaftException known) {
            return named(group, known);
        }
        String message = failure.getMessage();
        if (message == null
                || Pattern.compile("[Gg]roup " + group + "\\b").matcher(message).find()) {
            return failure;
        }
        Throwable copy = copyOf(failure, GroupScope.inGroup(group, message));
        if (copy == null || copy.getClass() != failure.getClass()) {
            return failure;
        }
        copy.setStackTrace(failure.getStackTrace());
        for (Throwable suppressed : failure.getSuppressed()) {
            copy.addSuppressed(suppressed);
        }
        return copy;
    }

    private static @Nullable Throwable copyOf(Throwable failure, String message) {
        Throwable cause = failure.getCause();
        if (failure instanceof InterruptedIOException) {
            return new InterruptedIOException(message).initCause(cause);
        } else if (failure instanceof IOException) {
            return new IOException(message, cause);
        } else if (failure instanceof UncheckedIOException unchecked) {
            return new UncheckedIOException(message, requireNonNull(unchecked.getCause()));
        } else if (failure instanceof IllegalArgumentException) {
            return new IllegalArgumentException(message, cause);
        } else if (failure instanceof IllegalStateException) {
            return new IllegalStateException(message, cause);
        }
        return failure instanceof UnsupportedOperationException
                ? new UnsupportedOperationException(message, cause)
                : null;
    }

    /** Runs a task in the {@link GroupScope} of a group, and names the group in its exception. */
    public static void run(@Nullable GroupId group, Runnable task) {
        try {
            GroupScope.run(group, task);
        } catch (RuntimeException e) {
            throw named(group, e);
        }
    }
}
