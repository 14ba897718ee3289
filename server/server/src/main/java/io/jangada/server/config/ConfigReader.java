package io.jangada.server.config;

import io.jangada.core.config.Timing;
import java.nio.charset.Charset;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Converts settings to a checked {@link ServerConfig}. If a setting is invalid, the message contains its source and
 * valid values.
 */
public final class ConfigReader {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigReader.class);

    private final Settings settings;
    /** True if no connection is opened, so that https:// needs no certificates. */
    private final boolean offline;

    private ConfigReader(Settings settings, boolean offline) {
        this.settings = settings;
        this.offline = offline;
    }

    /**
     * Reads a configuration. The environment overrides the flags, and the flags override the file, if there is one.
     *
     * @throws ConfigException if the configuration is invalid
     */
    public static ServerConfig read(@Nullable Path file, Settings flags, Map<String, String> environment) {
        ConfigReader reader = new ConfigReader(merge(file, flags, environment), false);
        ServerConfig config = reader.read();
        new TlsReader(reader).requireEffect(config);
        new OpenPorts(reader, config).requireProtected();
        return config;
    }

    /**
     * Reads the configuration of a data folder that is restored from a backup. It needs no certificates. The members in
     * the flags form a new cluster, even if the file is that of a member that has joined later.
     */
    public static ServerConfig readForRestore(@Nullable Path file, Settings flags, Map<String, String> environment) {
        Settings merged = merge(file, flags, environment);
        if (flags.get(Setting.INITIAL_CLUSTER).isPresent()
                && flags.get(Setting.INITIAL_CLUSTER_STATE).isEmpty()) {
            merged.remove(Setting.INITIAL_CLUSTER_STATE);
        }
        return new ConfigReader(merged, true).read();
    }

    /**
     * Returns the settings that {@link #read} uses.
     *
     * @throws ConfigException if a source cannot be read
     */
    public static Settings merge(@Nullable Path file, Settings flags, Map<String, String> environment) {
        Settings merged = file == null ? new Settings() : new YamlSource(file).read();
        merged.putAll(flags);
        merged.putAll(EnvironmentSource.read(environment));
        return merged;
    }

    private ServerConfig read() {
        String name = text(Setting.NAME);
        if (!MemberName.isValid(name)) {
            throw invalid(Setting.NAME, "use " + MemberName.RULE);
        }
        TlsReader tls = new TlsReader(this);
        ClientListeners listeners = listeners();
        List<HttpUrl> advertised = LocalAddress.reachable(
                given(Setting.ADVERTISE_CLIENT_URLS)
                        ? urls(Setting.ADVERTISE_CLIENT_URLS, HttpUrl::parseInput)
                        : listeners.clientUrls());
        List<HttpUrl> listenPeers = urls(Setting.LISTEN_PEER_URLS, HttpUrl::parseInput);
        requireDistinct(listeners, listenPeers);
        Path dataDir = parse(
                Setting.DATA_DIR,
                given(Setting.DATA_DIR)
                        ? text(Setting.DATA_DIR)
                        : DefaultFolder.of(Path.of(""), name, DefaultFolder.JANGADA, !offline),
                ConfigReader::path);
        boolean moved = isTrue(Setting.MEMBERS_MOVED);
        if (moved && !given(Setting.INITIAL_CLUSTER)) {
            throw invalid(Setting.MEMBERS_MOVED, "the new peer URLs are missing. Set them with --initial-cluster");
        }
        Supplier<InitialCluster> listed = () -> InitialCluster.read(this, name, listenPeers);
        InitialCluster initial =
                moved ? listed.get() : atFirstStart(dataDir, listed, () -> InitialCluster.alone(name, listenPeers));
        HttpUrl advertisedPeer = initial.self().peerUrl();
        return new ServerConfig(
                name,
                dataDir,
                listeners,
                advertised,
                listenPeers,
                advertisedPeer,
                new ServerConfig.StartMode(atFirstStart(dataDir, this::joins, () -> false), moved),
                initial.members(),
                text(Setting.INITIAL_CLUSTER_TOKEN),
                timing(),
                limits(dataDir),
                new SecuritySettings(
                        tls.clients(listeners),
                        offline ? null : tls.peers(listenPeers, advertisedPeer),
                        tls.allowedPeers(),
                        tokens(),
                        console(listeners, advertised)),
                new StorageSettings(
                        number(Setting.SNAPSHOT_COUNT),
                        number(Setting.SNAPSHOT_BYTES, 1 << 10, 1L << 40),
                        number(Setting.SNAPSHOT_CATCHUP_ENTRIES),
                        (int) number(Setting.MAX_SNAPSHOTS),
                        reserveBytes(dataDir),
                        walDir(dataDir),
                        new ArchiveConfig(this).read(dataDir, reserveBytes(dataDir))),
                history(),
                settings.all());
    }

    private long reserveBytes(Path dataDir) {
        return !given(Setting.DISK_RESERVE)
                        && DataVolume.of(dataDir, walDir(dataDir)).isSmall()
                ? DataVolume.LEAST_RESERVE_BYTES
                : number(Setting.DISK_RESERVE, 0, 1L << 50);
    }

    /** Reads settings that count only at the first start. If they are invalid at a later start, uses the default. */
    private <T> T atFirstStart(Path dataDir, Supplier<T> reader, Supplier<T> byDefault) {
        try {
            return reader.get();
        } catch (ConfigException e) {
            if (offline || !ServerConfig.namesMembers(dataDir)) {
                throw e;
            }
            LOG.warn("ignoring a setting that counts only at the first start: {}", e.getMessage());
            return byDefault.get();
        }
    }

    private @Nullable Path walDir(Path dataDir) {
        if (!given(Setting.WAL_DIR)) {
            return null;
        }
        Path folder = parse(Setting.WAL_DIR, text(Setting.WAL_DIR), ConfigReader::path)
                .toAbsolutePath()
                .normalize();
        Path data = dataDir.toAbsolutePath().normalize();
        if (folder.startsWith(data.resolve("raft")) || folder.startsWith(data.resolve("kv"))) {
            throw invalid(Setting.WAL_DIR, "the server uses this part of the data folder. Choose another folder");
        }
        return folder;
    }

    private ClientListeners listeners() {
        // In etcd, 0 means no limit.
        long streams = number(Setting.MAX_CONCURRENT_STREAMS, 0, 0xFFFF_FFFFL);
        return new ClientListeners(
                urls(Setting.LISTEN_CLIENT_URLS, HttpUrl::parseInput),
                optionalUrls(Setting.LISTEN_CLIENT_HTTP_URLS),
                optionalUrls(Setting.LISTEN_METRICS_URLS),
                streams == 0 ? ClientListeners.MAX_STREAMS : (int) Math.min(streams, ClientListeners.MAX_STREAMS),
                !given(Setting.ENABLE_GRPC_GATEWAY) || isTrue(Setting.ENABLE_GRPC_GATEWAY));
    }

    private List<HttpUrl> optionalUrls(Setting setting) {
        return given(setting) ? urls(setting, HttpUrl::parseInput) : List.of();
    }

    private void requireDistinct(ClientListeners listeners, List<HttpUrl> listenPeers) {
        Map<Setting, List<HttpUrl>> all = listeners.bySetting();
        all.put(Setting.LISTEN_PEER_URLS, listenPeers);
        Map<String, Setting> used = new HashMap<>();
        all.forEach((setting, urls) -> {
            for (HttpUrl url : urls) {
                Setting other = url.port() == 0 ? null : used.put(url.address(), setting);
                if (other != null) {
                    throw invalid(
                            setting, url.authority() + " is already in " + other.flag() + ". Choose another address");
                }
            }
        });
    }

    private ConsoleSettings console(ClientListeners listeners, List<HttpUrl> advertised) {
        return new ConsoleSettings(
                // The console also reads and writes keys with JSON.
                given(Setting.CONSOLE) ? isTrue(Setting.CONSOLE) : listeners.jsonApi(),
                isTrue(Setting.CONSOLE_WITHOUT_AUTH),
                parse(
                        Setting.CONSOLE_HOSTS,
                        given(Setting.CONSOLE_HOSTS) ? text(Setting.CONSOLE_HOSTS) : "",
                        names -> ConsoleSettings.hosts(names, listeners.all(), advertised)));
    }

    private TokenSettings tokens() {
        Duration simpleTtl = Duration.ofSeconds(number(Setting.AUTH_TOKEN_TTL));
        return parse(Setting.AUTH_TOKEN, text(Setting.AUTH_TOKEN), text -> TokenSettings.parse(text, simpleTtl));
    }

    private HistoryLimit history() {
        String mode = text(Setting.AUTO_COMPACTION_MODE);
        if (!mode.equals("periodic") && !mode.equals("revision")) {
            throw invalid(Setting.AUTO_COMPACTION_MODE, "it must be 'periodic' or 'revision'");
        }
        return parse(
                Setting.AUTO_COMPACTION_RETENTION,
                text(Setting.AUTO_COMPACTION_RETENTION),
                mode.equals("periodic") ? HistoryLimit::ofTime : HistoryLimit::ofRevisions);
    }

    private boolean joins() {
        String state = text(Setting.INITIAL_CLUSTER_STATE);
        if (!state.equals("new") && !state.equals("existing")) {
            throw invalid(Setting.INITIAL_CLUSTER_STATE, "it must be 'new' or 'existing'");
        }
        return state.equals("existing");
    }

    private Timing timing() {
        long heartbeat = number(Setting.HEARTBEAT_INTERVAL, 1, 60_000);
        long election = number(Setting.ELECTION_TIMEOUT, 1, 600_000);
        try {
            return Timing.ofMillis(heartbeat, election, 2 * election);
        } catch (IllegalArgumentException e) {
            throw invalid(Setting.ELECTION_TIMEOUT, "it does not match --heartbeat-interval: " + e.getMessage());
        }
    }

    private ServerLimits limits(Path dataDir) {
        return new ServerLimits(
                Duration.ofMillis(number(Setting.REQUEST_TIMEOUT, 1, 3_600_000)),
                Duration.ofMillis(number(Setting.SLOW_REQUEST)),
                (int) number(Setting.MAX_REQUEST_BYTES),
                (int) number(Setting.MAX_PENDING_REQUESTS, 1, 1_000_000),
                parse(
                        Setting.WATCH_PROGRESS_NOTIFY_INTERVAL,
                        text(Setting.WATCH_PROGRESS_NOTIFY_INTERVAL),
                        GoDuration::parse),
                given(Setting.CORS) ? parse(Setting.CORS, text(Setting.CORS), WebOrigins::parse) : WebOrigins.NONE,
                // In etcd, a negative number disables the quota.
                Math.max(0, number(Setting.QUOTA_BACKEND_BYTES, Long.MIN_VALUE, Long.MAX_VALUE)),
                (int) number(Setting.MAX_TXN_OPS),
                new BackupSettings(
                        parse(Setting.BACKUP_FORMAT, text(Setting.BACKUP_FORMAT), BackupSettings::isForEtcd),
                        dataDir,
                        reserveBytes(dataDir)),
                parse(Setting.REPORTED_ETCD_VERSION, text(Setting.REPORTED_ETCD_VERSION), ApiVersion::parse));
    }

    boolean given(Setting setting) {
        return settings.get(setting).isPresent();
    }

    String text(Setting setting) {
        Optional<Settings.Given> given = settings.get(setting);
        return (given.isPresent() ? given.get().value() : setting.defaultText()).strip();
    }

    boolean isTrue(Setting setting) {
        String text = text(setting);
        if (!given(setting) || text.matches("0|[fF]|false|False|FALSE")) {
            return false;
        }
        if (meansTrue(text)) {
            return true;
        }
        throw invalid(setting, "it must be 'true' or 'false'");
    }

    static boolean meansTrue(String text) {
        return text.matches("1|[tT]|true|True|TRUE");
    }

    private long number(Setting setting) {
        return number(setting, setting.range().least(), setting.range().most());
    }

    long number(Setting setting, long least, long most) {
        long value = WholeNumber.parseLong(text(setting))
                .orElseThrow(() -> invalid(setting, "it must be a whole number from " + least + " to " + most));
        if (value < least || value > most) {
            throw invalid(setting, "it must be from " + least + " to " + most);
        }
        return value;
    }

    List<HttpUrl> urls(Setting setting, Function<String, HttpUrl> parser) {
        List<HttpUrl> urls = new ArrayList<>();
        for (String part : parts(text(setting))) {
            urls.add(parse(setting, part, parser));
        }
        if (urls.isEmpty()) {
            throw invalid(setting, "it must contain a URL");
        }
        return urls.stream().distinct().toList();
    }

    static Path path(String text) {
        try {
            return Path.of(text);
        } catch (InvalidPathException e) {
            Charset charset = Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8"));
            String why = charset.newEncoder().canEncode(text)
                    ? "it is not a valid path: " + e.getReason()
                    : "the character set of the locale, " + charset
                            + ", does not contain all its characters. Set LC_ALL to a UTF-8 locale, such as C.UTF-8";
            throw new IllegalArgumentException(why, e);
        }
    }

    static List<String> parts(String text) {
        List<String> parts = new ArrayList<>();
        for (String part : text.split(",", -1)) {
            if (!part.isBlank()) {
                parts.add(part.strip());
            }
        }
        return parts;
    }

    <T> T parse(Setting setting, String text, Function<String, T> parser) {
        try {
            return parser.apply(text);
        } catch (IllegalArgumentException e) {
            throw invalid(setting, String.valueOf(e.getMessage()));
        }
    }

    /** Returns where a setting was given. */
    String placeOf(Setting setting) {
        return settings.get(setting).orElseThrow().place();
    }

    ConfigException invalid(Setting setting, String why, String... advice) {
        Settings.Given given =
                settings.get(setting).orElse(new Settings.Given(setting.defaultText(), "default of " + setting.flag()));
        return new ConfigException(
                given.place() + ": " + setting.key() + " '" + given.value() + "' cannot be used: " + why
                        + OddCharacter.hint(given.value()),
                advice);
    }
}
