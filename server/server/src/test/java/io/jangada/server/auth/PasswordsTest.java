package io.jangada.server.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.kv.auth.AuthState;
import io.jangada.kv.auth.User;
import io.jangada.kv.model.Bytes;
import io.jangada.server.net.ClientBudget;
import io.jangada.server.net.ServerError;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that guessing is slow and reveals nothing, while correct logins succeed. The clock stands still. */
class PasswordsTest {
    private static final AuthState STATE = new AuthState(
            new AuthState.Settings(true, 1, Bytes.EMPTY),
            new TreeMap<>(Map.of(
                    "alice", new User("alice", PasswordHash.of("pw"), 1, List.of()),
                    "open", new User("open", PasswordHash.of("\0"), 1, List.of()),
                    "robot", new User("robot", "", 1, List.of()))),
            new TreeMap<>(),
            new TreeMap<>());

    /** The number of different costs among the hashes of {@link #STATE}. */
    private static final int COSTS = 2;

    /** The hashes with which passwords were compared. */
    private final Queue<String> compared = new ConcurrentLinkedQueue<>();

    private final Queue<Runnable> threads = new ArrayDeque<>();
    private final LoginConnection connection = new LoginConnection("a");

    private final Passwords passwords = new Passwords(
            (password, hash) -> {
                compared.add(hash);
                return PasswordHash.matches(password, hash);
            },
            threads::add,
            () -> 0,
            new ClientBudget(1 << 20));

    private CompletableFuture<?> start(String user, String password, LoginConnection from) {
        return passwords.check(user, password, STATE, from);
    }

    private void runThreads() {
        while (!threads.isEmpty()) {
            threads.remove().run();
        }
    }

    private void login(String user, String password, LoginConnection from) {
        CompletableFuture<?> result = start(user, password, from);
        runThreads();
        result.join();
    }

    private void fail(String user) {
        assertThatThrownBy(() -> login(user, "wrong", connection)).hasMessageContaining(ServerError.AUTH_FAILED.text());
    }

    private void assertPaused(String user, String password) {
        assertThatThrownBy(() -> login(user, password, new LoginConnection("a")))
                .hasMessageContaining(ServerError.TOO_MANY_FAILED_LOGINS.text());
    }

    /** The start of a hash contains its algorithm and the number of rounds. */
    private static String cost(String hash) {
        return hash.substring(0, hash.indexOf('$', hash.indexOf('$', 1) + 1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFailedLoginNeedsTheSameWorkForEachName(boolean bcrypt) {
        TreeMap<String, User> users = new TreeMap<>(STATE.users());
        users.put("root", new User("root", PasswordHash.of(bcrypt ? "pw" : "x".repeat(72)), 1, List.of()));
        users.put("costly", new User("costly", "$2y$05$" + ".".repeat(53), 1, List.of()));
        AuthState state = new AuthState(STATE.settings(), users, new TreeMap<>(), new TreeMap<>());

        for (String user : List.of("root", "alice", "open", "costly", "robot", "missing")) {
            compared.clear();
            CompletableFuture<?> login = passwords.check(user, "wrong", state, connection);
            runThreads();
            assertThatThrownBy(login::join).hasMessageContaining(ServerError.AUTH_FAILED.text());
            assertThat(compared)
                    .as(user)
                    .extracting(hash -> cost(hash).replace("$2y", "$2a"))
                    .containsExactlyInAnyOrder("$2a$04", "$2a$05", "pbkdf2-sha256$5000");
        }
    }

    @Test
    void aFailedLoginNeedsTheSameWorkAfterASuccessfulOne() {
        login("alice", "pw", connection);
        login("alice", "pw", connection);
        assertThat(compared).hasSize(1);
        fail("alice");
        assertThat(compared).hasSize(1 + COSTS);
    }

    @Test
    void theHashOfAnEmptyPasswordOpensNoAccount() {
        for (String empty : List.of("", "\0")) {
            assertThatThrownBy(() -> login("open", empty, connection))
                    .hasMessageContaining(ServerError.AUTH_FAILED.text());
        }
    }

    private List<CompletableFuture<?>> startMany(int count, String password) {
        return Stream.<CompletableFuture<?>>generate(() -> start("alice", password, new LoginConnection("a")))
                .limit(count)
                .toList();
    }

    @Test
    void correctLoginsAtOnceShareOneHash() {
        List<CompletableFuture<?>> logins = startMany(500, "pw");
        runThreads();
        logins.forEach(CompletableFuture::join);
        assertThat(compared).hasSize(1);
    }

    @Test
    void guessesAtOnceAreLimitedEvenIfThePasswordIsARecentOne() {
        login("alice", "pw", connection);
        List<CompletableFuture<?>> guesses = startMany(500, "wrong");
        CompletableFuture<?> lucky = start("alice", "pw", new LoginConnection("a"));
        runThreads();
        assertThat(guesses).allMatch(CompletableFuture::isCompletedExceptionally);
        assertThat(lucky).isCompletedExceptionally();
        assertThat(compared).hasSize(1 + 10 * COSTS);
    }

    @Test
    void canceledGuessesCount() {
        login("alice", "pw", new LoginConnection("a"));
        for (int i = 0; i < 10; i++) {
            start("alice", "guess" + i, connection).cancel(false);
        }
        assertPaused("alice", "pw");
        assertThat(compared).hasSize(1);
    }

    @Test
    void inventedNamesDoNotEndThePauseOfAUser() {
        for (int i = 0; i < 10; i++) {
            fail("alice");
        }
        for (int i = 0; i < 20_000; i++) {
            start("name" + i, "guess", connection).cancel(false);
        }
        assertPaused("alice", "pw");
    }

    @Test
    void guessesDoNotLockOutAConnectionThatHasLoggedIn() {
        LoginConnection ordinary = new LoginConnection("a");
        login("alice", "pw", ordinary);
        for (int i = 0; i < 10; i++) {
            fail("alice");
        }
        assertPaused("alice", "pw");
        login("alice", "pw", ordinary);
        login("alice", "pw", ordinary);
        for (String password : List.of("guess", "pw")) {
            assertThatThrownBy(() -> login("alice", password, ordinary))
                    .hasMessageContaining(ServerError.TOO_MANY_FAILED_LOGINS.text());
        }
    }
}
