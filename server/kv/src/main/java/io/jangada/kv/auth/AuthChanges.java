package io.jangada.kv.auth;

import io.jangada.kv.auth.AuthState.Settings;
import io.jangada.kv.model.AuthRequest;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.KvError;
import io.jangada.kv.model.KvException;
import io.jangada.kv.model.Permission;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Computes the state after a change. The rules, their order and the errors are those of etcd. */
public final class AuthChanges {
    /** A user keeps this many records of expired tokens, because an idle watch outlives its token. */
    private static final int KEPT_LOGOUTS = 100;

    private final AuthState before;
    private final SortedMap<String, User> users;
    private final SortedMap<String, Role> roles;
    private SortedMap<Bytes, EndedToken> endedTokens;

    private AuthChanges(AuthState before) {
        this.before = before;
        this.users = new TreeMap<>(before.users());
        this.roles = new TreeMap<>(before.roles());
        this.endedTokens = before.endedTokens();
    }

    /**
     * Returns the state after this request; the same object if the request changes nothing.
     *
     * @throws KvException if the request breaks a rule
     */
    public static AuthState apply(AuthState before, AuthRequest request) {
        AuthChanges changes = new AuthChanges(before);
        if (request instanceof AuthRequest.Enable enable) {
            return changes.enable(enable);
        }
        if (request instanceof AuthRequest.Disable) {
            return before.isEnabled() ? changes.finish(false, Bytes.EMPTY) : before;
        }
        if (request instanceof AuthRequest.SetTokenKey key) {
            boolean needed = before.isEnabled() && before.settings().tokenKey().isEmpty();
            return needed ? changes.withSettings(true, before.revision(), key.tokenKey()) : before;
        }
        if (request instanceof AuthRequest.ExtendTokens tokens) {
            return changes.extend(tokens);
        }
        if (request instanceof AuthRequest.Upgrade) {
            return before.settings().upgraded() ? before : changes.upgrade();
        }
        if (request instanceof AuthRequest.EndToken end) {
            return before.settings().upgraded() ? changes.endToken(end) : before;
        }
        boolean changed = isForRoles(request) ? changes.changeRoles(request) : changes.changeUsers(request);
        return changed ? changes.finish(before.isEnabled(), before.settings().tokenKey()) : before;
    }

    /**
     * Returns the state at the start of an epoch, in which all earlier tokens are invalid. A token can be newer than
     * the restored state, so the revisions of the state and of all passwords rise above the lost ones.
     */
    public static AuthState startEpoch(AuthState before, long start) {
        AuthChanges changes = new AuthChanges(before);
        long revision = Math.max(start, changes.revision());
        changes.users.replaceAll(
                (name, user) -> new User(name, user.passwordHash(), revision, user.roles(), user.number()));
        return changes.withSettings(
                before.isEnabled(), revision, before.settings().tokenKey());
    }

    private AuthState finish(boolean enabled, Bytes tokenKey) {
        return withSettings(enabled, revision(), tokenKey);
    }

    private AuthState withSettings(boolean enabled, long revision, Bytes tokenKey) {
        Settings settings =
                new Settings(enabled, revision, tokenKey, before.settings().upgraded());
        return new AuthState(
                settings, users, roles, tokenKey.isEmpty() ? new TreeMap<>() : before.tokens(), endedTokens);
    }

    /** The users get negative numbers, because a later user gets the revision of its creation. */
    private AuthState upgrade() {
        long number = 0;
        for (User user : before.users().values()) {
            users.put(user.name(), new User(user.name(), user.passwordHash(), user.since(), user.roles(), --number));
        }
        Settings settings = new Settings(
                before.isEnabled(), before.revision(), before.settings().tokenKey(), true);
        return new AuthState(settings, users, roles, before.tokens(), endedTokens);
    }

    private AuthState endToken(AuthRequest.EndToken request) {
        User user = user(request.user());
        boolean many = before.logoutsOf(user).count() >= KEPT_LOGOUTS;
        removeLogouts(user, many ? request.now() : Long.MIN_VALUE);
        endedTokens.put(request.id(), new EndedToken(user.number(), request.expiresAt()));
        return new AuthState(before.settings(), users, roles, before.tokens(), endedTokens);
    }

    /** Continues with a copy of the logouts, without those of this user whose tokens had expired at this time. */
    private void removeLogouts(User user, long now) {
        endedTokens = new TreeMap<>(endedTokens);
        endedTokens.values().removeIf(token -> token.user() == user.number() && token.expiresAt() <= now);
    }

    /** Returns the revision after this change. */
    private long revision() {
        return before.revision() + 1;
    }

    private AuthState enable(AuthRequest.Enable request) {
        if (before.isEnabled()) {
            return before;
        }
        User root = users.get(AuthState.ROOT);
        if (root == null) {
            throw new KvException(KvError.ROOT_USER_MISSING);
        }
        if (!root.isRoot()) {
            throw new KvException(KvError.ROOT_ROLE_MISSING);
        }
        return withSettings(true, before.revision(), request.tokenKey());
    }

    private AuthState extend(AuthRequest.ExtendTokens request) {
        SortedMap<Bytes, Long> tokens = new TreeMap<>(before.tokens());
        tokens.values().removeIf(expiresAt -> expiresAt <= request.now());
        if (before.isEnabled()) {
            request.ids().forEach(id -> tokens.merge(id, request.expiresAt(), Math::max));
        }
        return new AuthState(before.settings(), users, roles, tokens, endedTokens);
    }

    private static boolean isForRoles(AuthRequest request) {
        return request instanceof AuthRequest.AddRole
                || request instanceof AuthRequest.DeleteRole
                || request instanceof AuthRequest.GrantPermission
                || request instanceof AuthRequest.RevokePermission;
    }

    private boolean changeUsers(AuthRequest request) {
        if (request instanceof AuthRequest.AddUser add) {
            check(!add.name().isEmpty(), KvError.USER_EMPTY);
            check(!users.containsKey(add.name()), KvError.USER_EXISTS);
            long number = before.settings().upgraded() ? revision() : 0;
            users.put(add.name(), new User(add.name(), add.passwordHash(), revision(), List.of(), number));
        } else if (request instanceof AuthRequest.DeleteUser delete) {
            check(!isRootInUse(delete.name()), KvError.INVALID_AUTH_MANAGEMENT);
            removeLogouts(user(delete.name()), Long.MAX_VALUE);
            users.remove(delete.name());
        } else if (request instanceof AuthRequest.ChangePassword change) {
            User user = user(change.name());
            String hash = user.passwordHash().isEmpty() ? "" : change.passwordHash();
            users.put(user.name(), new User(user.name(), hash, revision(), user.roles(), user.number()));
        } else if (request instanceof AuthRequest.GrantRole grant) {
            return grantRole(grant);
        } else if (request instanceof AuthRequest.RevokeRole revoke) {
            check(
                    !isRootInUse(revoke.user()) || !revoke.role().equals(AuthState.ROOT),
                    KvError.INVALID_AUTH_MANAGEMENT);
            User user = user(revoke.user());
            check(user.roles().contains(revoke.role()), KvError.ROLE_NOT_GRANTED);
            users.put(user.name(), without(user, revoke.role()));
        }
        return true;
    }

    private boolean grantRole(AuthRequest.GrantRole grant) {
        User user = user(grant.user());
        check(grant.role().equals(AuthState.ROOT) || roles.containsKey(grant.role()), KvError.ROLE_NOT_FOUND);
        if (user.roles().contains(grant.role())) {
            return false;
        }
        List<String> granted = new ArrayList<>(user.roles());
        granted.add(grant.role());
        granted.sort(Comparator.naturalOrder());
        users.put(user.name(), user.withRoles(granted));
        return true;
    }

    private User user(String name) {
        User user = users.get(name);
        if (user == null) {
            throw new KvException(KvError.USER_NOT_FOUND);
        }
        return user;
    }

    private static User without(User user, String role) {
        return user.withRoles(
                user.roles().stream().filter(name -> !name.equals(role)).toList());
    }

    /** Returns whether this is the user or role that must exist while authentication is enabled. */
    private boolean isRootInUse(String name) {
        return before.isEnabled() && name.equals(AuthState.ROOT);
    }

    private boolean changeRoles(AuthRequest request) {
        if (request instanceof AuthRequest.AddRole add) {
            check(!add.name().isEmpty(), KvError.ROLE_EMPTY);
            check(!roles.containsKey(add.name()), KvError.ROLE_EXISTS);
            roles.put(add.name(), new Role(add.name(), List.of()));
        } else if (request instanceof AuthRequest.DeleteRole delete) {
            check(!isRootInUse(delete.name()), KvError.INVALID_AUTH_MANAGEMENT);
            check(roles.remove(delete.name()) != null, KvError.ROLE_NOT_FOUND);
            users.replaceAll(
                    (name, user) -> user.roles().contains(delete.name()) ? without(user, delete.name()) : user);
        } else if (request instanceof AuthRequest.GrantPermission grant) {
            return grantPermission(grant.role(), grant.permission());
        } else if (request instanceof AuthRequest.RevokePermission revoke) {
            Role role = role(revoke.role());
            List<Permission> kept = role.permissions().stream()
                    .filter(permission -> !permission.hasKeysOf(revoke.key(), revoke.rangeEnd()))
                    .toList();
            check(kept.size() < role.permissions().size(), KvError.PERMISSION_NOT_GRANTED);
            roles.put(role.name(), new Role(role.name(), kept));
        }
        return true;
    }

    private boolean grantPermission(String roleName, Permission granted) {
        check(isValid(granted), KvError.INVALID_AUTH_MANAGEMENT);
        Role role = role(roleName);
        if (role.permissions().contains(granted)) {
            return false;
        }
        List<Permission> permissions = new ArrayList<>(role.permissions());
        permissions.removeIf(permission -> permission.hasKeysOf(granted.key(), granted.rangeEnd()));
        permissions.add(granted);
        permissions.sort(Comparator.comparing(Permission::key).thenComparing(Permission::rangeEnd));
        roles.put(roleName, new Role(roleName, permissions));
        return true;
    }

    /** Returns whether the permission has a key, and its range contains keys. */
    private static boolean isValid(Permission permission) {
        Bytes end = permission.rangeEnd();
        boolean endless = end.length() == 1 && end.at(0) == 0;
        return !permission.key().isEmpty()
                && (end.isEmpty() || endless || permission.key().compareTo(end) < 0);
    }

    private Role role(String name) {
        Role role = roles.get(name);
        if (role == null) {
            throw new KvException(KvError.ROLE_NOT_FOUND);
        }
        return role;
    }

    private static void check(boolean holds, KvError otherwise) {
        KvException.throwIf(holds ? null : otherwise);
    }
}
