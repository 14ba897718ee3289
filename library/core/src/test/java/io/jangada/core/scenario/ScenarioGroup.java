package io.jangada.core.scenario;

import io.jangada.core.config.RaftConfig;
import io.jangada.core.event.Event;
import io.jangada.core.harness.CoreGroup;
import io.jangada.core.harness.CoreNode;
import io.jangada.core.harness.GroupListener;
import io.jangada.core.harness.LogImage;
import io.jangada.core.message.Message;
import io.jangada.core.model.Entry;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.core.step.WriteBatch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The group of a scenario, with named network failures, delayed messages and a transcript. */
final class ScenarioGroup {
    private final Transcript transcript = new Transcript();
    private final EventLines events = new EventLines(transcript);
    private final CoreGroup group;
    private final Map<Long, Integer> wiped = new HashMap<>();
    private final List<Message> delayed = new ArrayList<>();
    private final Map<String, Predicate<Message>> cuts = new TreeMap<>();
    private GroupOptions options = new GroupOptions(new Words("1"));

    /** @param observer replaces the transcript of events and the checks of Figure 3; null to keep them */
    ScenarioGroup(@Nullable GroupListener observer) {
        group = new CoreGroup(observer == null ? events : observer, CommandList::new, Integer.MAX_VALUE);
        if (observer != null) {
            group.omitChecks();
        }
        group.lose(message -> cuts.values().stream().anyMatch(cut -> cut.test(message)));
    }

    Transcript transcript() {
        return transcript;
    }

    CoreGroup group() {
        return group;
    }

    CoreNode node(NodeId id) {
        return group.node(id.value());
    }

    List<Message> delayed() {
        return delayed;
    }

    Map<String, Predicate<Message>> cuts() {
        return cuts;
    }

    void start(GroupOptions wanted) {
        options = wanted;
        if (wanted.isExplored()) {
            group.explore();
        }
        for (NodeId id : wanted.nodes()) {
            start(id, false);
        }
    }

    /** Starts a node on its initial disk; {@code joins}: it waits until a leader adds it. */
    void start(NodeId id, boolean joins) {
        group.start(config(id, joins), options.disk(id));
    }

    /** Starts a node again on an empty disk. */
    void wipe(NodeId id, boolean joins) {
        wiped.merge(id.value(), 1, Integer::sum);
        group.start(config(id, joins), new LogImage(HardState.INITIAL, List.of()));
    }

    private RaftConfig config(NodeId id, boolean joins) {
        return options.config(id, joins, wiped.getOrDefault(id.value(), 0));
    }

    /** Lets time pass and writes the time above the events of each step. */
    void pass(long nanos) {
        for (long passed = CoreGroup.STEP_NANOS; passed <= nanos; passed += CoreGroup.STEP_NANOS) {
            int before = transcript.size();
            group.passStep();
            transcript.headline(before, "after " + passed / 1_000_000 + " ms");
        }
    }

    void takeSnapshot(CoreNode node) {
        long index = node.appliedIndex();
        boolean inRestore =
                node.log().has(index) && RestoreEntries.isPiece(node.log().at(index));
        if (inRestore || (group.isExplored() && !node.needsSnapshot())) {
            throw new ImpossibleCommand("node " + node.id() + " can take no snapshot at entry " + index);
        }
        SnapshotMeta snapshot = node.writeSnapshot();
        events.change(
                node,
                "takes snapshot " + snapshot.index() + "@" + snapshot.term() + ", " + snapshot.sizeBytes() + " bytes, "
                        + Text.membership(snapshot.membership()));
        group.step(node, new Event.SnapshotTaken(snapshot));
    }

    /** Completes the oldest job of a disk other than a write of the log. */
    void finishOneJob(CoreNode node) {
        if (node.waitingLoads() > 0) {
            group.load(node);
        } else if (node.hasTransfers()) {
            group.transfer(node);
        } else {
            throw new ImpossibleCommand("no read and no piece of a snapshot waits for the disk of node " + node.id());
        }
    }

    void crashInWrite(CoreNode node) {
        if (!node.crashInWrite()) {
            throw new ImpossibleCommand("node " + node.id() + " is not writing any entries");
        }
        events.disk(node);
    }

    private static void requireDown(CoreNode node) {
        if (!node.isDown()) {
            throw new IllegalArgumentException("node " + node.id() + " runs; stop it before you change its disk");
        }
    }

    /** Damages entries of a stopped node. If they are {@code unproven}, the disk shows an unfinished write. */
    void damage(CoreNode node, List<Long> indexes, boolean unproven) {
        requireDown(node);
        for (long index : indexes) {
            if (node.disk().find(index) == null) {
                throw new ImpossibleCommand("the disk of node " + node.id() + " has no entry " + index);
            }
        }
        if (unproven) {
            node.disk().loseUnproven(new TreeSet<>(indexes));
        } else {
            node.disk().lose(new TreeSet<>(indexes));
        }
        events.disk(node);
    }

    /** Destroys all snapshots of a stopped node. */
    void loseSnapshots(CoreNode node) {
        requireDown(node);
        node.deleteSnapshots();
    }

    /** Appends a membership that no majority has agreed to, as the offline tool does after the loss of a majority. */
    void forceMembership(CoreNode node, Membership membership) {
        requireDown(node);
        LogImage disk = node.disk();
        LogPosition last = disk.last();
        long term = Math.max(disk.state().hardState().term(), last.term()) + 1;
        Entry entry = Entry.membership(last.index() + 1, term, membership);
        disk.apply(new WriteBatch(1, new HardState(term, NodeId.NONE), WriteBatch.KEEP_ALL, List.of(entry)));
        events.change(node, "disk: term " + term + " vote none; " + Text.entry(entry));
    }
}
