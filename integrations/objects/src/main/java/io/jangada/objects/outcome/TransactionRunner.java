package io.jangada.objects.outcome;

import io.jangada.api.Leadership;
import io.jangada.api.error.RaftException;
import io.jangada.objects.outcome.CommandEffect.Harm;
import io.jangada.objects.outcome.InheritedWork.Clearance;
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
    private static final int MAX_BATCH_COMMANDS = 512;
    private static final int MAX_BATCH_BYTES = 256 << 10;
    private static final int MAX_IN_FLIGHT = 6;

    /** With this many outcomes in flight, only a full batch is proposed. */
    private static final int BUSY_IN_FLIGHT = 2;

    private static final long TICK_NANOS = 50_000_000;
    private static final long RETRY_NANOS = 200_000_000;
    private static final long MAX_ALARM_MILLIS = 10_000;
    private static final String OPEN_REQUEST = "It was sent before the group had the entry UPGRADE, or by a client of"
            + " release 0.7.0 or older. Upgrade such a client, and send it again";

    /** The code of the user. */
    public interface Program {
        /** Runs a command on a copy of the data of the call. It never throws an exception. */
        CommandEffect run(byte[] request, UserCall call, long nowMillis);

        /** Returns whether commands can run on this data. If not, the runner waits for the next call of wake. */
        default boolean accepts(TableSet data) {
            return true;
        }

        /** Reports that the effect of the latest run exceeds a limit, and is discarded. */
        default void rejected() {}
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
    private final long deadlineMillis;
    private final Surroundings surroundings;
    private final InheritedWork inherited;
    private final HandedQueue queue;
    private final HandedWork handed;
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
            HandedQueue queue,
            Program program,
            Bounds bounds,
            Duration deadline,
            Surroundings surroundings) {
        this.leadership = leadership;
        this.machine = machine;
        this.program = program;
        this.bounds = bounds;
        this.deadlineMillis = deadline.toMillis();
        this.surroundings = surroundings;
        this.clock = new CommandClock(groupTime, surroundings.clock());
        this.limit = new StateLimit(machine, bounds.stateBytes);
        this.inherited = new InheritedWork(machine.version().head);
        this.queue = queue;
        this.handed = new HandedWork(queue, machine, surroundings.clock()::nanoTime);
    }

    /** Begins the work, which ends with the leadership. */
    public void start() {
        queue.onArrival(this::wake);
        leadership.ended().thenRun(this::stop);
        wake();
    }

    private synchronized void stop() {
        recovering = true;
        queue.close();
        declineWaiting();
    }

    private void declineWaiting() {
        discardBatch();
        handed.declineAll(running != null && isHanded(running.work));
    }

    private void discardBatch() {
        batch.handed.forEach(queue::decline);
        batch = new OutcomeBuilder();
    }

    /** Looks for work, in another thread. */
    public synchronized void wake() {
        if (recovering) {
            declineWaiting();
        } else if (!working && leadership.isActive()) {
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
            if (inFlight == 0 && batch.commands == 0) {
                data = committed.data();
                head = committed.head;
                lastRequest = 0;
                limit.uncommittedEventBytes = 0;
                inherited.resetTo(head);
                handed.reset();
            }
            long nowNanos = surroundings.clock().nanoTime();
            PendingWork work = program.accepts(data) ? choose(committed, nowNanos) : null;
            if (work == null) {
                break;
            } else if (work.number > 0) {
                add(work, CommandEffect.rejected(OPEN_REQUEST));
                continue;
            }
            Clearance clearance =
                    isHanded(work) ? handed.clearanceOf(work, data, committed) : inherited.clearanceOf(work, committed);
            CommandEffect rejection = rejectionOf(work, clearance);
            if (rejection != null) {
                add(work, rejection);
            } else if (clearance == Clearance.ANNOUNCE) {
                announce(work);
            } else if (clearance == Clearance.WAIT) {
                break;
            } else {
                inherited.count(work);
                running = new Running(work, new UserCall(work.input(data), nowNanos), clock.commandMillis);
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

    private static boolean isHanded(PendingWork work) {
        return work.number == PendingWork.HANDED;
    }

    /** Returns the next command, or null. The runner wakes when the time is known, and when a timer is due. */
    private @Nullable PendingWork choose(ObjectVersion committed, long nowNanos) {
        PendingWork open = PendingWork.requestAfter(committed, lastRequest);
        PendingWork timer = PendingWork.firstTimer(data);
        HandedRequest direct = handed.next();
        inherited.trim(timer);
        if (open != null || timer != null || direct != null) {
            if (!clock.read(head.timeMillis(), nowNanos, this::wake)) {
                return null;
            }
            inherited.timeIs(clock.groupMillis);
        }
        PendingWork request = null;
        // The announced timers precede all runs, so that no command can schedule a timer among them.
        if (open != null || inherited.wasRunning()) {
            return open != null ? open : timer;
        } else if (direct != null) {
            long arrivalMillis = clock.groupMillis - TimeUnit.NANOSECONDS.toMillis(nowNanos - direct.arrivalNanos);
            request = PendingWork.handed(direct.name.id(), arrivalMillis, direct.request);
        }
        PendingWork due = timer != null && timer.dueMillis <= clock.groupMillis ? timer : null;
        PendingWork work = turns.choose(request, due, nowNanos);
        if (work == null && timer != null) {
            setAlarm(timer.dueMillis);
        }
        return work;
    }

    private @Nullable CommandEffect rejectionOf(PendingWork work, Clearance clearance) {
        if (clearance == Clearance.REJECT) {
            return CommandEffect.rejected(InheritedWork.REASON).harming(Harm.MAY_END_JVM);
        } else if (refusal != null && refusal.id.equals(work.id)) {
            return CommandEffect.rejected(refusal.reason).harming(Harm.MAY_STALL);
        } else if (isHanded(work) && clock.groupMillis - work.dueMillis > deadlineMillis) {
            return CommandEffect.none(RequestCodec.Reply.OVERLOADED.withText("The command has waited for more than "
                    + deadlineMillis + " ms, and had no effect. Look for slow commands in the log of the leader, or"
                    + " send fewer"));
        }
        return null;
    }

    private void announce(PendingWork work) {
        flush();
        if (recovering) {
            return;
        } else if (isHanded(work)) {
            change(handed.announce(data, roomBytes()));
        } else {
            inherited.announce(work, data);
        }
        propose();
    }

    private void change(List<TableSet.Change> changes) {
        data = data.with(changes);
        batch.change(changes);
    }

    /** Returns false if the call was abandoned. Another thread has then taken over. */
    private synchronized boolean finish(Running ended, CommandEffect effect) {
        if (ended.call.isAbandoned()) {
            return false;
        }
        running = null;
        CommandEffect checked = limit.check(ended.work, effect, data);
        if (!checked.equals(effect)) {
            program.rejected();
        }
        add(ended.work, checked);
        return true;
    }

    /** Returns the room for effects in one entry. */
    private long roomBytes() {
        return queue.maxEntryBytes
                - BatchOutcome.EMPTY_BYTES
                - StateLimit.CHANGE_BYTES
                - 3L * inherited.running().length();
    }

    /** Returns the whole effect of a command, with the changes of its timer or announcement. */
    private CommandEffect completed(PendingWork work, CommandEffect ran) {
        // A postponed timer must leave the announced range, also if the clock was set back.
        return isHanded(work)
                ? handed.completed(work, ran, data)
                : work.completed(ran, data, Math.max(clock.nowMillis(), inherited.announcedMillis()));
    }

    private void add(PendingWork work, CommandEffect ran) {
        if (recovering) {
            return;
        }
        long roomBytes = roomBytes() - BatchOutcome.Answer.HEADER_BYTES;
        CommandEffect effect = completed(work, ran);
        long bytes = effect.size() > roomBytes ? exactSizeOf(effect) : effect.size();
        if (bytes > roomBytes) {
            program.rejected();
            String reason = "Its changes, events and result have " + bytes
                    + " bytes, and do not fit into one log entry."
                    + " Change fewer rows in one command, or raise maxCommandBytes, which is " + queue.maxEntryBytes;
            effect = completed(work, CommandEffect.rejected(reason).harming(Harm.MAY_STALL));
        }
        long maxBytes = Math.min(roomBytes, MAX_BATCH_BYTES);
        HandedRequest request = isHanded(work) ? handed.take() : null;
        if (batch.bytes() + bytes > maxBytes) {
            flush();
        }
        data = data.with(effect.changes);
        lastRequest = Math.max(lastRequest, work.number);
        limit.uncommittedEventBytes += effect.eventBytes();
        if (request != null) {
            batch.add(request, effect);
        } else {
            batch.add(work.number, effect);
        }
        if (batch.commands >= MAX_BATCH_COMMANDS || batch.bytes() > maxBytes) {
            flush();
        }
    }

    private static long exactSizeOf(CommandEffect effect) {
        OutcomeBuilder alone = new OutcomeBuilder();
        alone.add(1, effect);
        BatchOutcome.Head first = BatchOutcome.Head.FIRST;
        return (long) alone.build(first.id(), first).encode().length + Integer.BYTES - BatchOutcome.EMPTY_BYTES;
    }

    private void flush() {
        if (batch.commands > 0) {
            propose();
        }
    }

    private void propose() {
        if (recovering) {
            return;
        }
        change(limit.changesFor(data));
        inherited.trim(PendingWork.firstTimer(data));
        BatchOutcome.Id previous = head.id();
        head = new BatchOutcome.Head(
                new BatchOutcome.Id(leadership.term(), ++lastSequence), clock.commandMillis, inherited.running());
        OutcomeBuilder sent = batch;
        BatchOutcome outcome = sent.build(previous, head);
        batch = new OutcomeBuilder();
        inFlight++;
        machine.proposed.put(head.id(), new OutcomeMachine.Proposed(outcome, data));
        leadership.propose(outcome.encode()).whenComplete((reply, failure) -> {
            try {
                machine.proposed.remove(outcome.head().id());
                ended(sent, outcome, reply, failure instanceof CompletionException ? failure.getCause() : failure);
            } catch (Error e) {
                machine.fail(e);
            }
        });
    }

    private synchronized void ended(
            OutcomeBuilder sent, BatchOutcome outcome, @Nullable SessionReply<byte[]> reply, @Nullable Throwable why) {
        inFlight--;
        limit.uncommittedEventBytes -= sent.eventBytes;
        if (reply != null && OutcomeMachine.wasApplied(reply)) {
            handed.committed(outcome.answers());
        } else {
            recovering = true;
            if (reply != null || (why instanceof RaftException known && known.hadNoEffect())) {
                sent.handed.forEach(queue::decline);
            }
        }
        if (recovering && inFlight == 0 && leadership.isActive()) {
            surroundings.clock().after(RETRY_NANOS, this::recover);
        }
        wake();
    }

    private synchronized void recover() {
        if (running != null) {
            surroundings.clock().after(RETRY_NANOS, this::recover); // It runs on the data that is discarded.
        } else {
            discardBatch();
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
