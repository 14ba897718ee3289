package io.jangada.server.config;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The settings of a server. Each is a key of the YAML file, a flag and an environment variable with the same name.
 *
 * <p>Settings that etcd has too use etcd's name and value format.
 */
public enum Setting {
    NAME("name", "NAME", "default", "Unique name of this member."),
    DATA_DIR("data-dir", "FOLDER", "<name>.jangada", "Folder of the log and the store; each member needs its own."),
    WAL_DIR("wal-dir", "FOLDER", "the data folder", "Folder for the log, such as one on a faster disk."),
    LISTEN_CLIENT_URLS(
            "listen-client-urls", "URLS", "http://127.0.0.1:2379", "Addresses for clients, separated by commas."),
    LISTEN_CLIENT_HTTP_URLS(
            "listen-client-http-urls",
            "URLS",
            "none",
            "Addresses for HTTP without gRPC. If set, --listen-client-urls serves only gRPC."),
    LISTEN_METRICS_URLS("listen-metrics-urls", "URLS", "none", "Further addresses for only metrics and health checks."),
    ADVERTISE_CLIENT_URLS(
            "advertise-client-urls", "URLS", "as --listen-client-urls", "Client addresses in member lists."),
    LISTEN_PEER_URLS("listen-peer-urls", "URLS", "http://127.0.0.1:2380", "Addresses for the other members."),
    INITIAL_ADVERTISE_PEER_URLS(
            "initial-advertise-peer-urls", "URLS", "as in --initial-cluster", "Addresses at which others connect."),
    INITIAL_CLUSTER("initial-cluster", "NAME=URL,...", "this member alone", "First members, including this one."),
    INITIAL_CLUSTER_STATE(
            "initial-cluster-state",
            "new|existing",
            "new",
            "Start a new cluster, or join a running one. Used only with an empty data folder."),
    MEMBERS_MOVED(
            "members-moved", "true|false", "false", "Whether --initial-cluster has new addresses of the members."),
    INITIAL_CLUSTER_TOKEN(
            "initial-cluster-token", "TEXT", "jangada-cluster", "Distinguishes clusters; the same on all members."),
    HEARTBEAT_INTERVAL("heartbeat-interval", "MS", "50", "Milliseconds between a leader's heartbeats."),
    ELECTION_TIMEOUT(
            "election-timeout",
            "MS",
            "500",
            "Milliseconds without a leader before an election; each member waits a random 1 to 2 times this."),
    REQUEST_TIMEOUT("request-timeout", "MS", "5000", "Maximum milliseconds for a request; clients can set less."),
    SLOW_REQUEST("slow-request", "MS", "500", "Requests that take more milliseconds are logged; 0 disables."),
    LOG_LEVEL("log-level", "LEVEL", "info", "Least important lines of the log: debug, info, warn or error."),
    LOG_FORMAT("log-format", "text|json", "text", "Format of the log's lines."),
    LOG_OUTPUTS(
            "log-outputs", "TARGETS", "stderr", "Where the log goes: stderr, stdout or files, separated by commas."),
    ENABLE_LOG_ROTATION("enable-log-rotation", "true|false", "false", "Whether to rotate the files in --log-outputs."),
    LOG_ROTATION_CONFIG_JSON(
            "log-rotation-config-json",
            "JSON",
            "{}",
            "Limits of the rotation: maxsize (MiB, 100), maxbackups, maxage (days), compress and localtime."),
    MAX_REQUEST_BYTES("max-request-bytes", "BYTES", "1572864", "Maximum size of a request; at most 32 MiB."),
    MAX_TXN_OPS("max-txn-ops", "COUNT", "128", "Comparisons of a transaction, and operations in each of its branches."),
    MAX_PENDING_REQUESTS("max-pending-requests", "COUNT", "20000", "Requests in progress before more are rejected."),
    MAX_CONCURRENT_STREAMS(
            "max-concurrent-streams", "COUNT", "20000", "Calls of one connection at the same time; at most 20000."),
    REPORTED_ETCD_VERSION(
            "reported-etcd-version", "VERSION", ApiVersion.DEFAULT.server(), "Version of etcd that clients see."),
    WATCH_PROGRESS_NOTIFY_INTERVAL(
            "watch-progress-notify-interval",
            "TIME",
            "10m",
            "Time, such as 5s or 10m, after which an idle watch reports its progress to clients that ask for it."),
    CORS(
            "cors",
            "ORIGINS",
            "none",
            "Web pages that may send requests: origins such as https://example.org, separated by commas, or *."),
    ENABLE_GRPC_GATEWAY(
            "enable-grpc-gateway",
            "true|false",
            "true",
            "Whether to serve the JSON API at /v3. If false, the console is off too, unless --console is set."),
    CONSOLE("console", "true|false", "true", "Whether to serve the console for browsers at /console."),
    CONSOLE_WITHOUT_AUTH(
            "console-without-auth",
            "true|false",
            "false",
            "Whether other machines may use the console while authentication is disabled."),
    CONSOLE_HOSTS("console-hosts", "NAMES", "none", "Further host names of the console, separated by commas."),
    INSECURE("insecure", "true|false", "false", "Whether to allow unprotected ports that other machines can reach."),
    SECRET_FILE(
            "secret-file",
            "FILE",
            "none",
            "Secret of the members ('jangada secret create') for https:// peer URLs, instead of certificates."),
    CERT_FILE(
            "cert-file", "FILE", "none", "Certificate of this server for https:// client URLs (PEM), with its chain."),
    KEY_FILE("key-file", "FILE", "none", "Private key of --cert-file, without a password."),
    TRUSTED_CA_FILE(
            "trusted-ca-file",
            "FILE",
            "none",
            "Authorities (PEM) of client certificates. If set, clients need a certificate."),
    CLIENT_CERT_AUTH("client-cert-auth", "true|false", "false", "Whether client certificates name users."),
    CLIENT_CERT_ALLOWED_CN("client-cert-allowed-cn", "NAMES", "any", "Allowed common names of client certificates."),
    CLIENT_CERT_ALLOWED_HOSTNAME(
            "client-cert-allowed-hostname",
            "NAMES",
            "any",
            "Hosts, for one of which client certificates must be valid."),
    CLIENT_CRL_FILE("client-crl-file", "FILE", "none", "Revocation lists for client certificates."),
    AUTO_TLS(
            "auto-tls",
            "true|false",
            "false",
            "Whether to create a certificate that signs itself if there is no --cert-file. Clients cannot verify it."),
    CIPHER_SUITES("cipher-suites", "NAMES", "those of Java", "Allowed cipher suites, separated by commas."),
    TLS_MIN_VERSION("tls-min-version", "TLS1.2|TLS1.3", "TLS1.2", "Oldest allowed version of TLS."),
    TLS_MAX_VERSION("tls-max-version", "TLS1.2|TLS1.3", "TLS1.3", "Newest allowed version of TLS."),
    REQUIRE_TLS(
            "require-tls",
            "true|false",
            "false",
            "Whether to refuse addresses without TLS that other machines can reach."),
    AUTH_TOKEN(
            "auth-token",
            "TYPE",
            "simple",
            "Tokens of users: simple, or jwt,sign-method=RS256,pub-key=FILE,priv-key=FILE,ttl=5m."),
    AUTH_TOKEN_TTL("auth-token-ttl", "SECONDS", "300", "Seconds without a request after which simple tokens expire."),
    PEER_CERT_FILE(
            "peer-cert-file",
            "FILE",
            "none",
            "Certificate of this member for https:// in --listen-peer-urls, with its chain (PEM)."),
    PEER_KEY_FILE("peer-key-file", "FILE", "none", "Private key of --peer-cert-file, without a password (PEM)."),
    PEER_CLIENT_CERT_FILE(
            "peer-client-cert-file",
            "FILE",
            "as --peer-cert-file",
            "Certificate with which this member connects to others, with its chain (PEM)."),
    PEER_CLIENT_KEY_FILE(
            "peer-client-key-file",
            "FILE",
            "as --peer-key-file",
            "Private key of --peer-client-cert-file, without a password (PEM)."),
    PEER_TRUSTED_CA_FILE(
            "peer-trusted-ca-file", "FILE", "none", "Authorities that sign the certificates of the members (PEM)."),
    PEER_CLIENT_CERT_AUTH(
            "peer-client-cert-auth",
            "true|false",
            "true with --peer-trusted-ca-file",
            "If true, the server does not start unless it checks members with certificates or the secret."),
    PEER_CERT_ALLOWED_CN("peer-cert-allowed-cn", "NAMES", "any", "Allowed common names of the members' certificates."),
    PEER_CERT_ALLOWED_HOSTNAME(
            "peer-cert-allowed-hostname",
            "NAMES",
            "any",
            "Hosts, for one of which the members' certificates must be valid."),
    PEER_CRL_FILE("peer-crl-file", "FILE", "none", "Revoked certificates of members (PEM or DER)."),
    PEER_AUTO_TLS(
            "peer-auto-tls",
            "true|false",
            "false",
            "Without --peer-cert-file: encrypt the connections to other members, but authenticate no member."),
    PEER_ALLOW_PLAIN_TEXT(
            "peer-allow-plain-text",
            "true|false",
            "false",
            "Also connect to members without TLS. Only while a cluster moves to TLS."),
    SNAPSHOT_COUNT("snapshot-count", "ENTRIES", "100000", "Log entries between snapshots."),
    SNAPSHOT_BYTES("snapshot-bytes", "BYTES", "67108864", "Log bytes between snapshots, if that is earlier."),
    SNAPSHOT_CATCHUP_ENTRIES(
            "snapshot-catchup-entries", "ENTRIES", "10000", "Log entries kept after a snapshot for slow members."),
    MAX_SNAPSHOTS("max-snapshots", "COUNT", "2", "Snapshots kept, in addition to one that is being sent."),
    BACKUP_FORMAT(
            "backup-format", "jangada|etcd", "jangada", "Format of the backups that clients such as etcdctl save."),
    BACKUP_URL(
            "backup-url",
            "URL",
            "",
            "Archive for continuous backups: file:/FOLDER or s3://BUCKET/PREFIX. The same on all members."),
    BACKUP_INTERVAL("backup-interval", "TIME", "10s", "Time within which a change is in the archive."),
    BACKUP_FULL_INTERVAL("backup-full-interval", "TIME", "24h", "Time between two full backups in the archive."),
    BACKUP_RETENTION("backup-retention", "TIME", "7d", "Time for which the archive keeps each moment; 0 keeps all."),
    BACKUP_PUBLIC_KEY(
            "backup-public-key", "KEYS", "", "Public keys of age for which the archive is encrypted; none ends that."),
    BACKUP_BUFFER_BYTES(
            "backup-buffer-bytes", "BYTES", "1073741824", "Disk space for changes that wait for the archive."),
    DISK_RESERVE(
            "disk-reserve",
            "BYTES",
            "268435456",
            "With less free space than this in the data folder's file system, the server rejects puts. The default"
                    + " is halved on a file system of less than 768 MiB."),
    AUTO_COMPACTION_MODE(
            "auto-compaction-mode",
            "periodic|revision",
            "periodic",
            "Whether --auto-compaction-retention is a time or a number of revisions."),
    AUTO_COMPACTION_RETENTION(
            "auto-compaction-retention",
            "TIME|COUNT",
            "0",
            "Most history to keep: hours, a time such as 30m, or revisions. 0 keeps as much as fits."),
    QUOTA_BACKEND_BYTES(
            "quota-backend-bytes", "BYTES", "0", "Store size above which the cluster rejects puts; 0 sets no quota.");

    private final String key;
    private final String valueLabel;
    private final String defaultText;
    private final String description;

    Setting(String key, String valueLabel, String defaultText, String description) {
        this.key = key;
        this.valueLabel = valueLabel;
        this.defaultText = defaultText;
        this.description = description;
    }

    /** Returns the name in the YAML file. */
    public String key() {
        return key;
    }

    /** Returns the name on the command line. */
    public String flag() {
        return "--" + key;
    }

    /** Returns the name of the environment variable. */
    public String variable() {
        return "JANGADA_" + key.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    /** Returns the type of the value, for help texts. */
    public String valueLabel() {
        return valueLabel;
    }

    /** Returns the default value, or a description of it if it depends on other settings. */
    public String defaultText() {
        return defaultText;
    }

    /** The smallest and the largest valid number. */
    public record Range(long least, long most) {}

    /** Returns the valid numbers of a setting for which etcd has no limits. */
    public Range range() {
        return switch (this) {
            case SNAPSHOT_COUNT -> new Range(10, 1_000_000_000);
            case SNAPSHOT_CATCHUP_ENTRIES -> new Range(0, 1_000_000_000);
            case MAX_SNAPSHOTS -> new Range(1, 1_000);
            case MAX_TXN_OPS -> new Range(1, Integer.MAX_VALUE);
            case MAX_REQUEST_BYTES -> new Range(1_024, ServerLimits.MAX_REQUEST_BYTES);
            case AUTH_TOKEN_TTL -> new Range(1, 1_000_000_000);
            case SLOW_REQUEST -> new Range(0, 3_600_000);
            default -> throw new IllegalStateException(key + " has no range");
        };
    }

    /** Returns whether the flag without a value means {@code true}. */
    public boolean isSwitch() {
        return valueLabel.equals("true|false");
    }

    /** Returns whether the value consists of items that are separated by commas. */
    boolean isList() {
        return mayBeEmpty() || this == AUTH_TOKEN || valueLabel.contains("URL");
    }

    /** Returns whether a list without items means the default. */
    boolean mayBeEmpty() {
        return this == CORS
                || this == LOG_OUTPUTS
                || this == CONSOLE_HOSTS
                || this == LISTEN_CLIENT_HTTP_URLS
                || this == LISTEN_METRICS_URLS
                || valueLabel.equals("NAMES");
    }

    public String description() {
        return description;
    }

    /** Returns the setting with this key in the YAML file. */
    public static Optional<Setting> ofKey(String key) {
        return Arrays.stream(values())
                .filter(setting -> setting.key.equals(key))
                .findFirst();
    }

    /** Returns the setting with this environment variable. */
    public static Optional<Setting> ofVariable(String variable) {
        return Arrays.stream(values())
                .filter(setting -> setting.variable().equals(variable))
                .findFirst();
    }

    /** Returns the keys of all settings. */
    public static List<String> keys() {
        return Arrays.stream(values()).map(Setting::key).toList();
    }
}
