package io.jangada.objects.outcome;

import io.jangada.api.Leadership;
import io.jangada.api.error.CommandTooLargeException;
import io.jangada.session.SessionReply;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the commands during one term of leadership, one at a time, and proposes their outcomes. Thread-safe.
 *
 * <p>It continues on its own uncommitted data. If an outcome fails or is ignored, it discards that data, and starts
 * again from the committed version. This is safe at any time, because each outcome names its predecessor.
 */
public final class TransactionRunner {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionRunner.class);
    static final long MAX_EVENT_BYTES = 32 << 20;
    private static final int MAX_BATCH_COMMANDS = 256;
    /**
     * If the time of the group is earlier than that of the last command by at most this much, commands keep the later
     * time. If the difference is larger, they get the time of the group.
     */
    private static final long MAX_SKEW_MILLIS = 60_000;

    private static final int MAX_IN_FLIGHT = 8;

    /** With this many outcomes in flight, only a full batch is proposed. */
    private static final int BUSY_IN_FLIGHT = 2;

    private static final long TICK_NANOS = 50_000_000;
    private static final long RETRY_NANOS = 200_000_000;
    private static final long MAX_ALARM_MILLIS = 10_000;

    /** The code of the user. */
    public interface Program {
        /** Runs a command on a copy of the data of the call. It never throws an exception. */
        CommandEffect run(byte[] request, UserCall call, long nowMillis);
    }

    /** The time limit of a command, and the size up to which the data may grow. */
    public record Bounds(Duration commandTime, long stateBytes) {
        public static final Bounds DEFAULT =
                new Bounds(Duration.ofSeconds(5), Runtime.getRuntime().maxMemory() / 4);

        public Bounds {
            if (commandTime.toNanos() <= 0) {
                throw new IllegalArgumentException("commandTimeLimit is " + commandTime + "; it must be positive");
            } else if (stateBytes <= 0) {
                throw new IllegalArgumentException("maxStateBytes is " + stateBytes + "; it must be positive");
            }
        }
    }

    private record Running(PendingWork work, UserCall call, long nowMillis) {}

    private record Refusal(String id, String reason) {}

    private final Leadership<SessionReply<byte[]>> leadership;
    private final OutcomeMachine machine;
    private final Program program;
    private final Bounds bounds;
    private final Duration deadline;
    private final Surroundings surroundings;
    private final InheritedWork inherited;
    private final Supplier<CompletableFuture<Instant>> groupTime;

    /** The request for the time of the group while the runner waits for it. */
    private @Nullable CompletableFuture<Instant> timeRequest;

    /** The time of the group at the latest search for work, and the monotonic clock at that moment. */
    private long clockMillis;

    private long clockNanos;

    /** The data after all proposed outcomes and the batch. */
    private TableSet data = TableSet.EMPTY;

    /** The head of the last proposed outcome. */
    private BatchOutcome.Head head = BatchOutcome.Head.FIRST;

    private OutcomeBuilder batch = new OutcomeBuilder();
    private long lastRequest;
    private long lastSequence;
    private long timeMillis;
    private int inFlight;
    private long maxBatchBytes = 256 << 10;

    /** True from a failed outcome until all later ones have ended, and a pause has passed. */
    private boolean recovering;

    /** True while a thread has the task of running commands. */
    private boolean working;

    private boolean ticking;
    private long alarmMillis = Long.MAX_VALUE;
    private @Nullable Running running;

    /** The latest command that must not run again after a recovery. */
    private @Nullable Refusal refusal;

    /** @param deadline the time after which a waiting request is rejected */
    public TransactionRunner(
            Leadership<SessionReply<byte[]>> leadership,
            Supplier<CompletableFuture<Instant>> groupTime,
            OutcomeMachine machine,
            Program program,
            Bounds bounds,
            Duration deadline,
            Surroundings surroundings) {
        this.leadership = leadership;
        this.machine = machine;
        this.program = program;
        this.bounds = bounds;
        this.deadline = deadline;
        this.surroundings = surroundings;
        this.groupTime = groupTime;
        this.inherited = new InheritedWork(machine, leadership.term());
    }

    /** Looks for work, in another thread. */
    public synchronized void wake() {
        if (!working && !recovering && leadership.isActive()) {
            working = true;
            surroundings.threads().execute(this::work);
        }
    }

    private void work() {
        for (Running next = next(); next != null; next = next()) {
            CommandEffect effect = program.run(next.work.request, next.call, next.nowMillis);
            next.call.end();
            if (!finish(next, effect)) {
                return;
            }
        }
    }

    private synchronized @Nullable Running next() {
        while (!recovering && inFlight < MAX_IN_FLIGHT && leadership.isActive()) {
            ObjectVersion committed = machine.version();
            if (inFlight == 0 && batch.commands.isEmpty()) {
                data = committed.data();
                head = committed.head;
                lastRequest = 0;
            }
            PendingWork work = PendingWork.requestAfter(committed, lastRequest);
            long timerMillis = PendingWork.firstTimerMillis(data);
            if ((work == null && timerMillis == Long.MAX_VALUE) || !readTime()) {
                break;
            }
            if (timerMillis != Long.MAX_VALUE && (work == null || !inherited.wasRunning(work))) {
                // The announced command is first, because the next outcome replaces the announcement.
                PendingWork timer = PendingWork.firstTimer(data);
                boolean isNext = timerMillis <= clockMillis && (work == null || timerMillis <= work.dueMillis);
                work = isNext || inherited.wasRunning(timer) ? timer : work;
            }
            if (work == null) {
                setAlarm(timerMillis);
                break;
            } else if (refusal != null && refusal.id.equals(work.id)) {
                add(work, CommandEffect.rejected(refusal.reason), true);
            } else if (work.waitedMillis(committed, clockMillis) > deadline.toMillis()) {
                String reason = "The command has waited for more than " + deadline.toMillis()
                        + " ms, and had no effect. Look for slow commands in the log of the leader, or send fewer";
                add(work, CommandEffect.none(RequestCodec.Reply.OVERLOADED.withText(reason)), false);
            } else if (inherited.wasRunning(work)) {
                add(work, CommandEffect.rejected(InheritedWork.REASON), true);
            } else if (inherited.contains(work)
                    && (inFlight > 0 || !head.running().equals(work.id))) {
                if (!head.running().equals(work.id)) {
                    propose(work.id);
                }
                break;
            } else {
                inherited.count();
                running = new Running(
                        work,
                        new UserCall(work.input(data), surroundings.clock().nanoTime()),
                        timeMillis);
                tickLater();
                return running;
            }
        }
        working = false;
        if (inFlight < BUSY_IN_FLIGHT) {
            flush();
        }
        return null;
    }

    /** Returns false if the time of the group is unknown. The runner then wakes at the end of the request. */
    private boolean readTime() {
        if (timeRequest != null && !timeRequest.isDone()) {
            return false;
        }
        CompletableFuture<Instant> request = groupTime.get();
        if (!request.isDone() || request.isCompletedExceptionally()) {
            timeRequest = request;
            request.whenComplete(
                    (time, failure) -> surroundings.clock().after(failure == null ? 0 : RETRY_NANOS, this::wake));
            return false;
        }
        clockMillis = request.join().toEpochMilli();
        clockNanos = surroundings.clock().nanoTime();
        inherited.timeIs(clockMillis);
        long latestMillis = Math.max(timeMillis, head.timeMillis());
        timeMillis = latestMillis - clockMillis > MAX_SKEW_MILLIS ? clockMillis : Math.max(clockMillis, latestMillis);
        return true;
    }

    /** Returns false if the call was abandoned. Another thread has then taken over. */
    private synchronized boolean finish(Running ended, CommandEffect effect) {
        if (ended.call.isAbandoned()) {
            return false;
        }
        running = null;
        add(ended.work, withinLimits(ended.work, effect), false);
        return true;
    }

    private CommandEffect withinLimits(PendingWork work, CommandEffect effect) {
        boolean ofListener = work.request[1] == OutcomeMachine.LISTENER_COMMAND;
        if (!effect.events.isEmpty() && machine.version().events().bytes() >= (ofListener ? 2 : 1) * MAX_EVENT_BYTES) {
            return CommandEffect.none(RequestCodec.Reply.OVERLOADED.withText(
                    "The backlog of events is full, and the command had no effect. Check the listener, whose errors are"
                            + " in the log of the leader, or drop an event with Replicated.dropEvent"));
        }
        // The size of the changes is an upper limit for the growth, so most commands need no exact size.
        if (data.bytes() + effect.size() + effect.changes.size() * RowMap.costOf("", effect.reply)
                > bounds.stateBytes) {
            long bytes = work.input(data).with(effect.changes).bytes();
            if (bytes > bounds.stateBytes && bytes > data.bytes()) {
                return CommandEffect.rejected("The state would have " + bytes + " bytes, and maxStateBytes is "
                        + bounds.stateBytes + ". Remove rows, or raise that limit and the heap of all members");
            }
        }
        return effect;
    }

    private void add(PendingWork work, CommandEffect ran, boolean harmful) {
        if (recovering) {
            return;
        }
        long nowMillis =
                clockMillis + TimeUnit.NANOSECONDS.toMillis(surroundings.clock().nanoTime() - clockNanos);
        CommandEffect effect = work.completed(ran, data, nowMillis, harmful);
        if (batch.bytes() + effect.size() > maxBatchBytes) {
            flush();
        }
        data = data.with(effect.changes);
        lastRequest = Math.max(lastRequest, work.number);
        batch.add(work.id, work.number, effect);
        if (batch.commands.size() >= MAX_BATCH_COMMANDS || batch.bytes() > maxBatchBytes) {
            flush();
        }
    }

    private void flush() {
        if (!batch.commands.isEmpty()) {
            propose("");
        }
    }

    /** @param runsNext the id of the inherited command that runs after this outcome, or empty */
    private void propose(String runsNext) {
        if (recovering) {
            return;
        }
        BatchOutcome.Id previous = head.id();
        head = new BatchOutcome.Head(new BatchOutcome.Id(leadership.term(), ++lastSequence), timeMillis, runsNext);
        byte[] entry = batch.build(previous, head).encode();
        List<String> commands = batch.commands;
        int size = entry.length;
        batch = new OutcomeBuilder();
        inFlight++;
        leadership.propose(entry).whenComplete((reply, failure) -> {
            try {
                ended(commands, size, reply, failure);
            } catch (Error e) {
                machine.fail(e);
            }
        });
    }

    private synchronized void ended(
            List<String> commands, int size, @Nullable SessionReply<byte[]> reply, @Nullable Throwable failure) {
        inFlight--;
        Throwable why = failure instanceof CompletionException ? failure.getCause() : failure;
        if (why instanceof CommandTooLargeException && !recovering && commands.size() == 1) {
            refusal = new Refusal(
                    commands.get(0),
                    "Its changes, events and result do not fit into one log entry. Change fewer rows in one command. "
                            + why.getMessage());
        } else if (why instanceof CommandTooLargeException && !recovering) {
            maxBatchBytes = Math.min(maxBatchBytes, size / 2);
        }
        recovering |= reply == null || !OutcomeMachine.wasApplied(reply);
        if (!recovering) {
            wake();
        } else if (inFlight == 0 && leadership.isActive()) {
            surroundings.clock().after(RETRY_NANOS, this::recover);
        }
    }

    private synchronized void recover() {
        if (running != null) {
            surroundings.clock().after(RETRY_NANOS, this::recover); // It runs on the data that is discarded.
        } else {
            batch = new OutcomeBuilder();
            recovering = false;
            wake();
        }
    }

    private void setAlarm(long dueMillis) {
        // The limit lets the runner notice that the clock was set.
        long atMillis = Math.min(dueMillis, clockMillis + MAX_ALARM_MILLIS);
        if (atMillis < alarmMillis) {
            alarmMillis = atMillis;
            surroundings.clock().after(TimeUnit.MILLISECONDS.toNanos(atMillis - clockMillis), () -> ring(atMillis));
        }
    }

    private synchronized void ring(long atMillis) {
        if (alarmMillis == atMillis) {
            alarmMillis = Long.MAX_VALUE;
            wake();
        }
    }

    private void tickLater() {
        if (!ticking) {
            ticking = true;
            surroundings.clock().after(TICK_NANOS, this::tick);
        }
    }

    /** Proposes the commands that wait for a slow one, and abandons a command at its time limit. */
    private synchronized void tick() {
        ticking = false;
        Running slow = running;
        if (slow == null) {
            return;
        }
        flush();
        if (surroundings.clock().nanoTime() - slow.call.startNanos < bounds.commandTime.toNanos()) {
            tickLater();
            return;
        }
        String reason = "It has not returned within " + bounds.commandTime.toMillis()
                + " ms. Do less in one command, or raise commandTimeLimit";
        LOG.warn("A command was abandoned. If it ignores the interrupt, its thread runs until a restart. {}", reason);
        slow.call.abandon();
        running = null;
        working = false;
        refusal = new Refusal(slow.work.id, reason);
        add(slow.work, CommandEffect.rejected(reason), true);
        wake();
    }
}
