package io.jangada.server.auth;

import io.jangada.kv.auth.AuthState;
import io.jangada.kv.auth.User;
import io.jangada.server.net.ClientBudget;
import io.jangada.server.net.Limit;
import io.jangada.server.net.ServerError;
import io.jangada.server.net.ServerException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Hashes and checks passwords on threads of its own, because that takes long. Attempts to guess passwords are limited,
 * and delay neither other requests nor the logins of other clients for long. Thread-safe.
 */
public final class Passwords {
    private static final int THREADS = 2;
    private static final int MAX_CHARACTERS = 4_096;

    /** The highest cost of a hash from a client. Each step doubles the time of a login; this one takes a second. */
    private static final int MAX_COST = 14;

    /** The Base64 of a bcrypt hash has exactly this length. */
    private static final String ENCODED_HASH = "[+/A-Za-z0-9]{80}";

    private final PasswordQueue queue;
    /** The number of unfinished checks of each user at each address. */
    private final Map<TextDigest, Integer> unfinished = new ConcurrentHashMap<>();

    private final LoginLimit ofUsers;
    /** Separate records, so that logins with invented names cannot displace those of users. */
    private final LoginLimit ofOtherNames;

    private final RecentPasswords recent;
    private final BiPredicate<String, String> matcher;

    public Passwords(Executor threads, LongSupplier nanoClock, ClientBudget budget) {
        this(PasswordHash::matches, threads, nanoClock, budget);
    }

    /** @param matcher returns whether a password has a hash */
    Passwords(BiPredicate<String, String> matcher, Executor threads, LongSupplier nanoClock, ClientBudget budget) {
        this.ofUsers = new LoginLimit(nanoClock, budget);
        this.ofOtherNames = new LoginLimit(nanoClock, budget);
        this.recent = new RecentPasswords(budget);
        this.matcher = matcher;
        this.queue = new PasswordQueue(threads, THREADS, Limit.LOGINS.value());
    }

    /** Rejects a user name or password that would hold much memory while its login waits. */
    public static void requireShort(String text) {
        if (text.length() > MAX_CHARACTERS) {
            throw new ServerException(ServerError.CREDENTIALS_TOO_LONG);
        }
    }

    /** Returns the hash of a new password. An empty password gets a hash that no password has. */
    public CompletableFuture<String> hash(String password, LoginConnection connection) {
        requireShort(password);
        return isEmpty(password)
                ? CompletableFuture.completedFuture(PasswordHash.OF_NO_PASSWORD_IN_BCRYPT)
                : queue.submit(connection, () -> PasswordHash.of(password));
    }

    /**
     * Returns the bcrypt hash that a client has sent in the field {@code hashedPassword}.
     *
     * @throws ServerException if the field is invalid
     */
    public static String decodeHash(String field) {
        String hash = field.matches(ENCODED_HASH)
                ? new String(Base64.getDecoder().decode(field), StandardCharsets.UTF_8)
                : "";
        if (!PasswordHash.isBcrypt(hash) || Integer.parseInt(hash.substring(4, 6)) > MAX_COST) {
            throw new ServerException(ServerError.HASHED_PASSWORD);
        }
        return hash;
    }

    /** PBKDF2 ignores zero bytes at the end of a password. */
    private static boolean isEmpty(String password) {
        return password.chars().allMatch(character -> character == 0);
    }

    /**
     * Checks the password of a user. The future fails if it is wrong or empty, if there is no such user, or if the user
     * has no password. These cases have the same error and take the same time. Cancel the future to stop waiting.
     */
    CompletableFuture<?> check(String name, String password, AuthState state, LoginConnection connection) {
        User user = state.users().get(name);
        String hash = user == null || user.passwordHash().isEmpty()
                ? PasswordHash.OF_NO_PASSWORD_IN_BCRYPT
                : user.passwordHash();
        LoginLimit limit = user == null ? ofOtherNames : ofUsers;
        return new Check(limit, connection.sourceOf(name), password, hash, state, connection).start();
    }

    /** One login. */
    private final class Check {
        private final LoginLimit limit;
        private final TextDigest source;
        private final String password;
        private final String hash;
        private final AuthState state;
        private final LoginConnection connection;
        /** True while the client can know that its password is no recent one, but the limit has not counted that. */
        private final AtomicBoolean uncounted = new AtomicBoolean();

        Check(
                LoginLimit limit,
                TextDigest source,
                String password,
                String hash,
                AuthState state,
                LoginConnection connection) {
            this.limit = limit;
            this.source = source;
            this.password = password;
            this.hash = hash;
            this.state = state;
            this.connection = connection;
        }

        CompletableFuture<?> start() {
            boolean permitted = limit.permits(source);
            // The fast comparison reveals its result at once, so it is not available for many guesses at a time.
            if (connection.takeSuccessOf(source) || (permitted && !unfinished.containsKey(source))) {
                if (isRecent()) {
                    return CompletableFuture.completedFuture(true);
                }
                uncounted.set(true);
            }
            if (!permitted) {
                return CompletableFuture.failedFuture(rejection(ServerError.TOO_MANY_FAILED_LOGINS));
            }
            unfinished.merge(source, 1, Integer::sum);
            CompletableFuture<Boolean> result = queue.submit(connection, this::compare);
            result.whenComplete((matches, failure) -> {
                if (uncounted.getAndSet(false)) {
                    limit.record(source, false);
                }
                unfinished.computeIfPresent(source, (key, count) -> count == 1 ? null : count - 1);
            });
            return result;
        }

        private boolean isRecent() {
            boolean known = recent.contains(hash, password);
            if (known) {
                connection.record(source, true);
            }
            return known;
        }

        /** Other logins of the same source may have failed or succeeded while this one was waiting. */
        private boolean compare() {
            uncounted.set(false);
            if (!limit.permits(source)) {
                throw rejection(ServerError.TOO_MANY_FAILED_LOGINS);
            }
            if (isRecent()) {
                return true;
            }
            // Older versions have stored the hash of the empty password if a request contained only hashedPassword.
            boolean matches = matcher.test(password, hash) && !isEmpty(password);
            limit.record(source, matches);
            if (!matches) {
                compareWithOtherCosts();
                throw rejection(ServerError.AUTH_FAILED);
            }
            recent.add(hash, password);
            connection.record(source, true);
            return true;
        }

        /** A failed login computes one hash of each cost in use, so its duration does not depend on the name. */
        private void compareWithOtherCosts() {
            Stream.concat(
                            Stream.of(hash, PasswordHash.OF_NO_PASSWORD_IN_BCRYPT),
                            state.users().values().stream().map(User::passwordHash))
                    .filter(PasswordHash::isValid)
                    .map(PasswordHash::decoyOf)
                    .distinct()
                    .skip(1)
                    .forEach(decoy -> {
                        boolean _ = matcher.test(password, decoy);
                    });
        }

        private ServerException rejection(ServerError error) {
            connection.record(source, false);
            return new ServerException(error);
        }
    }
}
