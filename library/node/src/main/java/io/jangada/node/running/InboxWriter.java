package io.jangada.node.running;

import static java.util.Objects.requireNonNull;

import io.jangada.api.GroupId;
import io.jangada.api.Leadership;
import io.jangada.api.Observation;
import io.jangada.api.ReadLevel;
import io.jangada.api.ResultAt;
import io.jangada.api.error.OverloadedException;
import io.jangada.api.error.RaftException;
import io.jangada.api.internal.GroupScope;
import io.jangada.core.config.Limits;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.NodeId;
import io.jangada.core.notice.Notice;
import io.jangada.node.loop.CommandAdmission;
import io.jangada.node.memory.GroupMemory;
import io.jangada.node.observe.LeaderJobs;
import io.jangada.node.request.Failure;
import io.jangada.node.request.GroupOperation;
import io.jangada.node.request.Inbox;
import io.jangada.node.request.OpenRequests;
import io.jangada.node.request.Request;
import io.jangada.node.request.RequestArguments;
import io.jangada.node.request.RequestErrors;
import io.jangada.node.request.RequestFuture;
import io.jangada.node.request.RestoreRequest;
import io.jangada.node.restore.Restores;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Queues the requests of clients for the loop, on the thread of the caller. Rejects them at once if the node is closed
 * or overloaded. Thread-safe.
 *
 * @param <R> the result of a command
 */
public final class InboxWriter<R> {
    private final NodeParts<R> parts;
    private final CurrentConfig config;
    private final Inbox<R> inbox;
    private final CommandAdmission admission;
    private final NodeLifecycle<R> lifecycle;
    private final OpenRequests<R> requests;
    private final LeaderJobs<R> jobs;
    private final Supplier<Restores> restores;

    public InboxWriter(
            CurrentConfig config,
            Inbox<R> inbox,
            NodeParts<R> parts,
            NodeLifecycle<R> lifecycle,
            CommandAdmission admission,
            OpenRequests<R> requests,
            LeaderJobs<R> jobs,
            Supplier<Restores> restores) {
        this.parts = parts;
        this.config = config;
        this.inbox = inbox;
        this.admission = admission;
        this.requests = requests;
        this.jobs = jobs;
        this.restores = restores;
        this.lifecycle = lifecycle;
    }

    /** Queues a copy of a command. */
    public CompletableFuture<R> propose(
            byte[] command, @Nullable Consumer<? super LogPosition> appended, Duration timeout) {
        RaftException why = rejection(command, 0, 0);
        return why != null ? failed(why) : submit(command.clone(), appended, timeout).future;
    }

    /** Queues a command whose array becomes part of this node's log. Do not modify the array after this call. */
    public CompletableFuture<R> proposeOwned(byte[] command, Duration timeout) {
        RaftException why = rejection(command, 0, 0);
        return why != null ? failed(why) : submit(command, null, timeout).future;
    }

    public Observation whileLeading(Consumer<? super Leadership<R>> job) {
        Observation added = jobs.add(job, this::proposeInTerm);
        inbox.wake();
        return added;
    }

    private CompletableFuture<R> proposeInTerm(byte[] command, long term) {
        RaftException why = rejection(command, 0, 0);
        if (why != null) {
            return failed(why);
        }
        Request.Propose<R> proposal = proposal(
                command.clone(), null, config.requestTimeout(), parts.clock().nanoTime());
        proposal.boundTerm = term;
        submit(proposal);
        return proposal.future;
    }

    public CompletableFuture<ResultAt<R>> proposeForPosition(byte[] command) {
        RaftException why = rejection(command, 0, 0);
        return why != null
                ? failed(why)
                : submit(command.clone(), null, config.requestTimeout()).resultAt();
    }

    /** Returns the reason why a command is rejected at once, or null. A retry on a stopped node cannot succeed. */
    private @Nullable RaftException rejection(byte[] command, int earlier, long earlierBytes) {
        parts.applier().sessions().proposed(command);
        RaftException why = admission.rejection(command, earlier, earlierBytes);
        if (!(why instanceof OverloadedException)) {
            return why != null ? why : parts.applier().rejection(command);
        }
        Failure failure = parts.standing().failure();
        return lifecycle.isClosed() ? RequestErrors.closed() : failure != null ? failure.toException() : why;
    }

    private boolean lacksMemoryForRead() {
        return parts.standing().failure() == null && !inbox.memory().admitsRequest(0, GroupMemory.REQUEST_BYTES);
    }

    /** Returns a future that has failed with this exception, which then names the group. */
    public <T> CompletableFuture<T> failed(RaftException why) {
        GroupId group = parts.callbacks().group();
        if (group != null) {
            why.initGroup(group);
        }
        return CompletableFuture.failedFuture(why);
    }

    private Request.Propose<R> submit(
            byte[] owned, @Nullable Consumer<? super LogPosition> appended, Duration timeout) {
        Request.Propose<R> proposal =
                proposal(owned, appended, timeout, parts.clock().nanoTime());
        submit(proposal);
        return proposal;
    }

    private Request.Propose<R> proposal(
            byte[] owned, @Nullable Consumer<? super LogPosition> appended, Duration timeout, long nowNanos) {
        long deadlineNanos = nowNanos + RequestArguments.nanos(timeout);
        return new Request.Propose<>(
                owned, appended, parts.appendListeners(), appliedFuture(), nowNanos, deadlineNanos);
    }

    public List<CompletableFuture<R>> proposeAll(List<byte[]> commands) {
        List<byte[]> all = new ArrayList<>(commands);
        all.forEach(command -> requireNonNull(command, "commands contains null"));
        if (all.size() > config.inboxCapacity()) {
            throw new IllegalArgumentException(GroupScope.inGroup(
                    parts.callbacks().group(),
                    "commands has " + all.size() + " elements; a batch can have at most " + config.inboxCapacity()
                            + ". Split it"));
        }
        long nowNanos = parts.clock().nanoTime();
        List<CompletableFuture<R>> futures = new ArrayList<>(all.size());
        List<Request.Propose<R>> batch = new ArrayList<>(all.size());
        RaftException overload = null;
        long bytes = 0;
        for (byte[] command : all) {
            boolean fits = command.length <= config.raft().limits().maxCommandBytes();
            RaftException why = overload != null && fits ? overload : rejection(command, batch.size(), bytes);
            if (why != null) {
                // An overload ends the batch, because a later command must not overtake one that is retried.
                overload = why instanceof OverloadedException ? why : overload;
                futures.add(failed(why));
            } else {
                Request.Propose<R> next = proposal(command.clone(), null, config.requestTimeout(), nowNanos);
                bytes += next.weight;
                futures.add(next.future);
                batch.add(next);
            }
        }
        keepTogether(batch, bytes);
        submit(batch, bytes);
        return futures;
    }

    /** Marks the batch of a leader. If it exceeds one message, each command is a unit, so that it can be forwarded. */
    private void keepTogether(List<Request.Propose<R>> batch, long weight) {
        if (parts.standing().status().raft().leads() && batch.size() > 1) {
            Limits limits = config.raft().limits();
            boolean fits = batch.size() <= Notice.MAX_COUNT
                    && weight <= Math.max(limits.maxAppendBytes(), limits.maxCommandBytes());
            Object unit = new Object();
            batch.forEach(command -> command.unit = fits ? unit : command);
        }
    }

    private void submit(Request.Propose<R> command) {
        if (lifecycle.isClosed()) {
            command.future.completeExceptionally(RequestErrors.closed());
        } else {
            inbox.add(command, 1, command.weight);
            lifecycle.requestQueued();
        }
    }

    /** Submits commands through one place in the queue. */
    private void submit(List<Request.Propose<R>> batch, long weight) {
        if (lifecycle.isClosed()) {
            batch.forEach(command -> command.future.completeExceptionally(RequestErrors.closed()));
        } else if (!batch.isEmpty()) {
            inbox.add(new Inbox.Commands<>(batch), batch.size(), weight);
            lifecycle.requestQueued();
        }
    }

    public void read(Request.Read<?> read) {
        boolean local = read.level() instanceof ReadLevel.Local
                && !parts.applier().isWitness()
                && parts.standing().serves();
        submit(read, () -> local ? readLocally(read) : inbox.offer(read));
    }

    public CompletableFuture<Long> barrier(long deadlineNanos) {
        Request.Read<Long> read =
                new Request.Read<>(ReadLevel.LINEARIZABLE, this::barrierPassed, deadlineNanos, appliedFuture());
        submit(read, () -> {
            boolean fits = inbox.queuedCommands() < config.inboxCapacity();
            if (fits) {
                inbox.add(new Inbox.Barrier<>(read), 1, 0);
            }
            return fits;
        });
        return read.future;
    }

    private long barrierPassed() {
        requests.barrierPassed(parts.standing().status().raft());
        return parts.applier().appliedIndex();
    }

    /** Queues a leadership transfer. With {@code viaLeader}, a node that does not lead asks the leader. */
    public CompletableFuture<NodeId> transfer(NodeId target, boolean viaLeader, Duration timeout) {
        long timeoutNanos = RequestArguments.nanos(timeout);
        // The core ends its own transfer after the timeout. The future also waits for the election that may follow.
        long electionNanos = viaLeader ? 0 : 4 * config.raft().timing().electionTimeoutMaxNanos();
        GroupOperation.Transfer transfer = new GroupOperation.Transfer(
                target,
                viaLeader,
                timeoutNanos,
                parts.clock().nanoTime() + timeoutNanos + electionNanos,
                operationFuture());
        operation(transfer);
        return transfer.future;
    }

    public void operation(GroupOperation operation) {
        submit(operation, () -> inbox.offer(operation));
    }

    public void restore(RestoreRequest restore) {
        if (inbox.offer(restore)) {
            // A task precedes the commands, so that those which follow this call are rejected.
            inbox.run(turn -> restores.get().run(turn));
        } else {
            restore.future.completeExceptionally(
                    new OverloadedException("Cannot restore the backup: another restore is running. Wait for its end"));
        }
        lifecycle.requestQueued();
    }

    /** Passes a read directly to the applier, because a local read does not need the protocol. */
    private boolean readLocally(Request.Read<?> read) {
        if (parts.applier().waitingReads() >= config.raft().limits().maxPendingReads()) {
            return false;
        }
        Failure failure = parts.standing().failure();
        if (failure != null) {
            read.fail(failure.toException());
        } else {
            parts.applier().read(read, null);
        }
        return true;
    }

    /** Submits a request through a queue that returns false if it is full. */
    private void submit(Request request, BooleanSupplier queue) {
        if (lifecycle.isClosed()) {
            request.future().completeExceptionally(RequestErrors.closed());
        } else if (request instanceof Request.Read<?> && lacksMemoryForRead()) {
            request.future().completeExceptionally(RequestErrors.noMemory());
        } else if (queue.getAsBoolean()) {
            lifecycle.requestQueued();
        } else {
            request.future().completeExceptionally(RequestErrors.overloaded());
        }
    }

    /** Returns the future for a request that the applier completes. User code on its thread must not wait for it. */
    public <T> RequestFuture<T> appliedFuture() {
        return new RequestFuture<>(parts.callbacks(), parts.applier().calls());
    }

    /** Returns the future for a {@link GroupOperation}. User code on the thread of the applier may wait for it. */
    public <T> RequestFuture<T> operationFuture() {
        return new RequestFuture<>(parts.callbacks(), null);
    }
}
