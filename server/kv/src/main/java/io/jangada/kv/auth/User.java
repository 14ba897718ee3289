package io.jangada.kv.auth;

import java.util.List;

/**
 * A user.
 *
 * @param passwordHash the hash with the name of its algorithm; empty for a user without a password, who can only
 *     identify with a certificate
 * @param since the revision at which the user got this password, or at which a later epoch started
 * @param roles the names of the roles in order
 * @param number identifies the user as the owner of leases. A user who is deleted and added again gets another one. It
 *     is 0 until the state is {@linkplain AuthState.Settings#upgraded upgraded}
 */
public record User(String name, String passwordHash, long since, List<String> roles, long number) {
    public User {
        roles = List.copyOf(roles);
    }

    /** Creates a user without a number. */
    public User(String name, String passwordHash, long since, List<String> roles) {
        this(name, passwordHash, since, roles, 0);
    }

    User withRoles(List<String> newRoles) {
        return new User(name, passwordHash, since, newRoles, number);
    }

    /** Returns whether the user has the role that permits everything. */
    public boolean isRoot() {
        return roles.contains(AuthState.ROOT);
    }

    /** Does not contain the hash. */
    @Override
    public String toString() {
        return "User[name=" + name + ", roles=" + roles + "]";
    }
}
