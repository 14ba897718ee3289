package io.jangada.api;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a {@link ProtectedBuilder}, with which ports and clients check the other side.
 *
 * @param secret the file with the secret. If it is null, only loopback addresses work, with the secret of the user
 * @param insecure whether all connections are in plain text
 * @param acceptsPlainText whether connections in plain text are accepted beside the protected ones
 */
public record Protection(@Nullable Path secret, boolean insecure, boolean acceptsPlainText) {
    /** Permits only loopback addresses, and only the programs of this user. */
    public static final Protection DEFAULT = new Protection(null, false, false);

    /** Permits all callers, in plain text. */
    public static final Protection NONE = new Protection(null, true, false);

    /** A builder, node or host whose settings other ports can use. */
    public interface Source {
        /** Returns the settings. */
        Protection protection();
    }

    /** Returns the settings of a node, or the default if it has none. */
    public static Protection of(RaftNode<?> node) {
        return node instanceof Source source ? source.protection() : DEFAULT;
    }

    /** Returns whether these settings have a secret, or are insecure. */
    public boolean isExplicit() {
        return secret != null || insecure;
    }
}
