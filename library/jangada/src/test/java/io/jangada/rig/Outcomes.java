package io.jangada.rig;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** Waits for the outcomes of requests. The timeout of the test ends each wait. */
public final class Outcomes {
    /** A time limit that only prevents a hang. */
    public static final Duration MINUTE = Duration.ofMinutes(1);

    /** A time limit for a request that cannot succeed. */
    public static final Duration MOMENT = Duration.ofMillis(100);

    private Outcomes() {}

    public static <R> R propose(RaftNode<R> node, String word) throws Exception {
        return node.propose(bytes(word), MINUTE).get();
    }

    public static MembershipAt change(RaftNode<?> node, MembershipStep... steps) {
        return node.changeMembership(MembershipChange.of(steps), MINUTE).join();
    }

    /** Returns the cause with which the future fails. */
    public static <T extends Throwable> T failure(Class<T> type, Future<?> future) {
        Throwable cause = assertThrows(ExecutionException.class, future::get).getCause();
        return assertInstanceOf(type, cause);
    }

    public static void until(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            assertFalse(Thread.currentThread().isInterrupted(), "The test was interrupted while it waited");
            LockSupport.parkNanos(5_000_000);
        }
    }

    /** Returns the first status that meets the condition. */
    public static NodeStatus await(RaftNode<?> node, Predicate<NodeStatus> condition) throws Exception {
        CompletableFuture<NodeStatus> met = new CompletableFuture<>();
        node.onStatusChange(status -> {
            if (condition.test(status)) {
                met.complete(status);
            }
        });
        return met.get();
    }

    public static <T> T get(Future<T> future) throws Exception {
        return future.get(1, TimeUnit.MINUTES);
    }

    public static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    public static Throwable failure(CompletableFuture<?> future) {
        return requireNonNull(future.handle((result, failure) -> failure).join(), "the request has succeeded");
    }

    public static void untilFailed(RaftNode<?> node) {
        until(() -> node.status().health() == NodeStatus.Health.FAILED);
    }

    public static NodeId idOf(RaftNode<?> node) {
        return node.status().raft().self();
    }

    public static void setRequestTimeout(RaftNode<?> node, Duration timeout) {
        node.reconfigure(settings -> settings.withRequestTimeout(timeout));
    }

    public static byte[] backUp(RaftNode<?> node) throws Exception {
        try (InputStream snapshot = node.openBackup().get()) {
            return snapshot.readAllBytes();
        }
    }

    public static Path restore(RaftNode<?> leader, byte[] backup) throws IOException {
        return leader.rollBack(new ByteArrayInputStream(backup), MINUTE);
    }

    interface Thrower {
        <T extends Throwable> void raise() throws T;
    }

    /** Throws without a declaration, as Kotlin does. */
    public static void undeclared(Throwable failure) {
        Object thrower = Proxy.newProxyInstance(
                Thrower.class.getClassLoader(), new Class<?>[] {Thrower.class}, (proxy, method, arguments) -> {
                    throw failure;
                });
        ((Thrower) thrower).<RuntimeException>raise();
    }
}
