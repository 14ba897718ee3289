package io.jangada.objects.outcome;

import static java.util.Objects.requireNonNull;

import io.jangada.api.Leadership;
import io.jangada.api.error.CommandTooLargeException;
import io.jangada.core.config.Limits;
import io.jangada.core.model.NodeId;
import io.jangada.objects.outcome.HandedRequest.Kind;
import io.jangada.objects.outcome.HandedRequest.Name;
import io.jangada.objects.outcome.HandedRequest.Origin;
import io.jangada.objects.outcome.HandedRequest.Ticket;
import io.jangada.session.SessionClock;
import io.jangada.session.SessionCommand;
import io.jangada.session.SessionReply;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * A {@link TransactionRunner} and its state machine without a node, for tests. All work runs in the calling thread, and
 * the clock stands still between calls of {@link #advanceTo}. Not thread-safe.
 */
public final class ManualLeader {
    private static final long TERM = 1;
    private static final Ticket TICKET = new Ticket(new Origin(NodeId.of(1), 1), TERM, 1);
    private static final int MAX_ENTRY_BYTES = Limits.DEFAULT.maxCommandBytes();

    /** More runs at one time than this number plus one for each few stored bytes are an endless loop. */
    private static final int SPARE_RUNS = 10_000;

    private static final int BYTES_PER_RUN = 32;

    private final OutcomeMachine machine = new OutcomeMachine();
    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private final List<String> failures = new ArrayList<>();
    private final TransactionRunner.Program program;
    private final Consumer<byte[]> events;
    private final HandedQueue queue = new HandedQueue(TERM, MAX_ENTRY_BYTES, reply -> {});
    private final TransactionRunner runner;
    private long nowMillis;
    private long index;

    /** The runs, and the largest size of the data, since the clock has moved or a call has started. */
    private long runs;

    private long peakBytes;

    /** Each run gets an outcome of its own, so that no later one can hide the failure of a scheduled command. */
    private boolean awaitsOutcome;

    /**
     * @param initial the changes that create the state and its schema
     * @param events gets each committed event
     */
    public ManualLeader(
            TransactionRunner.Program program,
            TransactionRunner.Bounds bounds,
            List<TableSet.Change> initial,
            Consumer<byte[]> events,
            long startMillis) {
        this.program = program;
        this.events = events;
        this.nowMillis = startMillis;
        BatchOutcome.Head head = new BatchOutcome.Head(new BatchOutcome.Id(TERM, 0), startMillis, "");
        apply(new BatchOutcome(BatchOutcome.Head.FIRST.id(), head, initial, List.of(), Map.of()).encode());
        Parts parts = new Parts();
        this.runner = new TransactionRunner(
                parts,
                () -> CompletableFuture.completedFuture(Instant.ofEpochMilli(nowMillis)),
                machine,
                queue,
                parts,
                bounds,
                Duration.ofDays(1),
                new Surroundings(parts, tasks::add, Random::new));
        machine.observers.add(parts);
    }

    public long nowMillis() {
        return nowMillis;
    }

    /** Runs a command, and then the scheduled commands that are due. Returns the reply to the command. */
    public byte[] submit(byte[] json) {
        byte[] request = RequestCodec.forLog(OutcomeMachine.COMMAND, json);
        int bytes = SessionCommand.EXECUTE_HEADER_BYTES + request.length;
        if (bytes > MAX_ENTRY_BYTES) {
            throw new CommandTooLargeException("The command has " + bytes + " bytes, and a TestObject accepts "
                    + MAX_ENTRY_BYTES + ", the default of maxCommandBytes. Split the command");
        }
        // One session for all calls would expire when the clock jumps.
        long session = ((SessionReply.Opened<byte[]>) apply(SessionCommand.open(nowMillis))).sessionId();
        queue.add(new HandedRequest(Kind.FIRST, TICKET, new Name(session, 1), 0, request, nanoTime()));
        try {
            settle();
        } finally {
            apply(SessionCommand.close(session, nowMillis));
        }
        return requireNonNull(
                machine.version().replyTo(machine.version().requests.last()));
    }

    private long nanoTime() {
        return nowMillis * TimeUnit.MILLISECONDS.toNanos(1); // Only differences count, so it may overflow.
    }

    /** Runs a query on the committed data. */
    public <R extends @Nullable Object> R query(Function<QueryCall, R> query) {
        QueryCall call = new QueryCall(machine.version().data(), 0, new QueryMemory(QueryQueue.DEFAULT_BYTES));
        try {
            return query.apply(call);
        } finally {
            call.end();
        }
    }

    /** Moves the clock, and stops it at the time of each scheduled command. */
    public void advanceTo(long endMillis) {
        do {
            PendingWork next = PendingWork.firstTimer(machine.version().data());
            nowMillis = next == null ? endMillis : Math.clamp(next.dueMillis, nowMillis, endMillis);
            settle();
        } while (nowMillis < endMillis);
    }

    /** Does all work that is due, and throws an {@link AssertionError} if a scheduled command has failed. */
    private void settle() {
        failures.clear();
        runs = 0;
        peakBytes = 0;
        runner.wake();
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
        PendingWork next = PendingWork.firstTimer(machine.version().data());
        if (next != null && next.dueMillis <= nowMillis) {
            failures.add("Scheduled commands keep scheduling others for the current time, so the clock cannot move."
                    + " Schedule them for a later time");
        }
        if (!failures.isEmpty()) {
            throw new AssertionError("At " + Instant.ofEpochMilli(nowMillis) + ": " + String.join("\n", failures));
        }
    }

    private SessionReply<byte[]> apply(byte[] entry) {
        SessionReply<byte[]> reply = machine.apply(++index, TERM, entry);
        machine.batchApplied(index, TERM);
        return reply;
    }

    private static JsonNode noteOf(byte @Nullable [] timer, String note) {
        return timer == null
                ? MissingNode.getInstance()
                : TimerRows.notesOf(timer).path(note);
    }

    private final class Parts
            implements Leadership<SessionReply<byte[]>>,
                    SessionClock,
                    TransactionRunner.Program,
                    OutcomeMachine.Observer {
        private RowMap timers = RowMap.EMPTY;
        private boolean ranScheduled;

        @Override
        public boolean accepts(TableSet data) {
            peakBytes = Math.max(peakBytes, data.bytes());
            return !awaitsOutcome && runs < SPARE_RUNS + peakBytes / BYTES_PER_RUN;
        }

        @Override
        public CommandEffect run(byte[] request, UserCall call, long commandMillis) {
            awaitsOutcome = true;
            ranScheduled = call.isScheduled;
            runs++;
            return program.run(request, call, commandMillis);
        }

        @Override
        public void applied(BatchOutcome outcome) {
            awaitsOutcome = false;
            for (TableSet.Change change : outcome.changes()) {
                if (ranScheduled
                        && change.table().equals(TimerRows.BY_NAME)
                        && noteOf(change.value(), TimerRows.FAILURES).asLong(0)
                                > noteOf(timers.rows().get(change.key()), TimerRows.FAILURES)
                                        .asLong(0)) {
                    failures.add("The scheduled command \"" + change.key() + "\" has failed. "
                            + noteOf(change.value(), TimerRows.ERROR).asString("The log has its error"));
                }
            }
            timers = machine.version().data().table(TimerRows.BY_NAME);
            outcome.events().forEach(events);
        }

        @Override
        public CompletableFuture<SessionReply<byte[]>> propose(byte[] outcome) {
            CompletableFuture<SessionReply<byte[]>> committed = new CompletableFuture<>();
            tasks.add(() -> {
                SessionReply<byte[]> reply = apply(outcome);
                apply(OutcomeMachine.numbered(
                        OutcomeMachine.DELIVERED, machine.version().events.last()));
                committed.complete(reply);
            });
            return committed;
        }

        @Override
        public long term() {
            return TERM;
        }

        @Override
        public boolean isActive() {
            return true;
        }

        @Override
        public CompletableFuture<Void> ended() {
            return new CompletableFuture<>();
        }

        @Override
        public long epochMillis() {
            return nowMillis;
        }

        @Override
        public long nanoTime() {
            return ManualLeader.this.nanoTime();
        }

        @Override
        public void after(long delayNanos, Runnable task) {
            // The runner needs no alarms: advanceTo wakes it, and no time passes during a command.
        }
    }
}
