package io.jangada.core.harness;

import io.jangada.core.RaftStatus;
import io.jangada.core.model.Entry;
import io.jangada.core.model.NodeId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Checks the properties of Figure 3 of the Raft paper. */
final class SafetyProperties {
    private final Map<Long, NodeId> leaderOfTerm = new HashMap<>();
    /** Every entry that any node has ever committed; only grows. */
    private final List<Entry> committed = new ArrayList<>();
    /** Applies the committed entries. */
    private final TestStateMachine reference;

    private final List<byte[]> states = new ArrayList<>();
    private long newestTerm;

    SafetyProperties(TestStateMachine reference) {
        this.reference = reference;
        states.add(reference.content());
    }

    List<Entry> committed() {
        return committed;
    }

    /** Checks a node after a step. */
    void check(CoreNode node) {
        RaftStatus status = node.status();
        checkCommitted(node, status.commitIndex());
        if (status.leads()) {
            electionSafety(status);
            leaderCompleteness(node, status);
        }
        checkStateMachine(node);
    }

    private void checkCommitted(CoreNode node, long commitIndex) {
        for (int known = committed.size(); known < commitIndex; known++) {
            Entry entry = node.log().at(known + 1);
            committed.add(entry);
            reference.apply(entry);
            states.add(reference.content());
        }
        for (long index = commitIndex; index > 0 && index >= node.log().baseIndex(); index--) {
            Entry entry = committed.get((int) index - 1);
            if (!agrees(node, entry)) {
                throw new AssertionError("node " + node.id() + " has committed another entry than " + entry);
            }
        }
    }

    /** Returns whether a node has this entry, or has compacted it. */
    private static boolean agrees(CoreNode node, Entry entry) {
        LogImage log = node.log();
        long index = entry.index();
        if (log.has(index)) {
            return log.at(index).equals(entry);
        }
        return index < log.baseIndex() || (index == log.baseIndex() && log.termAt(index) == entry.term());
    }

    private void electionSafety(RaftStatus status) {
        NodeId other = leaderOfTerm.putIfAbsent(status.term(), status.self());
        if (other != null && !other.equals(status.self())) {
            throw new AssertionError("two leaders in term " + status.term() + ": " + other + " and " + status.self());
        }
        newestTerm = Math.max(newestTerm, status.term());
    }

    /** Holds for the newest leader only: an older one that does not know it yet commits nothing. */
    private void leaderCompleteness(CoreNode leader, RaftStatus status) {
        if (status.term() == newestTerm && !committed.isEmpty()) {
            Entry last = committed.get(committed.size() - 1);
            if (!agrees(leader, last)) {
                throw new AssertionError("leader " + leader.id() + " lacks the committed entry " + last);
            }
        }
    }

    private void checkStateMachine(CoreNode node) {
        if (!node.isWitness() && !Arrays.equals(node.state(), states.get((int) node.appliedIndex()))) {
            throw new AssertionError("the state of node " + node.id() + " at " + node.appliedIndex()
                    + " does not follow from the committed entries");
        }
    }

    /** Compares all logs and states with each other. */
    void checkAll(Collection<CoreNode> nodes) {
        for (CoreNode node : nodes) {
            checkCommitted(node, node.status().commitIndex());
            checkStateMachine(node);
            nodes.forEach(other -> logMatching(node, other));
        }
    }

    private static void logMatching(CoreNode a, CoreNode b) {
        long from = Math.max(a.log().baseIndex(), b.log().baseIndex());
        long agree = Math.min(a.log().lastIndex(), b.log().lastIndex());
        while (agree > from && a.log().termAt(agree) != b.log().termAt(agree)) {
            agree--;
        }
        for (long index = from + 1; index <= agree; index++) {
            if (!agrees(a, b.log().at(index))) {
                throw new AssertionError(
                        "the logs of " + a.id() + " and " + b.id() + " agree at " + agree + " and differ at " + index);
            }
        }
    }
}
