package io.jangada.server.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.kv.auth.AuthState;
import io.jangada.kv.auth.User;
import io.jangada.kv.model.Bytes;
import io.jangada.server.error.ServerError;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;

/** Tests that a login needs the same work for each user name, so its duration shows nothing. */
class PasswordsTest {
    private static final AuthState STATE = new AuthState(
            new AuthState.Settings(true, 1, Bytes.EMPTY),
            new TreeMap<>(Map.of(
                    "alice", new User("alice", PasswordHash.of("pw"), 1, List.of()),
                    "robot", new User("robot", "", 1, List.of()))),
            new TreeMap<>(),
            new TreeMap<>());

    /** The hashes with which passwords were compared. */
    private final Queue<String> compared = new ConcurrentLinkedQueue<>();

    private final Passwords passwords = new Passwords((password, hash) -> {
        compared.add(hash);
        return PasswordHash.matches(password, hash);
    });

    private void fail(String user) {
        assertThatThrownBy(passwords.check(user, "wrong", STATE, Caller.UNKNOWN)::join)
                .hasMessageContaining(ServerError.AUTH_FAILED.text());
    }

    /** The start of a hash contains its algorithm and the number of rounds. */
    private static String cost(String hash) {
        return hash.substring(0, hash.indexOf('$', hash.indexOf('$') + 1));
    }

    @Test
    void aFailedLoginNeedsTheSameWorkForEachName() {
        for (String user : List.of("alice", "robot", "missing")) {
            fail(user);
        }
        assertThat(compared).hasSize(3).extracting(PasswordsTest::cost).containsOnly("pbkdf2-sha256$5000");
    }

    @Test
    void aFailedLoginNeedsTheSameWorkAfterASuccessfulOne() {
        passwords.check("alice", "pw", STATE, Caller.UNKNOWN).join();
        passwords.check("alice", "pw", STATE, Caller.UNKNOWN).join();
        assertThat(compared).hasSize(1);
        fail("alice");
        assertThat(compared).hasSize(2);
    }
}
