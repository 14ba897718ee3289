package io.jangada.coordination.client;

import io.jangada.api.ForwardingNode;
import io.jangada.api.RaftNode;
import io.jangada.api.ReadLevel;
import io.jangada.coordination.state.CoordinationState;
import io.jangada.coordination.state.GroupAnswer;
import io.jangada.coordination.state.GroupRequest;
import io.jangada.core.model.Membership;
import io.jangada.session.SessionClock;
import io.jangada.session.SessionReply;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A node whose reads can wait for a change. A read of a {@link GroupRequest.Held} query without news completes when its
 * topic changes. So a {@code RemoteServer} on this node notifies its clients with its usual protocol.
 */
public final class HeldQueries extends ForwardingNode<SessionReply<GroupAnswer>> {
    private static final long LONGEST_HOLD_MILLIS = 60_000;

    private record Attempt<Q>(Q result, @Nullable CompletableFuture<Void> change) {}

    private final CoordinationState state;
    private final SessionClock clock;
    private final NewGroupWait newGroup;

    /** The latest query if it had no news. Only the thread that applies commands uses it. */
    private GroupRequest.@Nullable Held withoutNews;

    public HeldQueries(
            RaftNode<SessionReply<GroupAnswer>> node,
            CoordinationState state,
            SessionClock clock,
            NewGroupWait newGroup) {
        super(node);
        this.newGroup = newGroup;
        this.state = state;
        this.clock = clock;
    }

    /** Returns the node without held reads. A session passes the timeout of each attempt only to that one. */
    public RaftNode<SessionReply<GroupAnswer>> plain() {
        return node();
    }

    /** Runs a task after each restore that starts a wait. Only a restore wakes a topic that no command has. */
    void afterEachRestore(Runnable task) {
        state.wakeups().next(task).thenRun(() -> {
            afterEachRestore(task);
            if (state.restoreWaitMillis() > 0) {
                clock.after(1, task);
            }
        });
    }

    /** Answers the bytes of a remote client, inside a read. */
    public byte[] answer(byte[] query) {
        try {
            GroupRequest request = GroupRequest.decode(query);
            GroupAnswer answer = answer(request);
            return GroupAnswer.CODEC.encode(
                    request instanceof GroupRequest.GetNewGroupWait ? newGroup.withLimit(answer) : answer);
        } catch (IOException e) {
            return GroupAnswer.CODEC.encode(CoordinationState.unreadable(e));
        }
    }

    GroupAnswer answer(GroupRequest query) {
        if (query instanceof GroupRequest.GetTime) {
            CompletableFuture<Instant> time = groupTime();
            return time.isDone() && !time.isCompletedExceptionally()
                    ? new GroupAnswer(GroupAnswer.Status.DONE, time.join().toEpochMilli(), null, List.of())
                    : new GroupAnswer(GroupAnswer.Status.WAITING, 0, null, List.of());
        } else if (query instanceof GroupRequest.GetVoters) {
            Membership members = status().raft().currentMembership();
            List<GroupAnswer.Row> rows = members.members().stream()
                    .filter(members::isVoter)
                    .map(voter -> new GroupAnswer.Row(members.infoOf(voter).address(), null, 0, 0))
                    .toList();
            return new GroupAnswer(GroupAnswer.Status.DONE, 0, null, rows);
        }
        GroupAnswer answer = query instanceof GroupRequest.GetNewGroupWait
                ? newGroup.answer(state, clock.nanoTime())
                : state.query(query);
        if (query instanceof GroupRequest.Held held && answer.status() == GroupAnswer.Status.WAITING) {
            withoutNews = held;
        }
        return answer;
    }

    @Override
    public <Q> CompletableFuture<Q> read(ReadLevel level, Supplier<? extends Q> query) {
        return node().<Attempt<Q>>read(level, () -> attempt(query))
                .thenCompose(first -> first.change == null
                        ? CompletableFuture.completedFuture(first.result)
                        : first.change.thenCompose(changed -> node().<Q>read(ReadLevel.LOCAL, query)));
    }

    /** Runs between two commands, so no change comes between the answer and the start of the wait. */
    private <Q> Attempt<Q> attempt(Supplier<? extends Q> query) {
        withoutNews = null;
        Q result = query.get();
        GroupRequest.Held held = withoutNews;
        if (held == null) {
            return new Attempt<>(result, null);
        }
        CompletableFuture<Void> change = state.wakeups().next(held.topic());
        long millis = Math.max(1, Math.min(held.holdMillis(), LONGEST_HOLD_MILLIS));
        clock.after(TimeUnit.MILLISECONDS.toNanos(millis), () -> change.complete(null));
        return new Attempt<>(result, change);
    }
}
