package io.jangada.server.config;

import java.time.Duration;

/**
 * The limits for client requests.
 *
 * @param requestTimeout the maximum duration of a request, unless its client sets a shorter one
 * @param slowRequest slower requests are logged; zero disables the log lines
 * @param maxRequestBytes the maximum size of a request
 * @param maxPendingRequests the number of requests in progress above which more are rejected
 * @param watchProgressInterval the time after which an idle watch reports its progress, if its client requested that
 * @param webOrigins the web pages whose requests are accepted
 * @param quotaBytes the size of the store above which the cluster rejects puts; 0 without a quota
 * @param maxTxnOps the maximum number of comparisons of a transaction, and of operations in each branch
 * @param backups the format of backups, and the limit of their temporary files
 * @param version the etcd version that clients see
 */
public record ServerLimits(
        Duration requestTimeout,
        Duration slowRequest,
        int maxRequestBytes,
        int maxPendingRequests,
        Duration watchProgressInterval,
        WebOrigins webOrigins,
        long quotaBytes,
        int maxTxnOps,
        BackupSettings backups,
        ApiVersion version) {
    /** The highest value of {@link #maxRequestBytes}. */
    public static final int MAX_REQUEST_BYTES = 32 << 20;
}
