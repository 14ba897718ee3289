package io.jangada.node.request;

import io.jangada.api.StorageSpace;
import io.jangada.core.event.Event;
import io.jangada.core.message.Message;
import io.jangada.core.model.NodeId;
import io.jangada.core.protocol.Raft;
import io.jangada.node.NodeConfig;
import io.jangada.node.duty.Turn;
import io.jangada.node.memory.GroupMemory;
import io.jangada.node.memory.HostMemory;
import io.jangada.node.thread.Mailbox;
import io.jangada.node.thread.Outbox;
import io.jangada.node.thread.Signal;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The queues through which other threads reach the loop.
 *
 * <p>The queues for reads, operations and messages are bounded: if one is full, the request is rejected or the message
 * dropped. {@code CommandAdmission} limits the commands. The queue for reports of the node's own workers stays short,
 * because each report answers something that the loop asked for.
 *
 * @param <R> the result of a command
 */
public final class Inbox<R> {
    private static final int MAX_OPERATIONS = 256;

    private static final int MAX_RUN = 1_024;

    /** A report of one of the node's own workers. */
    public sealed interface Report {}

    /** All writes up to this sequence number are durable. */
    public record Persisted(long sequence) implements Report {}

    /** An event that the loop passes to the core unchanged. */
    public record CoreEvent(Event event) implements Report {}

    /** The free disk space has changed. */
    public record Space(StorageSpace space) implements Report {}

    /** A new connection to this peer can carry messages. The core has been informed. */
    public record Connected(NodeId peer) implements Report {}

    /** The transport has dropped this message, so the peer will never receive it. */
    public record NotSent(Message message) implements Report {}

    /** The user has changed settings. */
    public record Reconfigured(NodeConfig config) implements Report {}

    /** Work that needs the thread of the loop. */
    public record Task(Consumer<Turn> work) implements Report {}

    /** The worker cannot continue, so the node fails. */
    public record Failed(String what, Throwable cause) implements Report {}

    /** A command, a batch of them, or a barrier. They share a queue, which keeps their order. */
    public sealed interface Ordered<R> permits Request.Propose, Commands, Barrier {}

    /** Commands that the loop takes together. */
    public record Commands<R>(List<Request.Propose<R>> all) implements Ordered<R> {}

    /** A read that also waits for all commands that were queued before it. */
    public record Barrier<R>(Request.Read<?> read) implements Ordered<R> {}

    private final Mailbox<Ordered<R>> proposals = new Mailbox<>();
    private final Mailbox<Request.Read<?>> reads = new Mailbox<>();
    private final Mailbox<GroupOperation> operations = new Mailbox<>();
    private final Mailbox<Message> messages = new Mailbox<>();
    private final Mailbox<Report> reports = new Mailbox<>();
    private final int capacity;
    private final GroupMemory memory;
    private final AtomicInteger queuedCommands = new AtomicInteger();
    private final AtomicLong queuedBytes = new AtomicLong();
    private final AtomicBoolean woken = new AtomicBoolean();
    private final AtomicReference<@Nullable RestoreRequest> restore = new AtomicReference<>();
    private final Signal signal = new Signal();
    private final Signal onCrash = new Signal();
    private volatile @Nullable Throwable crash;

    public Inbox(int capacity) {
        this(capacity, null, () -> 0);
    }

    /**
     * @param host null if the node runs on no host
     * @param openBytes returns the memory of the commands that have left this inbox; thread-safe
     */
    public Inbox(int capacity, @Nullable HostMemory host, LongSupplier openBytes) {
        this.capacity = capacity;
        this.memory = new GroupMemory(host, () -> requestBytes() + openBytes.getAsLong());
    }

    public void onWork(Runnable callback) {
        signal.connect(callback);
    }

    /** Queues this many commands or barriers. */
    public void add(Ordered<R> next, int count, long weight) {
        count(count, weight);
        proposals.add(next);
        signal.raise();
    }

    /** Counts commands or barriers that enter the queue, or that leave it if the numbers are negative. */
    public void count(int count, long weight) {
        queuedCommands.addAndGet(count);
        queuedBytes.addAndGet(weight);
    }

    /** Returns the number of queued commands and barriers. */
    public int queuedCommands() {
        return queuedCommands.get();
    }

    /** Returns the weight of the queued commands. */
    public long queuedBytes() {
        return queuedBytes.get();
    }

    /** Returns the memory of the queued commands and reads. */
    private long requestBytes() {
        return queuedBytes() + ((long) queuedCommands() + reads.size()) * GroupMemory.REQUEST_BYTES;
    }

    public GroupMemory memory() {
        return memory;
    }

    /** Returns false if the queue is full. */
    public boolean offer(Request.Read<?> read) {
        return offer(reads, read, capacity);
    }

    /** Returns false if the queue is full. */
    public boolean offer(GroupOperation operation) {
        return offer(operations, operation, MAX_OPERATIONS);
    }

    /** Returns false if another restore is open. */
    public boolean offer(RestoreRequest request) {
        return restore.compareAndSet(null, request);
    }

    /** Returns the open restore, which stays here until {@link #restoreEnded}. */
    public @Nullable RestoreRequest restore() {
        return restore.get();
    }

    public void restoreEnded(RestoreRequest request) {
        restore.compareAndSet(request, null);
    }

    /** Wakes the duties, because something that they depend on has changed. */
    public void wake() {
        woken.set(true);
        signal.raise();
    }

    /** As {@link #wake}, but causes no turn. */
    public void wakeInNextTurn() {
        woken.set(true);
    }

    /** Returns whether {@link #wake} was called since the previous call. */
    public boolean pollWake() {
        return woken.get() && woken.getAndSet(false);
    }

    /** Queues an abort after the operations. They leave half of the queue free, so a full queue ends with an abort. */
    public void abortTransfer() {
        offer(operations, new GroupOperation.Abort(), 2 * MAX_OPERATIONS);
    }

    /** Queues a message. Without room for it, the message is lost as on a network, and the protocol repeats it. */
    public void receive(Message message) {
        if (memory.admits(message) && !messages.offer(message, capacity)) {
            memory.release(message);
        }
        signal.raise();
    }

    private <T> boolean offer(Mailbox<T> queue, T item, int limit) {
        if (!queue.offer(item, limit)) {
            return false;
        }
        signal.raise();
        return true;
    }

    public void persisted(long sequence, @Nullable Outbox outbox) {
        reports.add(new Persisted(sequence));
        signal.raise(outbox);
    }

    public void event(Event event) {
        report(new CoreEvent(event));
    }

    /** Runs work on the thread of the loop, before the next messages and requests. The duties run after it. */
    public void run(Consumer<Turn> work) {
        report(new Task(work));
    }

    public void failed(String what, Throwable cause) {
        report(new Failed(what, cause));
    }

    /** Fails the node because of an error that the thread could not handle. Needs no memory, for a full heap. */
    public void crash(Throwable cause) {
        if (crash == null) {
            crash = cause;
            onCrash.raise();
            signal.raise();
        }
    }

    /** Returns the cause of {@link #crash}, or null. */
    public @Nullable Throwable crashCause() {
        return crash;
    }

    /** Sets an action that follows a {@link #crash}. It must need no memory. */
    public void onCrash(Runnable action) {
        onCrash.connect(action);
    }

    public void report(Report report) {
        reports.add(report);
        signal.raise();
    }

    public @Nullable Report pollReport() {
        return reports.poll();
    }

    public @Nullable Ordered<R> pollProposal() {
        return proposals.poll();
    }

    public Request.@Nullable Read<?> pollRead() {
        return reads.poll();
    }

    public @Nullable GroupOperation pollOperation() {
        return operations.poll();
    }

    public @Nullable Message pollMessage() {
        Message message = messages.poll();
        if (message != null) {
            memory.release(message);
        }
        return message;
    }

    /**
     * Takes the messages that {@linkplain Raft#canShareStep can share a step} with the one that was just taken. Returns
     * them after that message, or an empty list if there are none.
     */
    public List<Message> pollRunOf(Message first) {
        Message next = messages.peek();
        if (next == null || !Raft.canShareStep(first, next)) {
            return List.of();
        }
        List<Message> run = new ArrayList<>();
        run.add(first);
        while (next != null && run.size() < MAX_RUN && Raft.canShareStep(first, next)) {
            run.add(next);
            pollMessage();
            next = messages.peek();
        }
        return run;
    }

    /** Returns whether the loop has nothing to take now. */
    public boolean isEmpty() {
        return messages.isEmpty() && reports.isEmpty() && !hasRequests();
    }

    /** Only for the thread of the loop. */
    public boolean hasRequests() {
        return !proposals.isEmpty() || !reads.isEmpty() || !operations.isEmpty();
    }
}
