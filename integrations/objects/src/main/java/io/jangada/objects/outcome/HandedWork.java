package io.jangada.objects.outcome;

import static java.util.Objects.requireNonNull;

import io.jangada.objects.outcome.HandedRequest.Kind;
import io.jangada.objects.outcome.HandedRequest.Name;
import io.jangada.objects.outcome.InheritedWork.Clearance;
import io.jangada.session.SessionReply;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Selects the handed requests that the {@link TransactionRunner} may run, which guards it with its lock.
 *
 * <p>Only outcomes execute such commands, and each outcome names its predecessor. So the committed sessions and the own
 * outcomes in flight show exactly which commands have run before the next one.
 *
 * <p>A repeated request may have ended the JVM of a leader. It runs only after a row that announces it is committed,
 * and a later leader that finds this row rejects it.
 */
final class HandedWork {
    /** The announced commands by their ids. A row has the term of its leader. */
    static final String ANNOUNCED = "announced";

    private static final int MAX_GROUP_COMMANDS = 256;

    private final HandedQueue queue;
    private final OutcomeMachine machine;
    private final LongSupplier nanoTime;
    private final byte[] ownTerm;

    /** For each session with an uncommitted command, the latest sequence number that has run. */
    private final Map<Long, Long> ahead = new HashMap<>();

    private Deque<HandedRequest> waiting = new ArrayDeque<>();

    /**
     * A group costs a commit, and is rejected as a whole. So its size doubles while it runs faster than that commit.
     */
    private int groupSize = 1;

    /** The time of the latest announcement, or of the start of the latest announced command. */
    private long sinceNanos;

    /** The wait for the latest announcement, which is negative until its end, and the time of its commands. */
    private long waitedNanos = -1;

    private long ranNanos;

    HandedWork(HandedQueue queue, OutcomeMachine machine, LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.queue = queue;
        this.machine = machine;
        this.ownTerm = ByteBuffer.allocate(Long.BYTES).putLong(queue.term).array();
    }

    /** Returns the next request. Removes those that must not run. */
    @Nullable
    HandedRequest next() {
        while (true) {
            if (waiting.isEmpty()) {
                waiting = queue.takeAll(waiting);
            }
            HandedRequest first = waiting.peek();
            if (first == null) {
                return null;
            }
            long latest = ahead.getOrDefault(first.name.session(), 0L);
            SessionReply<byte[]> reply = machine.replyTo(first.name, first.acknowledged, latest);
            // The origin gets the result of such a command when it applies the outcome.
            boolean hasRun = reply instanceof SessionReply.Done || (isOpen(reply) && first.name.sequence() <= latest);
            if (!hasRun && reply == null && first.kind != Kind.QUERY) {
                return first;
            } else if (!hasRun) {
                queue.decline(first);
            }
            waiting.remove();
        }
    }

    private static boolean isOpen(@Nullable SessionReply<byte[]> reply) {
        return reply == null || reply instanceof SessionReply.Refused;
    }

    private boolean isOpen(Name name) {
        return isOpen(machine.replyTo(name, 0, 0));
    }

    /** Returns whether the {@link #next} request may run. */
    Clearance clearanceOf(PendingWork work, TableSet data, ObjectVersion committed) {
        byte[] announcer = data.table(ANNOUNCED).rows().get(work.id);
        if (announcer == null) {
            return waiting.element().kind == Kind.REPEATED ? Clearance.ANNOUNCE : Clearance.RUN;
        } else if (!Arrays.equals(announcer, ownTerm)) {
            return Clearance.REJECT;
        } else if (!committed.data().table(ANNOUNCED).rows().containsKey(work.id)) {
            return Clearance.WAIT;
        }
        long nowNanos = nanoTime.getAsLong();
        waitedNanos = waitedNanos < 0 ? nowNanos - sinceNanos : waitedNanos;
        sinceNanos = nowNanos;
        return Clearance.RUN;
    }

    /** Returns changes that announce the next repeated requests, and remove the rows that no caller can need. */
    List<TableSet.Change> announce(TableSet data, long maxBytes) {
        if (waitedNanos >= 0) {
            groupSize = Math.clamp(ranNanos > waitedNanos ? groupSize / 2 : 2L * groupSize, 1, MAX_GROUP_COMMANDS);
        }
        sinceNanos = nanoTime.getAsLong();
        waitedNanos = -1;
        ranNanos = 0;
        SharedTree<byte[]> announced = data.table(ANNOUNCED).rows();
        List<TableSet.Change> changes = new ArrayList<>();
        waiting.stream()
                .filter(each -> each == waiting.peek() || (each.kind == Kind.REPEATED && isOpen(each.name)))
                .filter(each -> !announced.containsKey(each.name.id()))
                .limit(groupSize)
                .forEach(each -> changes.add(new TableSet.Change(ANNOUNCED, each.name.id(), ownTerm)));
        announced.keySet().stream()
                .filter(id -> !isOpen(Name.of(id)))
                .forEach(id -> changes.add(new TableSet.Change(ANNOUNCED, id, null)));
        return changes.subList(0, Math.clamp(maxBytes / changes.getFirst().size(), 1, changes.size()));
    }

    /** Adds the removal of its announcement to the effect of the {@link #next} request. */
    CommandEffect completed(PendingWork work, CommandEffect effect, TableSet data) {
        if (!data.table(ANNOUNCED).rows().containsKey(work.id)) {
            return effect;
        }
        ranNanos += nanoTime.getAsLong() - sinceNanos;
        List<TableSet.Change> changes = new ArrayList<>(effect.changes);
        changes.add(new TableSet.Change(ANNOUNCED, work.id, null));
        return new CommandEffect(effect.reply, changes, effect.events);
    }

    /** Removes the {@link #next} request, because it has a reply. */
    HandedRequest take() {
        HandedRequest request = requireNonNull(waiting.poll());
        ahead.put(request.name.session(), request.name.sequence());
        return request;
    }

    /** Records that the sessions have these commands. */
    void committed(List<BatchOutcome.Answer> answers) {
        for (int i = 0; i < answers.size(); i++) {
            Name name = answers.get(i).name;
            if (i + 1 == answers.size() || answers.get(i + 1).name.session() != name.session()) {
                ahead.remove(name.session(), name.sequence());
            }
        }
    }

    /** Continues on the committed version. */
    void reset() {
        ahead.clear();
    }

    /** Declines the waiting requests, because the leader cannot commit their outcomes. */
    void declineAll(boolean exceptNext) {
        HandedRequest kept = exceptNext ? waiting.poll() : null;
        waiting.forEach(queue::decline);
        waiting.clear();
        queue.takeAll(new ArrayDeque<>()).forEach(queue::decline);
        if (kept != null) {
            waiting.add(kept);
        }
    }
}
