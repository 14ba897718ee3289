package io.jangada.testkit.explore;

import io.jangada.core.RaftStatus;
import io.jangada.core.event.Effects;
import io.jangada.core.event.Event;
import io.jangada.core.event.Proposal;
import io.jangada.core.harness.CoreNode;
import io.jangada.core.harness.GroupListener;
import io.jangada.core.harness.LogImage;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.Message;
import io.jangada.core.message.SnapshotOutcome;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.model.Entry;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.RoleName;
import io.jangada.core.step.WriteBatch;
import io.jangada.testkit.explore.Checkers.Fact;
import java.util.ArrayList;
import java.util.List;

/** Turns the events of nodes into facts for the {@link Checkers}. */
final class FactRecorder implements GroupListener {
    private final boolean withTimes;
    private final List<Fact> facts = new ArrayList<>();
    /** The facts about state machines. They follow the status that reports the commit of their entries. */
    private final List<Fact> applied = new ArrayList<>();

    private boolean refused;
    private boolean paused;

    /** @param withTimes whether the clocks of all nodes are equal, so that the checkers can compare times */
    FactRecorder(boolean withTimes) {
        this.withTimes = withTimes;
    }

    /** Returns the facts since the previous call. */
    List<Fact> take() {
        List<Fact> taken = List.copyOf(facts);
        facts.clear();
        return taken;
    }

    /** Returns whether a node has refused a request since the last {@link #reset}. */
    boolean hasRefused() {
        return refused;
    }

    /** Discards all records. While the recorder is paused, it omits the costly ones. */
    void reset(boolean pause) {
        paused = pause;
        facts.clear();
        applied.clear();
        refused = false;
    }

    private long timeOf(CoreNode node) {
        return withTimes ? node.now() : 0;
    }

    @Override
    public void started(CoreNode node) {
        LogImage disk = node.disk();
        facts.add(new Checkers.Started(
                node.id(), disk.state(), List.copyOf(disk.entries()), disk.entriesAfterGaps(), node.newestSnapshot()));
        if (node.keepsState()) {
            facts.add(new Checkers.StateKept(node.id(), node.appliedIndex()));
        }
        facts.add(new Checkers.Observed(checkedPartOf(node.status()), node.appliedIndex()));
    }

    @Override
    public void lostSnapshots(CoreNode node) {
        facts.add(new Checkers.SnapshotsLost(node.id()));
    }

    @Override
    public void sent(CoreNode node, Message message) {
        facts.add(new Checkers.Sent(message, timeOf(node)));
    }

    @Override
    public void arrived(Message message, boolean lost) {
        if (!lost && (message instanceof AppendRequest || message instanceof SnapshotRequest)) {
            facts.add(new Checkers.Received(message));
        }
    }

    @Override
    public void synced(CoreNode node, WriteBatch write) {
        facts.add(new Checkers.Synced(node.id(), write));
    }

    @Override
    public void handles(CoreNode node, Event event) {
        if (event instanceof Event.Propose propose) {
            for (Proposal each : propose.proposals()) {
                facts.add(new Checkers.Proposed(node.id(), each.requestId(), Checkers.serialOf(each.command())));
            }
        } else if (event instanceof Event.Read read) {
            read.requestIds().forEach(id -> facts.add(new Checkers.ReadStarted(node.id(), id)));
        } else if (event instanceof Event.LeaseRead read) {
            read.requestIds().forEach(id -> facts.add(new Checkers.ReadStarted(node.id(), id)));
        } else if (event instanceof Event.SnapshotTaken taken) {
            facts.add(new Checkers.Stored(node.id(), taken.snapshot()));
        } else if (event instanceof Event.ChunkStaged staged && staged.outcome() == SnapshotOutcome.INSTALLED) {
            facts.add(new Checkers.Stored(node.id(), staged.request().snapshot()));
        } else if (event instanceof Event.Reserve reserve
                && reserve.reserved()
                && node.status().leads()) {
            facts.add(new Checkers.Reserved(node.status().term(), node.status().lastIndex()));
        }
    }

    @Override
    public void applied(CoreNode node, Entry entry) {
        applied.add(new Checkers.Applied(node.id(), entry, Checkers.digestOf(node.state())));
    }

    @Override
    public void installed(CoreNode node) {
        if (!node.isWitness()) {
            applied.add(new Checkers.Installed(node.id(), node.appliedIndex(), Checkers.digestOf(node.state())));
        }
    }

    @Override
    public void stepped(CoreNode node, RaftStatus before, Effects effects) {
        if (effects.stop() != null) {
            throw new AssertionError("node " + node.id() + " stops: " + effects.stop());
        }
        if (paused) {
            return;
        }
        RaftStatus now = node.status();
        RaftStatus checked = checkedPartOf(now);
        // The checkers compare a request for a vote with the next status.
        if (!checked.equals(checkedPartOf(before)) || !applied.isEmpty() || now.role() == RoleName.CANDIDATE) {
            facts.add(new Checkers.Observed(checked, node.appliedIndex()));
        }
        if (now.leads() && !before.leads()) {
            facts.add(new Checkers.Elected(node.id(), now.term(), timeOf(node)));
        }
        if (node.raft().isRemoved()) {
            facts.add(new Checkers.Removed(node.id()));
        }
        facts.addAll(applied);
        applied.clear();
        for (Effects.ReadReady read : effects.readReady()) {
            facts.add(new Checkers.ReadReady(node.id(), read.requestId(), read.index(), now.leads() ? now.term() : 0));
        }
        effects.refused().forEach(each -> facts.add(new Checkers.Refused(node.id(), each.requestId())));
        refused |= !effects.refused().isEmpty() || !effects.changesRefused().isEmpty();
        // The results are facts now. In the node, they would make equal states differ.
        node.readReady().clear();
        node.changesRefused().clear();
        node.transfersEnded().clear();
    }

    /** Omits the parts of a status that no checker reads, so that the checkers have fewer states. */
    private static RaftStatus checkedPartOf(RaftStatus status) {
        return new RaftStatus(
                status.self(),
                status.role() == RoleName.PRE_CANDIDATE ? RoleName.FOLLOWER : status.role(),
                status.term(),
                NodeId.NONE,
                0,
                status.lastIndex(),
                0,
                status.commitIndex(),
                0,
                status.membership(),
                status.damage());
    }
}
