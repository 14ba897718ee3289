package io.jangada.objects.outcome;

import io.jangada.api.Leadership;
import io.jangada.api.error.CommandTooLargeException;
import io.jangada.objects.outcome.CommandEffect.Harm;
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
    private static final int MAX_BATCH_COMMANDS = 256;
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

        /** Returns whether commands can run on this data. If not, the runner waits for the next call of wake. */
        default boolean accepts(TableSet data) {
            return true;
        }
    }

    /** The time limit of a command, and the size up to which the state may grow. */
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
    private final WorkTurns turns = new WorkTurns();
    private final CommandClock clock;
    private final StateLimit limit;

    /** The data after all proposed outcomes and the batch. */
    private TableSet data = TableSet.EMPTY;

    /** The head of the last proposed outcome. */
    private BatchOutcome.Head head = BatchOutcome.Head.FIRST;

    private OutcomeBuilder batch = new OutcomeBuilder();
    private long lastRequest;
    private long lastSequence;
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
        this.clock = new CommandClock(groupTime, surroundings.clock());
        this.limit = new StateLimit(machine, bounds.stateBytes);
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
            CommandEffect effect = program.run(next.work.request(), next.call, next.nowMillis);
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
                limit.uncommittedEventBytes = 0;
                inherited.resetTo(head.running());
            }
            if (!program.accepts(data)) {
                break;
            }
            PendingWork work = choose(committed);
            if (work == null) {
                break;
            } else if (inherited.wasRunning(work)) {
                add(work, CommandEffect.rejected(InheritedWork.REASON).harming(Harm.MAY_END_JVM));
            } else if (refusal != null && refusal.id.equals(work.id)) {
                add(work, CommandEffect.rejected(refusal.reason).harming(Harm.MAY_STALL));
            } else if (work.waitedMillis(committed, clock.groupMillis) > deadline.toMillis()) {
                String reason = "The command has waited for more than " + deadline.toMillis()
                        + " ms, and had no effect. Look for slow commands in the log of the leader, or send fewer";
                add(work, CommandEffect.none(RequestCodec.Reply.OVERLOADED.withText(reason)));
            } else if (inherited.contains(work) && !InheritedWork.isIn(inherited.running(), work)) {
                inherited.announce(work, committed, data);
                propose();
            } else if (inherited.contains(work) && !InheritedWork.isIn(committed.head.running(), work)) {
                break;
            } else {
                inherited.count(work);
                running = new Running(
                        work,
                        new UserCall(work.input(data), surroundings.clock().nanoTime()),
                        clock.commandMillis);
                running.call.isScheduled = work.number == 0;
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

    /** Returns the next command, or null. The runner wakes when the time is known, and when a timer is due. */
    private @Nullable PendingWork choose(ObjectVersion committed) {
        PendingWork request = PendingWork.requestAfter(committed, lastRequest);
        PendingWork timer = PendingWork.firstTimer(data);
        inherited.trim(request, timer);
        if (request != null || timer != null) {
            if (!clock.read(head.timeMillis(), this::wake)) {
                return null;
            }
            inherited.timeIs(clock.groupMillis);
        }
        // These are first, so that no command can schedule a timer among the announced ones.
        if (inherited.wasRunning(request) || inherited.wasRunning(timer)) {
            return inherited.wasRunning(request) ? request : timer;
        }
        PendingWork due = timer != null && timer.dueMillis <= clock.groupMillis ? timer : null;
        PendingWork work = turns.choose(request, due, surroundings.clock().nanoTime());
        if (work == null && timer != null) {
            setAlarm(timer.dueMillis);
        }
        return work;
    }

    /** Returns false if the call was abandoned. Another thread has then taken over. */
    private synchronized boolean finish(Running ended, CommandEffect effect) {
        if (ended.call.isAbandoned()) {
            return false;
        }
        running = null;
        add(ended.work, limit.check(ended.work, effect, data));
        return true;
    }

    private void add(PendingWork work, CommandEffect ran) {
        if (recovering) {
            return;
        }
        // A postponed timer must leave the announced range, also if the clock was set back.
        CommandEffect effect = work.completed(ran, data, Math.max(clock.nowMillis(), inherited.announcedMillis()));
        if (batch.bytes() + effect.size() > maxBatchBytes) {
            flush();
        }
        data = data.with(effect.changes);
        lastRequest = Math.max(lastRequest, work.number);
        limit.uncommittedEventBytes += effect.eventBytes();
        batch.add(work.id, work.number, effect);
        if (batch.commands.size() >= MAX_BATCH_COMMANDS || batch.bytes() > maxBatchBytes) {
            flush();
        }
    }

    private void flush() {
        if (!batch.commands.isEmpty()) {
            propose();
        }
    }

    private void propose() {
        if (recovering) {
            return;
        }
        List<TableSet.Change> newLimit = limit.changesFor(data);
        data = data.with(newLimit);
        batch.change(newLimit);
        inherited.trim(PendingWork.requestAfter(machine.version(), lastRequest), PendingWork.firstTimer(data));
        BatchOutcome.Id previous = head.id();
        head = new BatchOutcome.Head(
                new BatchOutcome.Id(leadership.term(), ++lastSequence), clock.commandMillis, inherited.running());
        byte[] entry = batch.build(previous, head).encode();
        List<String> commands = batch.commands;
        int size = entry.length;
        long eventBytes = batch.eventBytes;
        batch = new OutcomeBuilder();
        inFlight++;
        leadership.propose(entry).whenComplete((reply, failure) -> {
            try {
                ended(commands, size, eventBytes, reply, failure);
            } catch (Error e) {
                machine.fail(e);
            }
        });
    }

    private synchronized void ended(
            List<String> commands,
            int size,
            long eventBytes,
            @Nullable SessionReply<byte[]> reply,
            @Nullable Throwable failure) {
        inFlight--;
        limit.uncommittedEventBytes -= eventBytes;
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
        long clockMillis = clock.groupMillis;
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
        add(slow.work, CommandEffect.rejected(reason).harming(Harm.MAY_STALL));
        wake();
    }
}
