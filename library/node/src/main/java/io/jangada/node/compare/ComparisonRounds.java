package io.jangada.node.compare;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.api.StateComparison;
import io.jangada.api.spi.SnapshotStore;
import io.jangada.core.RaftStatus;
import io.jangada.core.event.Event;
import io.jangada.core.internal.ReplicaIncarnation;
import io.jangada.core.message.StateNotice;
import io.jangada.core.message.StateNotice.Kind;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.core.notice.Notice;
import io.jangada.node.duty.Turn;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts comparisons, and acts on their results. Only for the thread of the loop.
 *
 * <p>The leader appends a mark. Each member computes its digest at that entry, sends it to all others, and judges the
 * digests itself. So a wrong leader is found like any other member.
 */
final class ComparisonRounds {
    private static final Logger LOG = LoggerFactory.getLogger(ComparisonRounds.class);

    /** The estimated cost of a state that this node has not read yet. Only routine comparisons wait for it. */
    private static final long NANOS_PER_BYTE = 10;

    /** The action gets null if the request fails. */
    private record Waiting(
            long afterIndex, long sinceNanos, long deadlineNanos, BiConsumer<@Nullable StateComparison, Turn> action) {}

    private final List<Waiting> waiting = new ArrayList<>();
    private final LocalDigests local;
    private final DigestExchange exchange;
    private final Divergence divergence;
    private final Disputes disputes;
    private final OwnVerdict verdict;
    private final ComparisonTimer afterLoad;
    private final ComparisonTimer routine;
    private final ComparisonBudget budget;
    private final ReplicaChecks.Parts parts;
    private Membership members = Membership.NONE;
    private LogPosition appended = new LogPosition(0, 0);
    private @Nullable StateComparison published;
    private long nextId;
    private long comparedIndex;
    private long busyAtNanos = Long.MIN_VALUE;
    private long askAtNanos = Long.MIN_VALUE;
    private boolean hasNews;

    /** True once this node is outvoted. It stops before it could send the digest of a further mark. */
    private boolean stops;

    ComparisonRounds(NodeId self, LocalDigests local, ReplicaChecks.Parts parts, long firstId) {
        this.local = local;
        this.verdict = new OwnVerdict(parts.marks());
        this.exchange = new DigestExchange(local, verdict);
        this.divergence = new Divergence(self);
        this.disputes = new Disputes(parts.marks());
        this.afterLoad = new ComparisonTimer(false, parts.budget(), () -> 0);
        this.routine = new ComparisonTimer(true, parts.budget(), () -> costNanos(parts.snapshots()));
        this.budget = parts.budget();
        this.parts = parts;
        this.nextId = firstId;
    }

    OwnVerdict verdict() {
        return verdict;
    }

    private long costNanos(SnapshotStore snapshots) {
        AppliedMark latest = local.latest();
        return latest != null && latest.progress() == Kind.DIGEST
                ? latest.costNanos()
                : NANOS_PER_BYTE
                        * snapshots.newest().map(SnapshotMeta::sizeBytes).orElse(0L);
    }

    /** Requests a comparison after an index. It also fails if no mark arrives within the request timeout. */
    void request(long afterIndex, long deadlineNanos, Turn turn, BiConsumer<@Nullable StateComparison, Turn> action) {
        waiting.add(new Waiting(afterIndex, turn.nowNanos(), deadlineNanos, action));
    }

    void receive(StateNotice notice, Turn turn) {
        if (notice.kind() == Kind.MARK_REQUEST) {
            appendMark(notice.value(), turn);
        } else if (turn.members().isMember(notice.from())) {
            hasNews = true;
            exchange.receive(notice, turn);
        }
    }

    void receive(NodeId from, Notice.TableDigest table, Turn turn) {
        if (turn.members().isMember(from)) {
            hasNews = true;
            exchange.receive(from, table);
        }
    }

    /** Returns whether the state of this node may be wrong, also if no majority has decided that. */
    boolean isSuspect(Turn turn) {
        return verdict.isOutvoted()
                || (published != null && published.suspects().contains(turn.self()));
    }

    String describeDisputes() {
        return disputes.describe();
    }

    /** See {@link Divergence#isChosenBy}. */
    boolean isChosen(Turn turn, Set<NodeId> receivers) {
        return !verdict.isOutvoted() && divergence.isChosenBy(turn.members(), receivers);
    }

    /** A new mark cancels the digests of the previous one, so it waits for them. */
    private void appendMark(long afterIndex, Turn turn) {
        RaftStatus before = turn.status();
        boolean hasMark = appended.term() == before.term() && appended.index() > Math.min(afterIndex, comparedIndex);
        if (before.leads() && !hasMark && !exchange.isOpen()) {
            turn.step(new Event.AppendMark(nextId++));
            if (turn.status().lastIndex() > before.lastIndex()) {
                appended = new LogPosition(before.lastIndex() + 1, before.term());
            }
        }
    }

    /** Evaluates the digests, and ends the requests that have their result or are overdue. */
    void judge(Turn turn) {
        if (members.isNone() && !disputes.stored().isEmpty()) {
            divergence.resume(
                    disputes.stored().stream().filter(turn.members()::isMember).toList(),
                    turn.status().commitIndex());
        }
        forgetFormer(turn.members());
        if (exchange.hasNewMark()) {
            budget.started(local.latest(), turn.nowNanos() + 5 * turn.electionNanos());
        }
        if (exchange.isOpen()) {
            busyAtNanos = turn.nowNanos();
        }
        StateComparison result = hasNews || exchange.isOpen() || exchange.hasNewMark() ? exchange.advance(turn) : null;
        hasNews = false;
        boolean wrong = result != null && result.decided() && result.suspects().contains(turn.self());
        if (result != null && (result.decided() || !exchange.isOpen())) {
            divergence.add(result);
            verdict.add(result, exchange, turn);
        }
        if (!members.isNone()) {
            disputes.store(divergence.disputed());
        }
        report(turn);
        if (result != null && (wrong || !exchange.isOpen())) {
            comparedIndex = result.index();
            askAtNanos = turn.nowNanos();
            end(each -> each.afterIndex < result.index(), result, turn);
        }
        if (wrong) {
            stops = true;
            String why = String.valueOf(result);
            parts.marks().afterwards(() -> turn.fail(why, new IllegalStateException(why)));
        }
        if (!waiting.isEmpty()) {
            end(each -> isOverdue(each, turn), null, turn);
        }
    }

    private boolean isOverdue(Waiting request, Turn turn) {
        return turn.nowNanos() >= request.deadlineNanos
                || (!exchange.isOpen()
                        && turn.nowNanos() - Math.max(request.sinceNanos, busyAtNanos) > turn.patienceNanos());
    }

    private void end(Predicate<Waiting> test, @Nullable StateComparison result, Turn turn) {
        List<Waiting> ended = waiting.stream().filter(test).toList();
        waiting.removeIf(test);
        ended.forEach(each -> each.action.accept(result, turn));
    }

    private void forgetFormer(Membership next) {
        if (!members.equals(next)) {
            for (NodeId member : members.members()) {
                long before = members.infoOf(member).incarnation();
                long after = next.infoOf(member).incarnation();
                if (!next.isMember(member) || (before != after && ReplicaIncarnation.hasReturned(after))) {
                    exchange.forget(member);
                    divergence.forget(member);
                }
            }
            members = next;
        }
    }

    private void report(Turn turn) {
        StateComparison known = published;
        StateComparison found = divergence.current();
        if (found == null && verdict.isOutvoted()) {
            found = new StateComparison(
                    local.loadedIndex(), List.of(turn.self()), List.of(turn.self()), true, List.of());
        }
        published = found;
        if (!Objects.equals(known, found)) {
            parts.status().setDivergence(found);
            if (found != null && (known == null || !known.suspects().equals(found.suspects()))) {
                LOG.error(inGroup("node {}: {}"), turn.self(), found);
                parts.observers().publish(found);
            }
        }
    }

    /** Asks for a mark if one is needed. Returns the time of the next turn. */
    long start(Turn turn) {
        if (stops) {
            return Long.MAX_VALUE;
        }
        RaftStatus status = turn.status();
        runTimers(status, turn);
        long dueNanos = Math.min(afterLoad.dueNanos(), routine.dueNanos());
        long afterIndex = local.loadedIndex();
        for (int i = 0; i < waiting.size(); i++) {
            Waiting each = waiting.get(i);
            dueNanos = Math.min(dueNanos, each.deadlineNanos);
            afterIndex = Math.max(afterIndex, each.afterIndex);
        }
        // The others do not answer for an old mark that this node has replayed.
        if (!waiting.isEmpty()
                && (!exchange.isOpen() || exchange.markIndex() <= afterIndex)
                && turn.nowNanos() >= askAtNanos) {
            askAtNanos = turn.retryAtNanos();
            if (status.leads()) {
                appendMark(afterIndex, turn);
            } else if (!status.leader().isNone()) {
                StatePeers.send(turn, status.leader(), Kind.MARK_REQUEST, 0, 0, afterIndex);
            }
        }
        return waiting.isEmpty() && !exchange.isOpen() ? dueNanos : Math.min(dueNanos, turn.retryAtNanos());
    }

    /** A group whose state is compared and does not change has no timer, so it stays idle. */
    private void runTimers(RaftStatus status, Turn turn) {
        boolean possible = local.isSupported()
                && !status.leader().isNone()
                && members.voters().size() + members.learners().size() > 1;
        boolean due = verdict.isAwaited() || (verdict.neededIndex() >= 0 && comparedIndex < local.loadedIndex());
        boolean loaded = due && possible && local.hasState();
        if (due && !loaded && local.isProbed() && !status.leader().isNone()) {
            // Without digests, a state or a second member, there is nothing to compare.
            verdict.impossible(null);
        }
        if (afterLoad.fires(loaded, local.latest(), turn) && verdict.beginAttempt()) {
            long afterIndex = Math.max(Math.max(local.loadedIndex(), comparedIndex), verdict.neededIndex());
            request(afterIndex, Long.MAX_VALUE, turn, (result, ended) -> verdict.attemptEnded());
        }
        if (routine.fires(possible && status.leads() && local.hasChanged(), null, turn)) {
            appendMark(Long.MAX_VALUE, turn);
        }
    }
}
