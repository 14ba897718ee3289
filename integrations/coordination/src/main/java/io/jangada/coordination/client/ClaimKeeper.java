package io.jangada.coordination.client;

import io.jangada.coordination.state.GroupAnswer;
import io.jangada.coordination.state.GroupRequest;
import io.jangada.session.SessionClock;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The claims of an instance. A claim stays here until the group has removed it, or its lease has ended. */
final class ClaimKeeper implements LeaseKeeper.Listener {
    private final GroupCalls calls;
    private final SessionClock loop;
    private final Consumer<OwnerLease> onGone;
    private final Map<Long, Claim> claims = new LinkedHashMap<>();

    /** The claims for which the group has answered that they wait. */
    private final Set<Claim> queued = new HashSet<>();

    final AtomicLong holding = new AtomicLong();
    final AtomicLong waiting = new AtomicLong();
    final AtomicLong acquisitions = new AtomicLong();
    final AtomicLong losses = new AtomicLong();

    private @Nullable OwnerLease lease;
    private long lastId;

    /** The latest token that a held query has returned in this lease. */
    private long seenToken;

    private boolean asksForGrants;

    /** True from a failed attempt to open a lease until the next lease, and while the group is new. */
    private boolean unreachable;

    private boolean draining;

    /** The reason why this instance has failed, or null. */
    private @Nullable String problem;

    ClaimKeeper(GroupCalls calls, SessionClock loop, Consumer<OwnerLease> onGone) {
        this.calls = calls;
        this.loop = loop;
        this.onGone = onGone;
    }

    void acquire(Claim claim) {
        claim.id = ++lastId;
        claims.put(claim.id, claim);
        waiting.incrementAndGet();
        if (problem != null) {
            remove(claim, new IllegalStateException(problem));
        } else if (draining && !holdingThreads().contains(claim.maker)) {
            remove(claim, GroupCalls.closedException());
        } else if (lease != null) {
            sendAcquire(claim, lease);
        } else if (unreachable && !claim.waits) {
            remove(claim, null);
        } else if (unreachable) {
            claim.delayed.complete(null);
        }
    }

    @Override
    public void unreachable() {
        if (!unreachable) {
            unreachable = true;
            claims.values().stream().filter(claim -> !claim.waits).toList().forEach(claim -> remove(claim, null));
        }
    }

    boolean isUnreachable() {
        return unreachable;
    }

    @Override
    public void opened(OwnerLease next) {
        lease = next;
        unreachable = false;
        seenToken = 0;
        asksForGrants = false;
        List.copyOf(claims.values()).forEach(claim -> sendAcquire(claim, next));
    }

    private void sendAcquire(Claim claim, OwnerLease in) {
        claim.lease = in;
        GroupRequest request = new GroupRequest.Acquire(
                in.owner, claim.id, claim.resource, claim.capacity, claim.permits, claim.waits, claim.thread);
        send(claim, in, request, answer -> {
            if (answer.status() == GroupAnswer.Status.REFUSED || answer.status() == GroupAnswer.Status.REJECTED) {
                remove(claim, answer.text() == null ? null : new IllegalStateException(answer.text()));
            } else if (claim.released) {
                sendRelease(claim, in);
            } else if (answer.status() == GroupAnswer.Status.DONE) {
                grant(claim, in, answer.number());
            } else if (!claim.isGranted()) {
                queued.add(claim);
                claim.delayed.complete(null);
                askForGrants(in);
            }
        });
    }

    /** Repeats a command until it has an answer or the lease ends. Either way, the claim is not left in the group. */
    private void send(Claim claim, OwnerLease in, GroupRequest request, Consumer<GroupAnswer> onAnswer) {
        if (!in.equals(lease)) {
            return;
        }
        GroupCalls.Pending command = calls.untilAnswered(request);
        claim.command = command;
        calls.whenDone(command.answer, (answer, failure) -> {
            if (!in.equals(lease)) {
                return;
            } else if (failure != null) {
                loop.after(ClientTimes.RETRY_NANOS, () -> send(claim, in, request, onAnswer));
            } else if (answer.status() == GroupAnswer.Status.GONE) {
                onGone.accept(in);
            } else {
                claim.command = null;
                onAnswer.accept(answer);
            }
        });
    }

    private void askForGrants(OwnerLease in) {
        if (asksForGrants || queued.isEmpty() || !in.equals(lease)) {
            return;
        }
        asksForGrants = true;
        calls.whenDone(
                calls.grants(new GroupRequest.AwaitGrants(in.owner, seenToken, calls.holdMillis)),
                (answer, failure) -> {
                    if (!in.equals(lease)) {
                        return;
                    }
                    asksForGrants = false;
                    if (failure != null || answer.status() == GroupAnswer.Status.REJECTED) {
                        loop.after(ClientTimes.RETRY_NANOS, () -> askForGrants(in));
                        return;
                    }
                    for (GroupAnswer.Row row : answer.rows()) {
                        seenToken = row.token();
                        Claim claim = claims.get(row.number());
                        if (claim != null) {
                            grant(claim, in, row.token());
                        }
                    }
                    askForGrants(in);
                });
    }

    /** If the lease has lapsed during a pause, the claim waits for the next one. */
    private void grant(Claim claim, OwnerLease in, long token) {
        if (in.isValid() && !claim.released && !claim.token.isDone()) {
            queued.remove(claim);
            waiting.decrementAndGet();
            holding.incrementAndGet();
            acquisitions.incrementAndGet();
            claim.token.complete(token);
        }
    }

    /** Removes a claim that is marked as released, whatever its state is. */
    void release(Claim claim) {
        if (!claims.containsKey(claim.id)) {
            return;
        }
        claim.token.complete(0L);
        if (lease == null) {
            remove(claim, null);
        } else if (claim.command == null) {
            sendRelease(claim, lease);
        }
    }

    private void sendRelease(Claim claim, OwnerLease in) {
        queued.remove(claim);
        send(claim, in, new GroupRequest.Release(in.owner, claim.id), answer -> remove(claim, null));
    }

    private void remove(Claim claim, @Nullable RuntimeException failure) {
        claims.remove(claim.id);
        (claim.isGranted() ? holding : waiting).decrementAndGet();
        if (failure == null) {
            claim.token.complete(0L);
        } else {
            claim.token.completeExceptionally(failure);
        }
        claim.ended.complete(null);
    }

    /** The holders lose their permits. The waiters join their queues again in the next lease. */
    @Override
    public void ended() {
        lease = null;
        queued.clear();
        for (Claim claim : List.copyOf(claims.values())) {
            if (claim.command != null) {
                calls.withdraw(claim.command);
                claim.command = null;
            }
            if (claim.released) {
                remove(claim, null);
            } else if (claim.isGranted()) {
                losses.incrementAndGet();
                remove(claim, null);
                claim.lost.complete(null);
            }
        }
    }

    /** Notifies the holders, and fails the waiters and later claims. After an error, a second call does the rest. */
    void fail(String reason) {
        problem = reason;
        lease = null;
        unreachable = true;
        for (Claim claim : List.copyOf(claims.values())) {
            if (!claim.isGranted()) {
                claim.token.completeExceptionally(new IllegalStateException(reason));
            } else if (!claim.released && claim.lost.complete(null)) {
                losses.incrementAndGet();
            }
            remove(claim, null);
        }
    }

    /** Fails the waiters and later claims, except those of holders, which may need them to finish their work. */
    void drain() {
        draining = true;
        Set<Thread> holders = holdingThreads();
        for (Claim claim : List.copyOf(claims.values())) {
            if (!holders.contains(claim.maker) && claim.token.completeExceptionally(GroupCalls.closedException())) {
                claim.released = true;
                release(claim);
            }
        }
    }

    private Set<Thread> holdingThreads() {
        return claims.values().stream()
                .filter(claim -> claim.isValid() && claim.maker != null)
                .map(claim -> claim.maker)
                .collect(Collectors.toCollection(HashSet::new));
    }

    Stream<Claim> inUse(Thread closing) {
        return claims.values().stream().filter(claim -> claim.isInUse(closing));
    }

    /** Fails the waiters, after the last lease has ended. */
    void close() {
        List.copyOf(claims.values()).forEach(claim -> remove(claim, GroupCalls.closedException()));
    }
}
