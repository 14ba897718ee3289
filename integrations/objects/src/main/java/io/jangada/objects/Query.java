package io.jangada.objects;

import org.jspecify.annotations.Nullable;

/**
 * A read of a {@link Replicated} object. On a member, it can be a lambda. A {@link ReplicatedClient} needs a record
 * that the members have {@linkplain Replicated.Builder#queries registered}.
 *
 * @param <S> the state
 * @param <R> the result
 */
@FunctionalInterface
public interface Query<S, R extends @Nullable Object> {
    /**
     * Returns the result, of which the caller gets a copy. An exception fails only this call, with a
     * {@link CommandFailedException}.
     *
     * <p>The state is a private copy. The query sees its own changes, which are dropped afterwards. The rows that it
     * reads count towards a limit, so read a large table with {@link Table#pages}.
     */
    R readFrom(S state) throws Exception;
}
