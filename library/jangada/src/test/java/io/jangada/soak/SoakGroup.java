package io.jangada.soak;

import io.jangada.Jangada;
import io.jangada.api.NodeEvent;
import io.jangada.api.Observation;
import io.jangada.api.RaftNode;
import io.jangada.api.error.RaftException;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.node.SnapshotPolicy;
import io.jangada.rig.RealRig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Three nodes with folders and ports, in the slots 0 to 2, and the procedures of their operator. */
final class SoakGroup implements AutoCloseable {
    static final int SIZE = 3;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** It does not own the nodes, because the stopped ones would look like a leak. */
    private final RealRig rig = RealRig.overTcp();

    private final Path folder;
    private final int capacity;
    private final List<Member> members = new CopyOnWriteArrayList<>();
    private final Map<String, Integer> events = new ConcurrentSkipListMap<>();
    private int lastId;

    record Member(NodeId id, SoakLedger ledger, RaftNode<Integer> node) {}

    SoakGroup(Path folder, int capacity) throws IOException {
        this.folder = folder;
        this.capacity = capacity;
        Membership initial = Membership.ofVoters(
                Map.of(NodeId.of(1), rig.info(1), NodeId.of(2), rig.info(2), NodeId.of(3), rig.info(3)));
        while (lastId < SIZE) {
            members.add(start(NodeId.of(++lastId), initial));
        }
    }

    private Member start(NodeId id, Membership initial) throws IOException {
        SoakLedger ledger = new SoakLedger(capacity);
        RaftNode<Integer> node = rig.connect(Jangada.builder(ledger))
                .requestTimeout(Duration.ofSeconds(5))
                .self(id, rig.address(id.value()))
                .membership(initial)
                .directory(folderOf(id))
                .snapshots(new SnapshotPolicy(1_000, Long.MAX_VALUE))
                .snapshotLimits(new SnapshotLimits(100, 4 << 10, 100 << 20))
                .start();
        Observation _ = node.observe(
                NodeEvent.class, event -> events.merge(event.getClass().getSimpleName(), 1, Integer::sum));
        return new Member(id, ledger, node);
    }

    private Path folderOf(NodeId id) {
        return folder.resolve("node-" + id);
    }

    Member member(int slot) {
        return members.get(slot);
    }

    /** Returns the number of events of all nodes, by the name of their class. */
    Map<String, Integer> events() {
        return events;
    }

    void stop(int slot) {
        RaftNode<Integer> node = member(slot).node();
        Throwable failure = node.status().failure();
        node.close();
        if (failure != null) {
            throw new AssertionError("Node " + member(slot).id() + " has failed", failure);
        }
    }

    void restart(int slot) throws IOException {
        members.set(slot, start(member(slot).id(), Membership.NONE));
    }

    /** Replaces a member by a node with a new identity, address and folder. */
    void replace(int slot) throws IOException {
        NodeId previous = member(slot).id();
        Member next = start(NodeId.of(++lastId), Membership.NONE);
        CompletableFuture<NodeEvent> removed = new CompletableFuture<>();
        Observation _ = member(slot).node().observe(NodeEvent.Removed.class, removed::complete);
        RaftNode<Integer> node = member(0).node();
        MembershipChange change =
                MembershipChange.of(new MembershipStep.Replace(next.id(), rig.info(lastId), previous));
        // An interrupted change can leave the new member as a learner.
        MembershipChange rest =
                MembershipChange.of(new MembershipStep.Promote(next.id()), new MembershipStep.Remove(previous));
        complete(() -> node.readBarrier().thenCompose(index -> {
            var current = node.status().raft().membership();
            return current.index() <= index && !current.membership().isMember(previous)
                    ? CompletableFuture.completedFuture(current)
                    : node.changeMembership(current.membership().isLearner(next.id()) ? rest : change, TIMEOUT);
        }));
        complete(() -> removed);
        stop(slot);
        members.set(slot, next);
        RealRig.delete(folderOf(previous));
    }

    void transferLeadership(int slot) {
        complete(() -> members.stream()
                .map(Member::node)
                .filter(node -> node.status().raft().leads())
                .findAny()
                .orElse(member(0).node())
                .transferLeadership(member(slot).id(), TIMEOUT));
    }

    /** Returns the result of a request. Repeats it for two minutes, because an election can interrupt any request. */
    static <T> T complete(Supplier<CompletableFuture<T>> request) {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
        while (true) {
            try {
                return request.get().copy().orTimeout(2, TimeUnit.MINUTES).join();
            } catch (CompletionException e) {
                if (!(e.getCause() instanceof RaftException) || System.nanoTime() - deadline > 0) {
                    throw e;
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
            }
        }
    }

    @Override
    public void close() {
        members.forEach(member -> member.node().close());
    }
}
