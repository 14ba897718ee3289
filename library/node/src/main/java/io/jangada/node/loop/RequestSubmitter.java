package io.jangada.node.loop;

import io.jangada.api.ReadLevel;
import io.jangada.api.error.NotLeaderException;
import io.jangada.api.error.RaftException;
import io.jangada.api.error.ReadTimeoutException;
import io.jangada.api.spi.Clock;
import io.jangada.core.RaftStatus;
import io.jangada.core.message.ChangeRequest;
import io.jangada.core.message.ChangeResponse;
import io.jangada.core.message.ForwardRequest;
import io.jangada.core.message.ForwardResponse;
import io.jangada.core.message.Message;
import io.jangada.core.message.ReadIndexRequest;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.PeerFeature;
import io.jangada.core.replication.Forwarded;
import io.jangada.core.replication.ForwardedCodec;
import io.jangada.core.step.Event;
import io.jangada.node.NodeConfig;
import io.jangada.node.apply.Applier;
import io.jangada.node.observe.DiskHealth;
import io.jangada.node.request.GroupOperation;
import io.jangada.node.request.Inbox;
import io.jangada.node.request.OpenBarriers;
import io.jangada.node.request.OpenRequests;
import io.jangada.node.request.OpenTransfers;
import io.jangada.node.request.Request;
import io.jangada.node.request.RequestArguments;
import io.jangada.node.request.RequestErrors;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Takes the requests of clients from the inbox, rejects those that cannot succeed, and submits the others to the core.
 * Repeats those that were lost without a connection. A part of the {@link NodeLoop}; only its thread uses this.
 */
final class RequestSubmitter<R> {
    private static final int REQUESTS_PER_TURN = 4096;
    private static final int MAX_ANSWERS = 10_000;

    private final NodeConfig config;
    private final NodeLoop<R> loop;
    private final Inbox<R> inbox;
    private final OpenRequests<R> requests;
    private final EffectExecutor<R> executor;
    private final Applier<R> applier;
    private final DiskHealth disk;
    private final LoopMeter meter;
    final CommandAdmission admission;
    final CommandForwarder commands;
    private final Clock clock;
    private long jobsTerm;

    /** The answers that were not sent, in order. If there are too many, the oldest are dropped. */
    private final Deque<Message> answers = new ArrayDeque<>();

    RequestSubmitter(
            NodeConfig config,
            NodeLoop<R> loop,
            Inbox<R> inbox,
            OpenRequests<R> requests,
            EffectExecutor<R> executor,
            Applier<R> applier,
            DiskHealth disk,
            LoopMeter meter,
            Clock clock) {
        this.config = config;
        this.loop = loop;
        this.inbox = inbox;
        this.requests = requests;
        this.executor = executor;
        this.applier = applier;
        this.disk = disk;
        this.meter = meter;
        this.admission = new CommandAdmission(config, inbox, requests.proposals(), executor, applier, clock);
        this.commands = new CommandForwarder(config.raft(), loop, requests.proposals(), executor, applier);
        this.clock = clock;
    }

    /**
     * Takes the waiting requests, up to a limit: clients that never pause must not keep the loop from its heartbeats.
     * The others wait for the next turn. Returns whether there were any.
     */
    boolean takeAll() {
        if (requests.proposals().awaitsDecision()) {
            if (disk.status().stall().isThere()) {
                requests.proposals().diskHangs();
            }
            requests.proposals().decide(loop.raftStatus(), clock.nanoTime());
        }
        if (!inbox.hasRequests()) {
            sendCommands();
            return false;
        }
        OpenRequests.Batch<R> batch = new OpenRequests.Batch<>();
        long nowNanos = clock.nanoTime();
        takeOrdered(REQUESTS_PER_TURN, command -> take(command, batch), requests::addBarrier);
        takeReads(batch, nowNanos);
        meter.requestsTaken(batch);
        submit(batch);
        takeOperations();
        return true;
    }

    /** Takes commands and barriers in their order, until the limit is reached. Never divides a batch. */
    private void takeOrdered(int limit, Consumer<Request.Propose<R>> commands, Consumer<Request.Read<?>> barriers) {
        Inbox.Ordered<R> next = inbox.pollProposal();
        for (int taken = 1; next != null; taken++) {
            Inbox.Ordered<R> following = null;
            if (next instanceof Request.Propose<R> command) {
                following = command.takeNext();
                inbox.count(-1, -command.weight);
                commands.accept(command);
            } else if (next instanceof Inbox.Barrier<R> barrier) {
                inbox.count(-1, 0);
                barriers.accept(barrier.read());
            }
            next = following == null && taken < limit ? inbox.pollProposal() : following;
        }
    }

    private void take(Request.Propose<R> next, OpenRequests.Batch<R> batch) {
        RaftException why = admission.rejection(next.command(), loop.raftStatus(), loop.whyExcluded(), disk.space());
        if (why != null) {
            next.fail(why);
        } else if (next.hasLostItsTerm(loop.raftStatus())
                || !(loop.raftStatus().leads() || config.raft().options().forwardProposals())) {
            next.fail(new NotLeaderException(loop.raftStatus().leader()));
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
        startJobs();
        OpenBarriers barriers = requests.barriers();
        for (Request.Read<?> next = barriers.takeReady(); next != null; next = barriers.takeReady()) {
            if (!inbox.offer(next)) {
                next.fail(RequestErrors.overloaded());
            }
        }
    }

    /** Starts the jobs of a leader when its state machine has applied the first entry of its term (§8). */
    private void startJobs() {
        long term = loop.raftStatus().term();
        if (jobsTerm != term
                && !loop.jobs.isEmpty()
                && loop.raftStatus().leads()
                && requests.proposals().committedTerm() == term
                && !applier.isWitness()) {
            jobsTerm = term;
            executor.afterCommitted(new Request.Read<>(
                    ReadLevel.LOCAL, () -> loop.jobs.ready(term), clock.nanoTime() + Long.MAX_VALUE / 4));
        }
    }

    private void takeReads(OpenRequests.Batch<R> batch, long nowNanos) {
        int taken = 0;
        for (Request.Read<?> next = inbox.pollRead();
                next != null;
                next = ++taken < REQUESTS_PER_TURN ? inbox.pollRead() : null) {
            String excluded = loop.whyExcluded();
            if (applier.waitingReads() >= config.raft().limits().maxPendingReads()
                    || !requests.reads().hasRoom()) {
                next.fail(RequestErrors.overloaded());
            } else if (excluded != null) {
                next.fail(new ReadTimeoutException(excluded));
            } else if (applier.isWitness()) {
                next.fail(RequestErrors.witness(loop.raftStatus()));
            } else {
                requests.add(next, nowNanos);
                if (!next.confirmed) {
                    batch.reads().add(next);
                }
            }
        }
    }

    private void takeOperations() {
        for (GroupOperation next = inbox.pollOperation(); next != null; next = inbox.pollOperation()) {
            if (next instanceof GroupOperation.Abort) {
                requests.transfers().abort();
                loop.step(next.event());
            } else if (requests.hasRoomForOperation()) {
                requests.add(next);
                if (next instanceof GroupOperation.Change change && loop.readiness.survey != null) {
                    loop.readiness.survey.requested(change.change);
                }
                submit(next);
            } else {
                next.fail(RequestErrors.overloaded());
            }
        }
    }

    /** Submits requests to the core. */
    void submit(OpenRequests.Batch<R> batch) {
        sendCommands();
        if (!batch.reads().isEmpty()) {
            submitReads(batch.reads());
        }
        for (int i = 0; i < batch.operations().size(); i++) {
            submit(batch.operations().get(i));
        }
    }

    private void sendCommands() {
        if ((requests.proposals().size() > 0 || commands.dueNanos() != Long.MAX_VALUE) && loop.failure() == null) {
            commands.send(clock.nanoTime());
        }
    }

    private void submitReads(List<Request.Read<?>> reads) {
        long nowNanos = clock.nanoTime();
        List<Long> byRound = new ArrayList<>(reads.size());
        List<Long> byLease = new ArrayList<>();
        boolean leases = config.raft().options().leaseReads();
        for (Request.Read<?> read : reads) {
            read.submitted(loop.raftStatus().term(), nowNanos);
            (leases && read.level() instanceof ReadLevel.Lease ? byLease : byRound).add(read.id);
        }
        if (!byRound.isEmpty()) {
            loop.step(new Event.Read(byRound));
        }
        if (!byLease.isEmpty()) {
            loop.step(new Event.LeaseRead(byLease));
        }
    }

    private void submit(GroupOperation operation) {
        operation.submitted(loop.raftStatus().term(), clock.nanoTime());
        operation.committedBefore = loop.raftStatus().commitIndex();
        if (operation instanceof GroupOperation.Transfer transfer && transfer.viaLeader) {
            requestTransfer(transfer);
        } else {
            loop.step(operation.event());
        }
    }

    private void requestTransfer(GroupOperation.Transfer transfer) {
        RaftStatus status = loop.raftStatus();
        // A witness serves no reads.
        transfer.knowsMembers |= applier.isWitness();
        if (!requests.transfers().needsRequest(transfer, status)) {
            return;
        }
        if (OpenTransfers.isBadTarget(transfer.target, status)) {
            // A node that joins or lags has an outdated membership. It has the current one after a read.
            Inbox.Task again = new Inbox.Task(() -> {
                transfer.knowsMembers = true;
                requestTransfer(transfer);
            });
            long deadlineNanos = clock.nanoTime() + RequestArguments.nanos(config.requestTimeout());
            var read = new Request.Read<>(ReadLevel.LINEARIZABLE, () -> true, deadlineNanos);
            read.future.thenRun(() -> inbox.report(again));
            inbox.offer(read);
        } else if (status.leads()) {
            loop.step(loop.fitness.transferIfFit(transfer.target, clock.nanoTime()));
        } else {
            executor.send(ForwardedCodec.encode(
                    status.self(), status.leader(), new Forwarded.Transfer(status.term(), transfer.target)));
        }
    }

    /** Fails all requests in the inbox. */
    void failAll(Supplier<RaftException> why) {
        takeOrdered(Integer.MAX_VALUE, command -> command.fail(why.get()), barrier -> barrier.fail(why.get()));
        for (Request.Read<?> next = inbox.pollRead(); next != null; next = inbox.pollRead()) {
            next.fail(why.get());
        }
        for (GroupOperation next = inbox.pollOperation(); next != null; next = inbox.pollOperation()) {
            next.fail(why.get());
        }
    }

    /** Returns whether {@link #notSent} handles the loss of a message. Thread-safe. */
    static boolean isRequestOrAnswer(Message message) {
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
        Forwarded content = ForwardedCodec.decode(message);
        if (content instanceof Forwarded.Commands batch) {
            for (int i = 0; i < batch.commands().size() && !batch.isQuery(); i++) {
                requests.notSent(batch.firstId() + i, clock.nanoTime());
            }
        } else if (message instanceof ForwardRequest request && content == null) {
            requests.notSent(request.requestId(), clock.nanoTime());
        } else if (message instanceof ChangeRequest request) {
            requests.notSent(request.requestId(), clock.nanoTime());
        } else if (message instanceof ReadIndexRequest request) {
            requests.notSent(request.requestId(), clock.nanoTime());
        } else if (isAnswer(message) || content instanceof Forwarded.Answers) {
            if (answers.size() >= MAX_ANSWERS) {
                answers.remove();
            }
            answers.add(message);
        }
    }

    /** Repeats what was lost while there was no connection to this peer. */
    void connected(NodeId peer, @Nullable Set<PeerFeature> features) {
        commands.connected(peer, features);
        List<Message> again = new ArrayList<>();
        answers.removeIf(answer -> answer.to().equals(peer) && again.add(answer));
        again.forEach(executor::send);
        if (loop.raftStatus().leader().equals(peer)) {
            leadershipChanged(loop.raftStatus());
        }
    }

    /** Handles a change of term, role or leader, or a new connection to the leader. */
    void leadershipChanged(RaftStatus status) {
        boolean follows = !status.leads() && !status.leader().isNone();
        commands.leaderChanged(status, clock.nanoTime());
        submit(requests.leadershipChanged(status));
        if (follows && requests.proposals().isPaused()) {
            // A read makes the leader announce its first commit at once, which decides the commands.
            loop.step(BlockedLeader.PROBE);
        }
    }
}
