package io.jangada.server.command;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The flags of etcd 3.4 to 3.7 that are not settings of this server. docs/server/moving-from-etcd.md lists the same
 * rules.
 */
final class EtcdFlags {
    /** Many flags had this prefix in earlier versions of etcd. */
    static final String EXPERIMENTAL = "experimental-";

    private static final Map<String, String> RENAMED =
            Map.of("log-output", "log-outputs", "snapshot-catch-up-entries", "snapshot-catchup-entries");

    /** The flags that {@link EtcdSettings} converts to other settings, unless their value means the default. */
    static final Rule CONVERTED = ignored("this value is the default", "debug? logger warning-unary-request-duration");

    private static final String SWITCH_MARK = "?";

    /**
     * The treatment of some flags.
     *
     * @param reason why the flags have no effect, or why they are rejected and what to do
     * @param harmless the only value that is not rejected; null if all values are accepted
     * @param flags the names, separated by spaces. A name that ends with '?' is a switch, which needs no value
     */
    record Rule(String reason, @Nullable String harmless, String flags) {
        boolean rejects(String value) {
            return harmless != null
                    && !value.equals(harmless)
                    && !(harmless.equals("*") && List.of(value.split(",", -1)).contains("*"))
                    && !(harmless.equals("false") && value.matches("0|[fF]|False|FALSE"));
        }
    }

    private static final List<Rule> RULES = List.of(
            CONVERTED,
            ignored("the store is RocksDB, which needs no such tuning", """
                    backend-batch-interval backend-batch-limit backend-bbolt-freelist-type
                    bootstrap-defrag-threshold-megabytes compaction-batch-limit compaction-sleep-interval
                    memory-mlock? stop-grpc-service-on-defrag? txn-mode-write-with-shared-buffer?
                    """),
            ignored("the members always compare their stores", """
                    compact-hash-check-enabled? compact-hash-check-time corrupt-check-time initial-corrupt-check?
                    """),
            ignored(
                    "every member tracks the remaining time of leases",
                    "enable-lease-checkpoint? enable-lease-checkpoint-persist?"),
            ignored("this server has no feature gates", "feature-gates"),
            ignored(
                    "the server always uses pre-votes, checks changes of members and syncs the log",
                    "pre-vote? strict-reconfig-check? unsafe-no-fsync?"),
            ignored("only --election-timeout determines when an election starts", "initial-election-tick-advance?"),
            ignored("snapshots determine how much of the log is kept", "max-wals"),
            ignored("this server has no setting for the number of learners", "max-learners"),
            ignored("the server detects dead connections with fixed times", """
                    grpc-keepalive-interval grpc-keepalive-min-time grpc-keepalive-timeout raft-read-timeout
                    raft-write-timeout
                    """),
            ignored(
                    "the server can listen again at once after a restart, and never shares a port",
                    "socket-reuse-address? socket-reuse-port?"),
            ignored("the server needs no client certificate for its own JSON API", "client-cert-file client-key-file"),
            ignored(
                    "a member's certificate must match its peer URL, not the source address of a connection",
                    "peer-skip-client-san-verification?"),
            ignored("each start creates a new automatic certificate", "self-signed-cert-validity"),
            ignored("the cost of password hashes is fixed", "bcrypt-cost"),
            ignored("the set of metrics is fixed", "metrics"),
            ignored("--slow-request sets which requests are logged", "warning-apply-duration"),
            ignored("it concerns the Go libraries of etcd", """
                    disable-log-sampling? enable-pprof? grpc-additional-server-options log-package-levels
                    """),
            ignored("this server sends no traces", """
                    enable-distributed-tracing? distributed-tracing-address distributed-tracing-instance-id
                    distributed-tracing-sampling-rate distributed-tracing-service-name
                    """),
            ignored(
                    "it concerns other versions of etcd",
                    "downgrade-check-time next-cluster-version-compatible? v2-deprecation"),
            ignored("it matters only with discovery", """
                    discovery-cacert discovery-cert discovery-dial-timeout discovery-fallback
                    discovery-insecure-skip-tls-verify? discovery-insecure-transport? discovery-keepalive-time
                    discovery-keepalive-timeout discovery-key discovery-password discovery-proxy
                    discovery-request-timeout discovery-srv-name discovery-user
                    """),
            ignored("it matters only for a proxy", """
                    proxy-dial-timeout proxy-failure-wait proxy-read-timeout proxy-refresh-interval
                    proxy-write-timeout
                    """),
            ignored("etcd ignores it too", """
                    cluster-active-size? cluster-remove-delay? cluster-sync-interval? force? max-result-buffer?
                    max-retry-attempts? peer-election-timeout? peer-heartbeat-interval? retry-interval? snapshot?
                    test.coverprofile? test.outputdir? v? vv?
                    """),
            new Rule(
                    "this server does not have the v2 API of etcd. Remove it and use clients for the v3 API",
                    "false",
                    "enable-v2? enable-v2v3"),
            new Rule(
                    "this server does not support discovery. List the members in --initial-cluster",
                    "",
                    "discovery discovery-endpoints discovery-srv discovery-token"),
            new Rule("this server is not a proxy. Remove it and connect the clients to the members", "off", "proxy"),
            new Rule(
                    "this server does not check host names. Remove it and restrict the access to the client port",
                    "*",
                    "host-whitelist"),
            new Rule(
                    "to continue after a lost majority, remove it and use 'jangada recover'",
                    "false",
                    "force-new-cluster?"),
            new Rule("this command reads the file in --config-file. Use that flag", "", "config"));

    private static final Map<String, Rule> BY_NAME = new TreeMap<>();
    private static final Set<String> SWITCHES = new TreeSet<>();

    static {
        for (Rule rule : RULES) {
            for (String flag : rule.flags().strip().split("\\s+", -1)) {
                String name = flag.replace(SWITCH_MARK, "");
                BY_NAME.put(name, rule);
                if (flag.endsWith(SWITCH_MARK)) {
                    SWITCHES.add(name);
                }
            }
        }
    }

    private EtcdFlags() {}

    private static Rule ignored(String reason, String flags) {
        return new Rule(reason, null, flags);
    }

    /** Returns the names of all these flags, without dashes. */
    static Set<String> names() {
        Set<String> names = new TreeSet<>(BY_NAME.keySet());
        names.addAll(RENAMED.keySet());
        return names;
    }

    /** Returns whether the flag with this current name needs no value. */
    static boolean isSwitch(String name) {
        return SWITCHES.contains(name);
    }

    /** Returns the current name of a flag or of a key in etcd's file. */
    static String currentName(String name) {
        String stable = name.startsWith(EXPERIMENTAL) ? name.substring(EXPERIMENTAL.length()) : name;
        return RENAMED.getOrDefault(stable, stable);
    }

    /** Returns the rule for the flag with this current name. */
    static Optional<Rule> rule(String name) {
        return Optional.ofNullable(BY_NAME.get(name));
    }
}
