package io.jangada.kv.auth;

import io.jangada.kv.model.AuthRequest;
import io.jangada.kv.model.AuthorizedRequest;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.Permission;
import java.lang.ref.SoftReference;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The users, roles and permissions of a cluster at one position in the log. Immutable and thread-safe. */
public final class AuthState {
    /** The name of the first user, and of the role that permits everything. */
    public static final String ROOT = "root";

    /** The state of a store without users. */
    public static final AuthState EMPTY =
            new AuthState(new Settings(false, 1, Bytes.EMPTY), new TreeMap<>(), new TreeMap<>(), new TreeMap<>());

    /**
     * The settings of authentication.
     *
     * @param revision increases with each change of users, roles and permissions
     * @param tokenKey the key with which the members sign tokens; empty if there is none
     * @param upgraded whether the state records the owners of leases, and logouts. Release 0.7.0 cannot read them
     */
    public record Settings(boolean enabled, long revision, Bytes tokenKey, boolean upgraded) {
        /** Creates settings that release 0.7.0 can read. */
        public Settings(boolean enabled, long revision, Bytes tokenKey) {
            this(enabled, revision, tokenKey, false);
        }

        /** Does not contain the key. */
        @Override
        public String toString() {
            return "Settings[enabled=" + enabled + ", revision=" + revision + "]";
        }
    }

    /** The objects of a user, a role, a granted role or a permission. */
    private static final long ENTRY_BYTES = 128;

    /** The weight of names and keys. A change encodes its whole role or user, and cached permissions copy keys. */
    private static final long COPIES = 8;

    private final Settings settings;
    private final SortedMap<String, User> users;
    private final SortedMap<String, Role> roles;
    private final SortedMap<Bytes, Long> tokens;
    private final SortedMap<Bytes, EndedToken> endedTokens;
    private final long heapBytes;
    /** The permissions of users that have sent requests. Soft, because each user has a copy of each of its roles. */
    private final Map<String, SoftReference<Access>> accesses = new ConcurrentHashMap<>();

    /** Creates a state without logouts. Do not modify the maps after this call. */
    public AuthState(
            Settings settings,
            SortedMap<String, User> users,
            SortedMap<String, Role> roles,
            SortedMap<Bytes, Long> tokens) {
        this(settings, users, roles, tokens, new TreeMap<>());
    }

    /** Creates a state. Do not modify the maps after this call. */
    public AuthState(
            Settings settings,
            SortedMap<String, User> users,
            SortedMap<String, Role> roles,
            SortedMap<Bytes, Long> tokens,
            SortedMap<Bytes, EndedToken> endedTokens) {
        this.settings = settings;
        this.users = Collections.unmodifiableSortedMap(users);
        this.roles = Collections.unmodifiableSortedMap(roles);
        this.tokens = Collections.unmodifiableSortedMap(tokens);
        this.endedTokens = Collections.unmodifiableSortedMap(endedTokens);
        this.heapBytes = users.values().stream().mapToLong(AuthState::bytesOf).sum()
                + roles.values().stream().mapToLong(AuthState::bytesOf).sum();
    }

    private static long bytesOf(User user) {
        return bytesOf(user.name())
                + bytesOf(user.passwordHash())
                + user.roles().stream().mapToLong(AuthState::bytesOf).sum();
    }

    private static long bytesOf(Role role) {
        return bytesOf(role.name())
                + role.permissions().stream().mapToLong(AuthState::bytesOf).sum();
    }

    private static long bytesOf(String text) {
        return ENTRY_BYTES + COPIES * text.length();
    }

    private static long bytesOf(Permission permission) {
        return ENTRY_BYTES
                + COPIES * (permission.key().length() + permission.rangeEnd().length());
    }

    /** Returns an estimate of the heap that users, roles and permissions need, including their temporary copies. */
    public long heapBytes() {
        return heapBytes;
    }

    /** Returns by how much a request can raise {@link #heapBytes}; 0 unless it adds a user, role or permission. */
    public static long growthOf(AuthRequest request) {
        if (request instanceof AuthRequest.AddUser add) {
            return bytesOf(add.name()) + bytesOf(add.passwordHash());
        }
        if (request instanceof AuthRequest.AddRole add) {
            return bytesOf(add.name());
        }
        if (request instanceof AuthRequest.GrantRole grant) {
            return bytesOf(grant.role());
        }
        return request instanceof AuthRequest.GrantPermission grant ? bytesOf(grant.permission()) : 0;
    }

    public Settings settings() {
        return settings;
    }

    /** Returns whether requests need a user. */
    public boolean isEnabled() {
        return settings.enabled();
    }

    public long revision() {
        return settings.revision();
    }

    /** Returns the users by name. */
    public SortedMap<String, User> users() {
        return users;
    }

    /** Returns the roles by name. */
    public SortedMap<String, Role> roles() {
        return roles;
    }

    /** Returns the tokens whose validity was extended, with its end in seconds since 1970. */
    public SortedMap<Bytes, Long> tokens() {
        return tokens;
    }

    /** Returns the tokens that a logout has ended, by their IDs. */
    public SortedMap<Bytes, EndedToken> endedTokens() {
        return endedTokens;
    }

    /** Returns the recorded logouts of a user. */
    public Stream<EndedToken> logoutsOf(User user) {
        return endedTokens.values().stream().filter(token -> token.user() == user.number());
    }

    /**
     * Returns the command for a request of the server itself. Without authentication, it is the request, which older
     * members understand too.
     */
    public KvRequest ofServer(KvRequest request) {
        return isEnabled() ? AuthorizedRequest.ofServer(request) : request;
    }

    /** Returns the permissions of a user, or null if there is no such user. */
    public @Nullable Access accessOf(String userName) {
        User user = users.get(userName);
        SoftReference<Access> cached = accesses.get(userName);
        Access access = cached == null ? null : cached.get();
        if (user != null && access == null) {
            access = Access.of(user, roles);
            accesses.put(user.name(), new SoftReference<>(access));
        }
        return access;
    }
}
