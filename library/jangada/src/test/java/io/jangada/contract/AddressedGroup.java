package io.jangada.contract;

import io.jangada.Jangada;
import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;

/** The running nodes and hosts of a test. */
final class AddressedGroup {
    final Deque<AutoCloseable> running = new ArrayDeque<>();

    static StateMachine<Long> machine() {
        return (index, term, command) -> index;
    }

    static Jangada<Long> withIds(Jangada<Long> builder, int self, List<String> addresses) {
        for (int peer = 1; peer <= addresses.size(); peer++) {
            if (peer != self) {
                builder.peer(peer, addresses.get(peer - 1));
            }
        }
        return builder;
    }

    RaftNode<Long> start(Jangada<Long> builder) throws IOException {
        RaftNode<Long> node = builder.requestTimeout(Duration.ofMinutes(1)).start();
        running.add(node);
        return node;
    }

    static void await(RaftNode<?> node, Predicate<NodeStatus> condition) throws InterruptedException {
        while (!condition.test(node.status())) {
            Thread.sleep(10);
        }
    }

    /** Waits until all nodes are ready, and have stored the data folders of all members. */
    static void awaitReady(List<RaftNode<Long>> nodes) throws InterruptedException {
        for (RaftNode<Long> node : nodes) {
            await(
                    node,
                    status ->
                            status.ready() && status.raft().currentMembership().identity() != 0);
        }
    }

    void stopAll() throws Exception {
        while (!running.isEmpty()) {
            running.removeLast().close();
        }
    }
}
