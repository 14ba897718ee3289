package io.jangada.kv.model;

import java.util.List;

/** Changes users, roles or the state of authentication. The rules and errors are those of etcd. */
public sealed interface AuthRequest extends KvRequest {

    /** Enables authentication. The members sign tokens with {@code tokenKey}, which must be random. */
    record Enable(Bytes tokenKey) implements AuthRequest {
        /** Does not contain the key. */
        @Override
        public String toString() {
            return "Enable";
        }
    }

    /** Disables authentication. All tokens become invalid. */
    record Disable() implements AuthRequest {}

    /** Sets the key for tokens if there is none, as after restoring a backup. */
    record SetTokenKey(Bytes tokenKey) implements AuthRequest {
        /** Does not contain the key. */
        @Override
        public String toString() {
            return "SetTokenKey";
        }
    }

    /**
     * Extends the validity of tokens that are in use.
     *
     * @param ids the IDs of the tokens
     * @param expiresAt the new end of their validity, in seconds since 1970
     * @param now the time at which the request was created; tokens that had expired then are removed
     */
    record ExtendTokens(List<Bytes> ids, long expiresAt, long now) implements AuthRequest {
        /** Copies the list. */
        public ExtendTokens {
            ids = List.copyOf(ids);
        }
    }

    /** Starts to record the owners of leases, and logouts. Release 0.7.0 cannot read this request or its effects. */
    record Upgrade() implements AuthRequest {}

    /**
     * Ends a token. Has no effect before an {@link Upgrade}.
     *
     * @param expiresAt a time at which the token has certainly expired, in seconds since 1970
     * @param now the time at which the request was created
     */
    record EndToken(String user, Bytes id, long expiresAt, long now) implements AuthRequest {}

    /** Adds a user. Without a password, {@code passwordHash} is empty. */
    record AddUser(String name, String passwordHash) implements AuthRequest {
        /** Does not contain the hash. */
        @Override
        public String toString() {
            return "AddUser[name=" + name + "]";
        }
    }

    record DeleteUser(String name) implements AuthRequest {}

    /** Changes the password of a user. Users without a password keep none. */
    record ChangePassword(String name, String passwordHash) implements AuthRequest {
        /** Does not contain the hash. */
        @Override
        public String toString() {
            return "ChangePassword[name=" + name + "]";
        }
    }

    record GrantRole(String user, String role) implements AuthRequest {}

    record RevokeRole(String user, String role) implements AuthRequest {}

    record AddRole(String name) implements AuthRequest {}

    record DeleteRole(String name) implements AuthRequest {}

    /** Gives a role a permission. It replaces one for the same keys. */
    record GrantPermission(String role, Permission permission) implements AuthRequest {}

    record RevokePermission(String role, Bytes key, Bytes rangeEnd) implements AuthRequest {}
}
