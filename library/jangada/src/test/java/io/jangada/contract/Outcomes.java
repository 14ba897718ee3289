package io.jangada.contract;

import static io.jangada.contract.WordList.bytes;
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
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;

/** Waits for the outcomes of requests. The timeout of the test ends each wait. */
final class Outcomes {
    /** A time limit that only prevents a hang. */
    static final Duration MINUTE = Duration.ofMinutes(1);

    /** A time limit for a request that cannot succeed. */
    static final Duration MOMENT = Duration.ofMillis(100);

    private Outcomes() {}

    static <R> R propose(RaftNode<R> node, String word) throws Exception {
        return node.propose(bytes(word), MINUTE).get();
    }

    static MembershipAt change(RaftNode<?> node, MembershipStep... steps) throws Exception {
        return node.changeMembership(MembershipChange.of(steps), MINUTE).get();
    }

    /** Returns the cause with which the future fails. */
    static <T extends Throwable> T failure(Class<T> type, Future<?> future) {
        Throwable cause = assertThrows(ExecutionException.class, future::get).getCause();
        return assertInstanceOf(type, cause);
    }

    static void until(BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            Thread.sleep(5);
        }
    }

    static void untilFailed(RaftNode<?> node) throws InterruptedException {
        until(() -> node.status().health() == NodeStatus.Health.FAILED);
    }

    static NodeId idOf(RaftNode<?> node) {
        return node.status().raft().self();
    }

    static void setRequestTimeout(RaftNode<?> node, Duration timeout) {
        node.reconfigure(settings -> settings.withRequestTimeout(timeout));
    }

    static byte[] backUp(RaftNode<?> node) throws Exception {
        try (InputStream snapshot = node.exportSnapshot(node.takeSnapshot().get())) {
            return snapshot.readAllBytes();
        }
    }

    static void restore(RaftNode<?> leader, byte[] backup) throws IOException {
        leader.restoreSnapshot(new ByteArrayInputStream(backup), MINUTE);
    }
}
