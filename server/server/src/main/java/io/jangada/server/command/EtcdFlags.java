package io.jangada.server.command;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The flags of etcd 3.4 to 3.7 that are not settings of this server. A name that later becomes a setting can stay here:
 * the setting counts.
 */
final class EtcdFlags {
    /** Flags that etcd has renamed, with their current names. */
    private static final Map<String, String> RENAMED = Map.of(
            "log-output", "log-outputs",
            "experimental-watch-progress-notify-interval", "watch-progress-notify-interval",
            "experimental-snapshot-catchup-entries", "snapshot-catchup-entries");

    /** Flags that are true if they have no value. */
    private static final Set<String> SWITCHES = words("""
            auto-tls client-cert-auth debug discovery-insecure-skip-tls-verify discovery-insecure-transport
            enable-distributed-tracing enable-grpc-gateway enable-log-rotation enable-pprof enable-v2
            experimental-compact-hash-check-enabled experimental-enable-distributed-tracing
            experimental-enable-lease-checkpoint experimental-enable-lease-checkpoint-persist
            experimental-initial-corrupt-check experimental-memory-mlock
            experimental-peer-skip-client-san-verification experimental-stop-grpc-service-on-defrag
            experimental-txn-mode-write-with-shared-buffer force-new-cluster initial-election-tick-advance
            memory-mlock peer-auto-tls peer-client-cert-auth peer-skip-client-san-verification pre-vote
            socket-reuse-address socket-reuse-port strict-reconfig-check unsafe-no-fsync
            """);

    private static final Set<String> WITHOUT_EFFECT = words("""
            auth-token-ttl backend-batch-interval backend-batch-limit backend-bbolt-freelist-type bcrypt-cost
            bootstrap-defrag-threshold-megabytes client-cert-file client-key-file compact-hash-check-time
            compaction-batch-limit
            compaction-sleep-interval corrupt-check-time cors discovery-cacert discovery-cert discovery-dial-timeout
            discovery-fallback discovery-keepalive-time discovery-keepalive-timeout discovery-key discovery-password
            discovery-proxy discovery-request-timeout discovery-srv-name discovery-user disable-log-sampling
            distributed-tracing-address distributed-tracing-instance-id distributed-tracing-sampling-rate
            distributed-tracing-service-name downgrade-check-time experimental-backend-bbolt-freelist-type
            experimental-bootstrap-defrag-threshold-megabytes experimental-compact-hash-check-time
            experimental-compaction-batch-limit experimental-compaction-sleep-interval
            experimental-corrupt-check-time experimental-distributed-tracing-address
            experimental-distributed-tracing-instance-id experimental-distributed-tracing-sampling-rate
            experimental-distributed-tracing-service-name experimental-downgrade-check-time experimental-max-learners
            experimental-warning-apply-duration experimental-warning-unary-request-duration feature-gates
            grpc-keepalive-interval grpc-keepalive-min-time grpc-keepalive-timeout log-format log-level log-output
            log-outputs log-package-levels log-rotation-config-json logger max-concurrent-streams max-learners max-wals
            metrics proxy-dial-timeout proxy-failure-wait proxy-read-timeout proxy-refresh-interval
            proxy-write-timeout quota-backend-bytes raft-read-timeout raft-write-timeout self-signed-cert-validity
            v2-deprecation warning-apply-duration warning-unary-request-duration
            """);

    /**
     * Flags that request a feature which this server does not have.
     *
     * @param harmless a pattern for values that do not request it, in addition to {@code false} for a switch
     */
    private record Missing(Set<String> names, String harmless, String reason) {}

    private static final List<Missing> MISSING = List.of(
            new Missing(
                    words("client-cert-allowed-cn client-cert-allowed-hostname"),
                    "",
                    "this server does not check the names in client certificates. Remove it"),
            new Missing(
                    words("peer-cert-allowed-cn peer-cert-allowed-hostname"),
                    "",
                    "the certificate of a member must always be valid for the host of its peer URL. Remove it"),
            new Missing(
                    words("peer-client-cert-file peer-client-key-file"),
                    "",
                    "members use the same certificate as client and server. Remove it and use --peer-cert-file"),
            new Missing(
                    words("enable-v2 experimental-enable-v2v3"),
                    "false",
                    "this server does not have the v2 API of etcd. Remove it and use clients for the v3 API"),
            new Missing(
                    words("discovery discovery-endpoints discovery-srv discovery-token"),
                    "",
                    "this server does not support discovery. List the members in --initial-cluster"),
            new Missing(words("proxy"), "off", "this server is not a proxy. Remove it"),
            new Missing(
                    words("host-whitelist"),
                    "\\*",
                    "this server does not check host names. Remove it and restrict the access to the client port"),
            new Missing(words("wal-dir"), "", "the log is always in the data folder. Remove it and use --data-dir"),
            new Missing(
                    words("max-txn-ops"),
                    "\\d{1,2}|1[01]\\d|12[0-8]",
                    "a transaction has at most 128 operations. Remove it"),
            new Missing(
                    words("force-new-cluster"),
                    "",
                    "to continue after a lost majority, remove it and use 'jangada recover'"));

    private EtcdFlags() {}

    private static Set<String> words(String text) {
        return Arrays.stream(text.strip().split("\\s+", -1)).collect(Collectors.toUnmodifiableSet());
    }

    /** Returns the names of all these flags, without dashes. */
    static Set<String> names() {
        return Stream.of(
                        RENAMED.keySet().stream(),
                        SWITCHES.stream(),
                        WITHOUT_EFFECT.stream(),
                        MISSING.stream().flatMap(missing -> missing.names().stream()))
                .flatMap(names -> names)
                .collect(Collectors.toSet());
    }

    /** Returns whether the flag needs no value. */
    static boolean isSwitch(String name) {
        return SWITCHES.contains(name);
    }

    /** Returns the current name of a flag. */
    static String currentName(String name) {
        return RENAMED.getOrDefault(name, name);
    }

    /** Returns why the value cannot be used and what to do, or empty if the flag has no effect. */
    static Optional<String> missingFeature(String name, String value) {
        if (isSwitch(name) && value.matches("0|[fF]|false|False|FALSE")) {
            return Optional.empty();
        }
        return MISSING.stream()
                .filter(missing -> missing.names().contains(name) && !value.matches(missing.harmless()))
                .map(Missing::reason)
                .findFirst();
    }
}
