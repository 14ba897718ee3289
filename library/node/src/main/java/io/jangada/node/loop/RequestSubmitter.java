package io.jangada.node.loop;

import io.jangada.api.ReadLevel;
import io.jangada.api.error.NotLeaderException;
import io.jangada.api.error.RaftException;
import io.jangada.api.error.ReadTimeoutException;
import io.jangada.api.spi.Clock;
import io.jangada.core.RaftStatus;
import io.jangada.core.event.Event;
import io.jangada.core.message.ChangeRequest;
import io.jangada.core.message.ChangeResponse;
import io.jangada.core.message.ForwardRequest;
import io.jangada.core.message.ForwardResponse;
import io.jangada.core.message.Message;
import io.jangada.core.message.ReadIndexRequest;
import io.jangada.core.model.NodeId;
import io.jangada.core.notice.Notice;
import io.jangada.core.replication.Notices;
import io.jangada.node.NodeConfig;
import io.jangada.node.apply.Applier;
import io.jangada.node.duty.Turn;
import io.jangada.node.life.Standing;
import io.jangada.node.request.GroupOperation;
import io.jangada.node.request.Inbox;
import io.jangada.node.request.OpenBarriers;
import io.jangada.node.request.OpenRequests;
import io.jangada.node.request.OpenTransfers;
import io.jangada.node.request.Request;
import io.jangada.node.request.RequestArguments;
import io.jangada.node.request.RequestErrors;
import io.jangada.node.request.RestoreRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Takes the requests of clients from the inbox, rejects those that cannot succeed, and submits the others to the core.
 * Repeats those that were lost without a connection. A part of the {@link NodeLoop}; only its thread uses this.
 */
public final class RequestSubmitter<R> {
    private static final int REQUESTS_PER_TURN = 4096;
    private static final int MAX_ANSWERS = 10_000;

    private final NodeConfig config;
    private final Inbox<R> inbox;
    private final OpenRequests<R> requests;
    private final Applier<R> applier;
    private final Standing standing;
    private final CommandAdmission admission;
    private final CommandForwarder commands;
    private final Clock clock;

    /** The answers that were not sent, in order. If there are too many, the oldest are dropped. */
    private final Deque<Message> answers = new ArrayDeque<>(0);

    public RequestSubmitter(
            NodeConfig config,
            Inbox<R> inbox,
            OpenRequests<R> requests,
            Applier<R> applier,
            Standing standing,
            CommandAdmission admission,
            CommandForwarder commands,
            Clock clock) {
        this.config = config;
        this.inbox = inbox;
        this.requests = requests;
        this.applier = applier;
        this.standing = standing;
        this.admission = admission;
        this.commands = commands;
        this.clock = clock;
    }

    void configure(NodeConfig next) {
        requests.configure(next);
    }

    int openReads() {
        return requests.reads().size();
    }

    /** Returns the latest time for the next {@link #takeAll}. */
    long dueNanos() {
        return commands.dueNanos();
    }

    /** Returns the latest time for the next {@link #expire}. */
    long nextDeadline(long nowNanos) {
        return requests.nextDeadline(nowNanos);
    }

    /** Fails the overdue requests, and repeats those whose pause has ended. */
    void expire(Turn turn, long nowNanos) {
        submit(requests.expire(turn.status(), nowNanos), turn);
    }

    /**
     * Takes the waiting requests, up to a limit: clients that never pause must not keep the loop from its heartbeats.
     * The others wait for the next turn. Returns whether there were any.
     */
    boolean takeAll(Turn turn) {
        if (requests.proposals().awaitsDecision()) {
            if (standing.disk().status().stall().isThere()) {
                requests.proposals().diskHangs();
            }
            requests.proposals().decide(turn.status(), clock.nanoTime());
        }
        if (!inbox.hasRequests()) {
            sendCommands(turn);
            return false;
        }
        OpenRequests.Batch<R> batch = new OpenRequests.Batch<>();
        long nowNanos = clock.nanoTime();
        takeOrdered(REQUESTS_PER_TURN, command -> take(command, batch, turn), requests::addBarrier);
        takeReads(batch, turn, nowNanos);
        applier.stages().taken(batch);
        submit(batch, turn);
        takeOperations(turn);
        return true;
    }

    /** Takes commands and barriers in their order, until the limit is reached. Never divides a batch. */
    private void takeOrdered(int limit, Consumer<Request.Propose<R>> commands, Consumer<Request.Read<?>> barriers) {
        int taken = 0;
        for (Inbox.Ordered<R> next = inbox.pollProposal();
                next != null;
                next = taken < limit ? inbox.pollProposal() : null) {
            if (next instanceof Request.Propose<R> command) {
                taken++;
                inbox.count(-1, -command.weight);
                commands.accept(command);
            } else if (next instanceof Inbox.Commands<R> batch) {
                taken += batch.all().size();
                for (Request.Propose<R> command : batch.all()) {
                    inbox.count(-1, -command.weight);
                    commands.accept(command);
                }
            } else if (next instanceof Inbox.Barrier<R> barrier) {
                taken++;
                inbox.count(-1, 0);
                barriers.accept(barrier.read());
            }
        }
    }

    private void take(Request.Propose<R> next, OpenRequests.Batch<R> batch, Turn turn) {
        RaftException why = admission.rejection(
                next.command(),
                turn.status(),
                standing.whyExcluded(),
                standing.disk().space());
        if (why != null) {
            next.fail(why);
        } else if (next.hasLostItsTerm(turn.status())
                || !(turn.status().leads() || config.raft().options().forwardProposals())) {
            next.fail(new NotLeaderException(turn.status().leader()));
        } else {
            requests.add(next);
            batch.proposals().add(next);
        }
    }

    /**
     * Queues each barrier whose earlier commands are committed or have failed as a linearizable read. The index of that
     * read covers all committed commands.
     */
    void releaseBarriers() {

        OpenBarriers barriers = requests.barriers();
        for (Request.Read<?> next = barriers.takeReady(); next != null; next = barriers.takeReady()) {
            if (!inbox.offer(next)) {
                next.fail(RequestErrors.overloaded());
            }
        }
    }

    private void takeReads(OpenRequests.Batch<R> batch, Turn turn, long nowNanos) {
        int taken = 0;
        for (Request.Read<?> next = inbox.pollRead();
                next != null;
                next = ++taken < REQUESTS_PER_TURN ? inbox.pollRead() : null) {
            String excluded = standing.whyExcluded();
            if (applier.waitingReads() >= config.raft().limits().maxPendingReads()
                    || !requests.reads().hasRoom()) {
                next.fail(RequestErrors.overloaded());
            } else if (excluded != null) {
                next.fail(new ReadTimeoutException(excluded));
            } else if (applier.isWitness()) {
                next.fail(RequestErrors.witness(turn.status()));
            } else {
                requests.add(next, nowNanos);
                if (!next.confirmed) {
                    batch.reads().add(next);
                }
            }
        }
    }

    private void takeOperations(Turn turn) {
        for (GroupOperation next = inbox.pollOperation(); next != null; next = inbox.pollOperation()) {
            if (next instanceof GroupOperation.Abort) {
                requests.transfers().abort();
                turn.step(next.event());
            } else if (requests.hasRoomForOperation()) {
                requests.add(next);
                if (next instanceof GroupOperation.Change change) {
                    turn.passToDuty(change.change);
                }
                submit(next, turn);
            } else {
                next.fail(RequestErrors.overloaded());
            }
        }
    }

    /** Submits requests to the core. */
    private void submit(OpenRequests.Batch<R> batch, Turn turn) {
        sendCommands(turn);
        if (!batch.reads().isEmpty()) {
            submitReads(batch.reads(), turn);
        }
        for (int i = 0; i < batch.operations().size(); i++) {
            submit(batch.operations().get(i), turn);
        }
    }

    private void sendCommands(Turn turn) {
        if ((requests.proposals().size() > 0 || commands.dueNanos() != Long.MAX_VALUE) && !turn.hasFailed()) {
            commands.send(turn, clock.nanoTime());
        }
    }

    private void submitReads(List<Request.Read<?>> reads, Turn turn) {
        long nowNanos = clock.nanoTime();
        List<Long> byRound = new ArrayList<>(reads.size());
        List<Long> byLease = new ArrayList<>();
        boolean leases = config.raft().options().leaseReads();
        for (Request.Read<?> read : reads) {
            read.submitted(turn.status().term(), nowNanos);
            (leases && read.level() instanceof ReadLevel.Lease ? byLease : byRound).add(read.id);
        }
        if (!byRound.isEmpty()) {
            turn.step(new Event.Read(byRound));
        }
        if (!byLease.isEmpty()) {
            turn.step(new Event.LeaseRead(byLease));
        }
    }

    private void submit(GroupOperation operation, Turn turn) {
        operation.submitted(turn.status().term(), clock.nanoTime());
        operation.committedBefore = turn.status().commitIndex();
        if (operation instanceof GroupOperation.Transfer transfer && transfer.viaLeader) {
            requestTransfer(transfer, turn);
        } else {
            turn.step(operation.event());
        }
    }

    private void requestTransfer(GroupOperation.Transfer transfer, Turn turn) {
        RaftStatus status = turn.status();
        // A witness serves no reads.
        transfer.knowsMembers |= applier.isWitness();
        if (!requests.transfers().needsRequest(transfer, status)) {
            return;
        }
        if (OpenTransfers.isBadTarget(transfer.target, status)) {
            // A node that joins or lags has an outdated membership. It has the current one after a read.
            Inbox.Task again = new Inbox.Task(later -> {
                transfer.knowsMembers = true;
                requestTransfer(transfer, turn);
            });
            long deadlineNanos = clock.nanoTime() + RequestArguments.nanos(config.requestTimeout());
            var read = new Request.Read<>(ReadLevel.LINEARIZABLE, () -> true, deadlineNanos);
            read.future.thenRun(() -> inbox.report(again));
            inbox.offer(read);
        } else if (status.leads()) {
            turn.passToDuty(transfer);
        } else {
            turn.send(status.leader(), new Notice.Transfer(status.term(), transfer.target));
        }
    }

    /** Fails the requests that have left the inbox. The exception is for those that certainly had no effect. */
    void failOpen(Supplier<RaftException> why) {
        requests.failAll(why);
    }

    /** Fails all requests in the inbox. */
    void failQueued(Supplier<RaftException> why) {
        RestoreRequest restore = inbox.restore();
        if (restore != null) {
            inbox.restoreEnded(restore);
            restore.future.fail(why.get());
        }
        takeOrdered(Integer.MAX_VALUE, command -> command.fail(why.get()), barrier -> barrier.fail(why.get()));
        for (Request.Read<?> next = inbox.pollRead(); next != null; next = inbox.pollRead()) {
            next.fail(why.get());
        }
        for (GroupOperation next = inbox.pollOperation(); next != null; next = inbox.pollOperation()) {
            next.fail(why.get());
        }
    }

    /** Returns whether {@link #notSent} handles the loss of a message. Thread-safe. */
    public static boolean isRequestOrAnswer(Message message) {
        return message instanceof ForwardRequest
                || message instanceof ChangeRequest
                || message instanceof ReadIndexRequest
                || isAnswer(message);
    }

    private static boolean isAnswer(Message message) {
        return message instanceof ForwardResponse || message instanceof ChangeResponse;
    }

    /**
     * Handles a message that the transport has dropped. A request had no effect, and waits for a connection to the
     * leader. An answer waits for the next connection. The protocol repeats all other messages.
     */
    void notSent(Message message) {
        Notice content = Notices.decode(message);
        if (content instanceof Notice.Commands batch) {
            for (int i = 0; i < batch.commands().size() && !batch.isQuery(); i++) {
                requests.notSent(batch.firstId() + i, clock.nanoTime());
            }
        } else if (message instanceof ChangeRequest request) {
            requests.notSent(request.requestId(), clock.nanoTime());
        } else if (message instanceof ReadIndexRequest request) {
            requests.notSent(request.requestId(), clock.nanoTime());
        } else if (isAnswer(message) || content instanceof Notice.Answers) {
            if (answers.size() >= MAX_ANSWERS) {
                answers.remove();
            }
            answers.add(message);
        }
    }

    /** Repeats what was lost while there was no connection to this peer. */
    void connected(NodeId peer, Turn turn) {
        List<Message> again = new ArrayList<>();
        answers.removeIf(answer -> answer.to().equals(peer) && again.add(answer));
        again.forEach(turn::send);
        if (turn.status().leader().equals(peer)) {
            leadershipChanged(turn.status(), turn);
        }
    }

    /** Handles a change of term, role or leader, or a new connection to the leader. */
    void leadershipChanged(RaftStatus status, Turn turn) {
        boolean follows = !status.leads() && !status.leader().isNone();
        commands.leaderChanged(clock.nanoTime());
        submit(requests.leadershipChanged(status), turn);
        if (follows && requests.proposals().isPaused()) {
            // A read makes the leader announce its first commit at once, which decides the commands.
            turn.step(Turn.PROBE);
        }
    }
}
