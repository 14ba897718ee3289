package io.jangada.objects;

import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.api.error.NodeClosedException;
import io.jangada.api.error.NodeFailedException;
import io.jangada.api.error.NotLeaderException;
import io.jangada.core.model.NodeId;
import io.jangada.objects.json.UnstorableException;
import io.jangada.session.SessionClock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Enables the schema of this release when all members report its version. Thread-safe. */
final class SchemaGate {
    private static final Logger LOG = LoggerFactory.getLogger(Replicated.class);
    private static final String UNSTORABLE = "the state cannot be stored: ";
    private static final long RETRY_NANOS = 1_000_000_000L;

    /** A state that cannot be stored is tried rarely, because each try pauses the commands. */
    private static final long UNSTORABLE_RETRY_NANOS = 60 * RETRY_NANOS;

    private final RaftNode<?> node;
    private final ObjectMachine<?> machine;
    private final SessionKeeper session;
    private final SessionClock clock;
    private final AtomicReference<@Nullable CompletableFuture<Void>> running = new AtomicReference<>();

    /** The enabled lines at the end of the last attempt. */
    private volatile @Nullable Object settled;

    private volatile String obstacle = "";

    SchemaGate(RaftNode<?> node, ObjectMachine<?> machine, SessionKeeper session, SessionClock clock) {
        this.node = node;
        this.machine = machine;
        this.session = session;
        this.clock = clock;
    }

    /** Tries until the node stops, because a restore can return to an earlier schema. */
    void start() {
        attempt().whenComplete((done, failure) -> {
            if (node.status().failure() == null && node.status().health() != NodeStatus.Health.CLOSED) {
                clock.after(obstacle.startsWith(UNSTORABLE) ? UNSTORABLE_RETRY_NANOS : RETRY_NANOS, this::start);
            }
        });
    }

    boolean isEnabled() {
        return machine.enabled.size() == machine.model.schema.size();
    }

    /** Returns whether commands need not wait for an attempt. Their changes of new fields are lost if one succeeds. */
    boolean isSettled() {
        return isEnabled() || settled == machine.enabled;
    }

    /** Returns why the last attempt has not enabled the schema. */
    String obstacle() {
        return obstacle;
    }

    /** Starts an attempt, unless one is running. The future fails if this node cannot reach its group. */
    CompletableFuture<Void> attempt() {
        if (isEnabled()) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> own = new CompletableFuture<>();
        CompletableFuture<Void> other = running.compareAndExchange(null, own);
        if (other != null) {
            return other;
        }
        // The barrier replays the log. Most starts then need no survey, which waits for stopped members.
        node.readBarrier()
                .thenCompose(index -> isEnabled()
                        ? CompletableFuture.completedFuture("")
                        : node.stateMachineVersions().thenCompose(this::enable))
                .whenComplete((reason, failure) -> {
                    running.set(null);
                    if (failure == null) {
                        settle(reason);
                        own.complete(null);
                    } else {
                        own.completeExceptionally(withoutEffect(ObjectReplies.causeOf(failure)));
                    }
                });
        return own;
    }

    /** Returns the obstacle, or "". */
    private CompletableFuture<String> enable(Map<NodeId, Integer> versions) {
        // A new group has no data to protect, and must not wait for a minority.
        List<String> others = versions.entrySet().stream()
                .filter(each -> each.getValue() != machine.model.version
                        && !(each.getValue() == 0 && machine.enabled.isEmpty()))
                .map(each ->
                        "member " + each.getKey() + (each.getValue() == 0 ? " does not answer" : " has other classes"))
                .toList();
        if (isEnabled() || !others.isEmpty()) {
            return CompletableFuture.completedFuture(String.join(", ", others));
        }
        // A failed entry could succeed in a replay with corrected code, so try the copy first.
        return node.read(this::tryCopy)
                .thenCompose(reason -> reason.isEmpty()
                        ? session.submit(machine.model.enableCommand()).thenApply(reply -> "")
                        : CompletableFuture.completedFuture(reason));
    }

    /** Returns the obstacle, or "". A failure must end the attempt, because all commands wait for that. */
    private String tryCopy() {
        try {
            Object unused = machine.restoredCopy();
            return "";
        } catch (UnstorableException e) {
            return UNSTORABLE + e.getMessage();
        } catch (OutOfMemoryError e) {
            return UNSTORABLE + "the heap has no room for a copy of it. Raise -Xmx on all members, or delete data";
        } catch (RuntimeException | Error e) {
            return UNSTORABLE + "copying it throws " + e;
        }
    }

    private void settle(String reason) {
        if (!isEnabled() && !reason.equals(obstacle)) {
            LOG.warn(
                    "Cannot enable {} yet: {}. Until all members run this release, new commands are rejected, and new"
                            + " fields and events are not stored",
                    machine.model.additionsTo(machine.enabled),
                    reason);
        }
        obstacle = reason;
        settled = machine.enabled;
    }

    /** Returns the failure for the commands that have waited, none of which was sent. */
    private static Throwable withoutEffect(Throwable why) {
        return why instanceof NodeFailedException || why instanceof NodeClosedException
                ? why
                : new NotLeaderException("Cannot check the versions of the members: " + why.getMessage());
    }
}
