package io.jangada.kv.auth;

import io.jangada.kv.model.AuthorizedRequest;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.KvRequest;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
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
     */
    public record Settings(boolean enabled, long revision, Bytes tokenKey) {
        /** Does not contain the key. */
        @Override
        public String toString() {
            return "Settings[enabled=" + enabled + ", revision=" + revision + "]";
        }
    }

    private final Settings settings;
    private final SortedMap<String, User> users;
    private final SortedMap<String, Role> roles;
    private final SortedMap<Bytes, Long> tokens;
    /** The permissions of users that have sent requests. */
    private final Map<String, Access> accesses = new ConcurrentHashMap<>();

    /** Creates a state. Do not modify the maps after this call. */
    public AuthState(
            Settings settings,
            SortedMap<String, User> users,
            SortedMap<String, Role> roles,
            SortedMap<Bytes, Long> tokens) {
        this.settings = settings;
        this.users = Collections.unmodifiableSortedMap(users);
        this.roles = Collections.unmodifiableSortedMap(roles);
        this.tokens = Collections.unmodifiableSortedMap(tokens);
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
        return user == null ? null : accesses.computeIfAbsent(userName, unused -> Access.of(user, roles));
    }
}
