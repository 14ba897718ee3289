package io.jangada.remote;

import io.jangada.api.GroupId;
import io.jangada.api.internal.GroupScope;
import org.jspecify.annotations.Nullable;

/**
 * Thrown if a command or query was executed, but the client cannot get its result: the result is too large, or a codec
 * or the query has thrown an exception. A command has taken effect once; do not repeat it.
 */
public final class NoResultException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** @param group null if the client is not for hosts */
    NoResultException(@Nullable GroupId group, String reason, @Nullable Throwable cause) {
        super(GroupScope.inGroup(group, "The request was executed, but has no result. " + reason), cause);
    }
}
