package io.jangada.core.role;

import io.jangada.core.event.Event;
import io.jangada.core.event.Proposal;
import io.jangada.core.event.Refusal;
import io.jangada.core.message.ForwardOutcome;
import io.jangada.core.message.ForwardRequest;
import io.jangada.core.message.ForwardResponse;
import io.jangada.core.model.Entry;
import io.jangada.core.model.EntryType;
import io.jangada.core.model.NodeId;
import io.jangada.core.read.HeartbeatRounds;
import io.jangada.core.replication.ForwardWindow;
import io.jangada.core.replication.Origins;
import io.jangada.core.replication.Replicator;
import org.jspecify.annotations.Nullable;

/** Appends the commands of clients to the log of a leader, within its limits. */
final class LeaderProposals {
    private final Context context;
    private final Replicator replicator;
    private final HeartbeatRounds rounds;
    final FollowerSpace space;
    /** The commands that are not applicable yet. */
    private final UncommittedBytes uncommitted;

    /** See {@link LeaderRestore}. */
    private boolean reserved;
    /** True if this step has appended a forwarded command. */
    private boolean hasForwarded;

    LeaderProposals(Context context, Replicator replicator, HeartbeatRounds rounds) {
        this.context = context;
        this.replicator = replicator;
        this.rounds = rounds;
        this.space = new FollowerSpace(context, rounds);
        this.uncommitted = new UncommittedBytes(context.config.limits().maxUncommittedBytes());
    }

    boolean isReserved() {
        return reserved;
    }

    void setReserved(boolean value) {
        reserved = value;
    }

    /** Handles the proposals of this node's clients. */
    void propose(Event.Propose event, boolean acceptsWork) {
        if (!acceptsWork) {
            for (Proposal proposal : event.proposals()) {
                context.out().refuse(proposal.requestId(), Refusal.NOT_NOW, NodeId.NONE);
            }
            return;
        }
        for (int i = 0; i < event.proposals().size(); i++) {
            Proposal proposal = event.proposals().get(i);
            Refusal refusal = refusalOf(proposal.command());
            if (refusal == null) {
                Entry entry = append(proposal.command(), Origins.of(context.self(), proposal.requestId()));
                context.out().appended(proposal.requestId(), entry.index(), entry.term());
            } else {
                context.out().refuse(proposal.requestId(), refusal, context.self());
            }
        }
        replicator.sendToAll(context.now(), context.out());
    }

    /** Handles a proposal that another node has forwarded. A repeated message is ignored. */
    void propose(ForwardRequest request, boolean acceptsWork) {
        if (!context.forwarded.firstTime(request, request.requestId())) {
            return;
        }
        ForwardWindow.Seen run = context.forwarded.runOf(request.from(), request.term(), request.requestId());
        if (!acceptsWork || run == null || run.hasReached(request.requestId())) {
            respond(request, ForwardOutcome.NOT_LEADER, 0, 0);
            return;
        }
        ForwardOutcome outcome = outcomeOf(request.command());
        if (outcome == ForwardOutcome.APPENDED) {
            respond(
                    request,
                    outcome,
                    appendForwarded(request.from(), run, request.requestId(), request.command()),
                    context.term());
        } else {
            respond(request, outcome, 0, 0);
        }
    }

    /** Returns {@code APPENDED} if the limits allow this command, and otherwise the reason. */
    ForwardOutcome outcomeOf(byte[] command) {
        Refusal refusal = refusalOf(command);
        if (refusal == null) {
            return ForwardOutcome.APPENDED;
        }
        return refusal == Refusal.NO_SPACE ? ForwardOutcome.NO_SPACE : ForwardOutcome.OVERLOADED;
    }

    /** Appends a command of another node, and returns its index. */
    long appendForwarded(NodeId from, ForwardWindow.Seen run, long requestId, byte[] command) {
        run.appended(requestId);
        hasForwarded = true;
        return append(command, Origins.of(from, requestId)).index();
    }

    /** Sends the forwarded commands of this step together. */
    void sendForwarded() {
        if (hasForwarded) {
            hasForwarded = false;
            replicator.sendToAll(context.now(), context.out());
        }
    }

    /** Returns why this command is rejected now, or null. */
    private @Nullable Refusal refusalOf(byte[] command) {
        if (command.length > context.config.limits().maxCommandBytes()) {
            return Refusal.TOO_LARGE;
        }
        if (!context.disk.space().leaderAccepts(command) || !space.admits(command)) {
            return Refusal.NO_SPACE;
        }
        return uncommitted.isBelowLimit() && !reserved ? null : Refusal.OVERLOADED;
    }

    private void respond(ForwardRequest request, ForwardOutcome outcome, long index, long term) {
        context.out()
                .send(new ForwardResponse(
                        context.self(), request.from(), context.term(), request.requestId(), outcome, index, term));
    }

    private Entry append(byte[] command, long origin) {
        Entry entry = new Entry(context.log.lastIndex() + 1, context.term(), EntryType.COMMAND, command, origin);
        append(entry);
        uncommitted.appended(entry);
        return entry;
    }

    /** Appends the time, unless the disk is nearly full: the timers that it starts could write as much as commands. */
    void appendTime(long epochMillis) {
        if (context.disk.space().isAmple() && !reserved) {
            append(Entry.time(context.log.lastIndex() + 1, context.term(), epochMillis));
            replicator.sendToAll(context.now(), context.out());
        }
    }

    void appendMark(long id) {
        if (!reserved && context.disk.space().isAmple()) {
            append(Entry.mark(context.log.lastIndex() + 1, context.term(), id));
            replicator.sendToAll(context.now(), context.out());
        }
    }

    void appendUpgrade() {
        if (!reserved && context.disk.space().isAmple()) {
            append(Entry.upgrade(context.log.lastIndex() + 1, context.term()));
            replicator.sendToAll(context.now(), context.out());
        }
    }

    /** Appends an entry that is not a command. */
    void append(Entry entry) {
        context.append(entry);
        rounds.entryCreated(entry.index(), context.now());
    }

    /**
     * Releases the bytes up to this index. These entries must be committed and also durable on this node: entries that
     * are not stay in memory, so they must count.
     */
    void releaseTo(long index) {
        uncommitted.releaseTo(index);
    }
}
