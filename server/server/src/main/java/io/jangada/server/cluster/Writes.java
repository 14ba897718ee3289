package io.jangada.server.cluster;

import io.jangada.api.RaftNode;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.KvCommands;
import io.jangada.kv.TxnRequests;
import io.jangada.kv.model.Compare;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.model.PutRequest;
import io.jangada.kv.model.TxnRequest;
import io.jangada.server.net.ServerError;
import io.jangada.server.net.ServerException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;

/**
 * The only way of a command into the log. Its futures fail like those of {@link ClusterRequests}, and their result may
 * be a rejection of the store. Thread-safe.
 */
public final class Writes {
    /** The time limit of the server's own commands. Their jobs repeat them. */
    private static final Duration OWN_LIMIT = Duration.ofSeconds(3);

    private final ClusterRequests<KvResponse> requests;
    private final ActiveAlarms alarms;
    private final HistoryRelief relief;
    private final IndexQuota quota;
    private final int maxRequestBytes;

    /** Selects the limits that apply to a command. */
    public enum Kind {
        /** All limits. Quotas count here and not when the command is applied, so they never make two states differ. */
        OF_CLIENT,
        /** Only the limits on requests in progress. */
        OWN,
        /**
         * No limit, so that clients cannot crowd it out. The caller must limit the number of such commands. They are
         * repeated after an overload or an unknown outcome, so they must be idempotent.
         */
        URGENT
    }

    public Writes(
            RaftNode<?> node,
            KeyValueStore store,
            ClusterView clusterView,
            ClusterRequests<KvResponse> requests,
            int maxRequestBytes) {
        this.requests = requests;
        this.relief = new HistoryRelief(node, store, this);
        this.quota = new IndexQuota(node, store, clusterView, relief, requests.clock());
        this.alarms = new ActiveAlarms(node, store, clusterView, quota);
        this.maxRequestBytes = maxRequestBytes;
    }

    public ClusterRequests<KvResponse> requests() {
        return requests;
    }

    public HistoryRelief relief() {
        return relief;
    }

    public ActiveAlarms alarms() {
        return alarms;
    }

    public IndexQuota quota() {
        return quota;
    }

    /** Proposes a command with the time limit of the server's own commands. */
    public CompletableFuture<KvResponse> submit(KvRequest request, Kind kind, ScheduledExecutorService timer) {
        return submit(request, kind, requests.deadlineAfter(OWN_LIMIT), timer);
    }

    /**
     * Proposes a command.
     *
     * @param request includes its user, if the store needs one
     * @param timer checks the deadline
     */
    public CompletableFuture<KvResponse> submit(
            KvRequest request, Kind kind, long deadlineNanos, ScheduledExecutorService timer) {
        byte[] command = KvCommands.encode(request);
        if (kind != Kind.OF_CLIENT) {
            return kind == Kind.URGENT
                    ? requests.proposeUrgently(command, deadlineNanos, timer)
                    : requests.propose(command, Supplier::get, deadlineNanos, timer);
        }
        if (alarms.isAnyRaised() && TxnRequests.puts(request.content()) && alarms.isQuotaExceeded()) {
            return CompletableFuture.failedFuture(new ServerException(ServerError.NO_SPACE));
        }
        if (command.length > maxRequestBytes && !isGuardedPutThatFits(request.content())) {
            return CompletableFuture.failedFuture(new ServerException(ServerError.REQUEST_TOO_LARGE));
        }
        return requests.propose(command, attempt -> quota.reserve(request, attempt, timer), deadlineNanos, timer);
    }

    /** One condition on the key of a put does not count, so that each value can be written back atomically. */
    private boolean isGuardedPutThatFits(KvRequest request) {
        if (request instanceof TxnRequest txn
                && txn.compare().size() == 1
                && txn.success().size() == 1
                && txn.failure().isEmpty()
                && txn.success().get(0) instanceof PutRequest put) {
            Compare guard = txn.compare().get(0);
            return guard.key().equals(put.key())
                    && guard.rangeEnd().isEmpty()
                    && guard.value().isEmpty()
                    && KvCommands.encode(put).length <= maxRequestBytes;
        }
        return false;
    }
}
