package io.jangada.server.auth;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests that a flood of logins neither displaces nor starves another client. */
class PasswordQueueTest {
    private static final int MAX_WAITING = 100;

    private final List<Runnable> threads = new ArrayList<>();
    private final PasswordQueue queue = new PasswordQueue(threads::add, 2, MAX_WAITING);
    private final List<String> order = new ArrayList<>();

    private CompletableFuture<Boolean> submit(String name, LoginConnection connection) {
        return queue.submit(connection, () -> order.add(name));
    }

    private void flood(LoginConnection connection, int count) {
        for (int i = 0; i < count; i++) {
            submit("flood", connection);
        }
    }

    /** Returns the number of jobs that run before one of an ordinary client with this address. */
    private int jobsBeforeClientAt(String address) {
        CompletableFuture<Boolean> result = submit("ordinary", new LoginConnection(address));
        assertThat(threads).hasSize(2);
        threads.forEach(Runnable::run);
        assertThat(result).isCompletedWithValue(true);
        assertThat(order).hasSize(MAX_WAITING);
        return order.indexOf("ordinary");
    }

    @Test
    void addressesTakeTurns() {
        for (int i = 0; i < 500; i++) {
            flood(new LoginConnection("a"), 1);
        }
        assertThat(jobsBeforeClientAt("b")).isEqualTo(1);
    }

    @Test
    void connectionsWithManyJobsDoNotDelayOthers() {
        for (int i = 0; i < 20; i++) {
            flood(new LoginConnection("a"), 25);
        }
        assertThat(jobsBeforeClientAt("a")).isZero();
    }

    @Test
    void aConnectionWithAFailedLoginIsNotStarved() {
        LoginConnection failed = new LoginConnection("a");
        failed.record(failed.sourceOf("typo"), false);
        submit("ordinary", failed);
        for (int i = 1; i < MAX_WAITING; i++) {
            flood(new LoginConnection("a"), 1);
        }
        threads.forEach(Runnable::run);
        assertThat(order.indexOf("ordinary")).isEqualTo(1);
    }

    @Test
    void connectionsWithFailedLoginsDoNotDelayOthers() {
        for (int i = 0; i < 500; i++) {
            LoginConnection failed = new LoginConnection("a");
            failed.record(failed.sourceOf("none"), false);
            flood(failed, 1);
        }
        assertThat(jobsBeforeClientAt("a")).isZero();
    }

    @Test
    void aCanceledJobFreesItsPlace() {
        LoginConnection connection = new LoginConnection("a");
        for (int i = 0; i < 500; i++) {
            submit("canceled", connection).cancel(false);
        }
        flood(connection, MAX_WAITING);
        threads.forEach(Runnable::run);
        assertThat(order).hasSize(MAX_WAITING).containsOnly("flood");
    }
}
