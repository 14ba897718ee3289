package io.jangada.api.spi;

import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A node that also accepts commands without copying them, each with its own timeout. For code that creates the array
 * itself, such as {@code io.jangada.session.Session}.
 *
 * @param <R> the result of a command
 */
public interface CommandIntake<R extends @Nullable Object> extends RaftNode<R> {

    /**
     * Replicates a command, as {@link RaftNode#propose(byte[])} does.
     *
     * @param command the command, which is not copied: do not modify the array after this call
     * @param timeout the time until the future fails; the node's request timeout if that is shorter
     */
    CompletableFuture<R> proposeOwned(byte[] command, Duration timeout);

    /** Returns the group of this node if it runs on a host, so that exceptions can name it. The default is empty. */
    default Optional<GroupId> group() {
        return Optional.empty();
    }
}
