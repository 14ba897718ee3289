package io.jangada.server.config;

import io.jangada.core.config.Limits;
import io.jangada.core.config.Timing;
import java.math.BigDecimal;
import java.nio.charset.Charset;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Converts settings to a checked {@link ServerConfig}. If a setting is invalid, the message contains its source and
 * valid values.
 */
public final class ConfigReader {
    private static final int DEFAULT_PEER_PORT = 2380;
    private final Settings settings;

    private ConfigReader(Settings settings) {
        this.settings = settings;
    }

    /**
     * Reads a configuration. The environment overrides the flags, and the flags override the file, if there is one.
     *
     * @throws ConfigException if the configuration is invalid
     */
    public static ServerConfig read(@Nullable Path file, Settings flags, Map<String, String> environment) {
        Settings merged = file == null ? new Settings() : new YamlSource(file).read();
        merged.putAll(flags);
        merged.putAll(EnvironmentSource.read(environment));
        return new ConfigReader(merged).read();
    }

    private ServerConfig read() {
        String name = text(Setting.NAME);
        if (!name.matches("[A-Za-z0-9._-]{1,64}")) {
            throw invalid(Setting.NAME, "use 1 to 64 letters, digits, '.', '_' or '-'");
        }
        List<HttpUrl> listenClients = urls(Setting.LISTEN_CLIENT_URLS);
        List<HttpUrl> advertised = LocalAddress.reachable(
                given(Setting.ADVERTISE_CLIENT_URLS) ? urls(Setting.ADVERTISE_CLIENT_URLS) : listenClients);
        HttpUrl listenPeer = oneUrl(Setting.LISTEN_PEER_URLS);
        List<InitialMember> members = members(name, listenPeer);
        HttpUrl advertisedPeer = listenPeer;
        for (InitialMember member : members) {
            if (member.name().equals(name)) {
                advertisedPeer = member.peerUrl();
            }
        }
        Path dataDir = parse(
                Setting.DATA_DIR, given(Setting.DATA_DIR) ? text(Setting.DATA_DIR) : name + ".jangada", this::path);
        TlsReader tls = new TlsReader(new Values());
        return new ServerConfig(
                name,
                dataDir,
                listenClients,
                advertised,
                listenPeer,
                advertisedPeer,
                joins(),
                members,
                given(Setting.JOIN) ? urls(Setting.JOIN) : List.of(),
                text(Setting.INITIAL_CLUSTER_TOKEN),
                timing(),
                limits(),
                new SecuritySettings(tls.clients(listenClients), tls.peers(listenPeer, advertisedPeer), tokens()),
                new StorageSettings(
                        number(Setting.SNAPSHOT_COUNT, 10, 1_000_000_000),
                        number(Setting.SNAPSHOT_BYTES, 1 << 10, 1L << 40),
                        number(Setting.SNAPSHOT_CATCHUP_ENTRIES, 0, 1_000_000_000),
                        (int) number(Setting.MAX_SNAPSHOTS, 1, 1_000),
                        number(Setting.DISK_RESERVE, 0, 1L << 50)),
                history());
    }

    /** Gives other readers access to the values. */
    private final class Values implements TlsReader.Source {
        @Override
        public @Nullable String get(Setting setting) {
            return given(setting) ? text(setting) : null;
        }

        @Override
        public ConfigException invalid(Setting setting, String why) {
            return ConfigReader.this.invalid(setting, why);
        }

        @Override
        public Path path(Setting setting, String text) {
            return parse(setting, text, ConfigReader.this::path);
        }
    }

    private TokenSettings tokens() {
        Duration simpleTtl = Duration.ofSeconds(number(Setting.AUTH_TOKEN_TTL, 1, 1_000_000_000));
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
        boolean join = given(Setting.JOIN);
        if (!given(Setting.INITIAL_CLUSTER_STATE)) {
            return join;
        }
        String state = text(Setting.INITIAL_CLUSTER_STATE);
        if (!state.equals("new") && !state.equals("existing")) {
            throw invalid(Setting.INITIAL_CLUSTER_STATE, "it must be 'new' or 'existing'");
        }
        if (join && state.equals("new")) {
            throw invalid(
                    Setting.INITIAL_CLUSTER_STATE,
                    "a member that joins a cluster (--join) needs 'existing'; change the value or remove the setting");
        }
        return state.equals("existing");
    }

    /**
     * Returns an address that the membership can contain. No other member connects to the only one of a cluster, so its
     * port may be chosen by the system, and any number will do.
     */
    private static HttpUrl withPort(HttpUrl url) {
        return url.port() == 0 ? new HttpUrl(url.secure(), url.host(), DEFAULT_PEER_PORT) : url;
    }

    private List<InitialMember> members(String name, HttpUrl listenPeer) {
        Map<String, List<HttpUrl>> peers = new LinkedHashMap<>();
        if (given(Setting.INITIAL_CLUSTER)) {
            peers.putAll(namedUrls(Setting.INITIAL_CLUSTER));
        } else {
            HttpUrl self = given(Setting.INITIAL_ADVERTISE_PEER_URLS)
                    ? oneUrl(Setting.INITIAL_ADVERTISE_PEER_URLS)
                    : withPort(LocalAddress.reachable(listenPeer));
            peers.put(name, List.of(self));
        }
        if (!peers.containsKey(name)) {
            throw invalid(
                    Setting.INITIAL_CLUSTER,
                    "it must contain this member, '" + name + "' (--name), but contains only "
                            + String.join(", ", peers.keySet()));
        }
        checkOwnPeerUrl(name, peers);
        List<InitialMember> members = new ArrayList<>();
        Set<HttpUrl> urls = new HashSet<>();
        for (Map.Entry<String, List<HttpUrl>> peer : peers.entrySet()) {
            if (peer.getValue().size() != 1) {
                throw invalid(Setting.INITIAL_CLUSTER, "member '" + peer.getKey() + "' is in the list more than once");
            }
            members.add(new InitialMember(peer.getKey(), peer.getValue().get(0)));
            urls.add(peer.getValue().get(0));
        }
        if (urls.size() < members.size()) {
            throw invalid(Setting.INITIAL_CLUSTER, "two members have the same peer URL");
        }
        return members;
    }

    private void checkOwnPeerUrl(String name, Map<String, List<HttpUrl>> peers) {
        if (given(Setting.INITIAL_ADVERTISE_PEER_URLS)
                && !Optional.ofNullable(peers.get(name))
                        .orElse(List.of())
                        .contains(oneUrl(Setting.INITIAL_ADVERTISE_PEER_URLS))) {
            throw invalid(
                    Setting.INITIAL_ADVERTISE_PEER_URLS,
                    "it must equal this member's URL in --initial-cluster, " + peers.get(name));
        }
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

    private ServerLimits limits() {
        return new ServerLimits(
                Duration.ofMillis(number(Setting.REQUEST_TIMEOUT, 1, 3_600_000)),
                Duration.ofMillis(number(Setting.SLOW_REQUEST, 0, 3_600_000)),
                (int) number(Setting.MAX_REQUEST_BYTES, 1_024, Limits.DEFAULT.maxCommandBytes()),
                (int) number(Setting.MAX_PENDING_REQUESTS, 1, 1_000_000),
                parse(
                        Setting.WATCH_PROGRESS_NOTIFY_INTERVAL,
                        text(Setting.WATCH_PROGRESS_NOTIFY_INTERVAL),
                        GoDuration::parse),
                given(Setting.CORS) ? parse(Setting.CORS, text(Setting.CORS), WebOrigins::parse) : WebOrigins.NONE,
                // In etcd, -1 disables the quota.
                Math.max(0, number(Setting.QUOTA_BACKEND_BYTES, -1, 1L << 50)));
    }

    private boolean given(Setting setting) {
        return settings.get(setting).isPresent();
    }

    private String text(Setting setting) {
        Optional<Settings.Given> given = settings.get(setting);
        return (given.isPresent() ? given.get().value() : setting.defaultText()).strip();
    }

    private long number(Setting setting, long least, long most) {
        String text = text(setting);
        long value;
        try {
            value = wholeNumber(text);
        } catch (NumberFormatException | ArithmeticException e) {
            throw invalid(setting, "it must be a whole number from " + least + " to " + most);
        }
        if (value < least || value > most) {
            throw invalid(setting, "it must be from " + least + " to " + most);
        }
        return value;
    }

    /**
     * Also accepts the forms that YAML and templates produce: 10_000, 10000.0 and 1e+04. Rejects 10.000, whose point
     * may separate thousands.
     */
    private static long wholeNumber(String text) {
        if (text.matches("\\d{1,19}(\\.0|(\\.\\d{1,19})?[eE]\\+?\\d{1,2})")) {
            return new BigDecimal(text).longValueExact();
        }
        return Long.parseLong(text.replaceAll("(?<=\\d)_(?=\\d)", ""));
    }

    private List<HttpUrl> urls(Setting setting) {
        List<HttpUrl> urls = new ArrayList<>();
        for (String part : parts(text(setting))) {
            urls.add(parse(setting, part, HttpUrl::parseInput));
        }
        if (urls.isEmpty()) {
            throw invalid(setting, "it must contain a URL");
        }
        return List.copyOf(urls);
    }

    private HttpUrl oneUrl(Setting setting) {
        List<HttpUrl> urls = urls(setting);
        if (urls.size() != 1) {
            throw invalid(setting, "it must be exactly one URL");
        }
        return urls.get(0);
    }

    private Map<String, List<HttpUrl>> namedUrls(Setting setting) {
        Map<String, List<HttpUrl>> named = new LinkedHashMap<>();
        for (String part : parts(text(setting))) {
            int equals = part.indexOf('=');
            if (equals <= 0) {
                throw invalid(setting, "'" + part + "' does not have the form n1=http://127.0.0.1:2380");
            }
            HttpUrl url = parse(setting, part.substring(equals + 1), HttpUrl::parseInput);
            named.computeIfAbsent(part.substring(0, equals), unused -> new ArrayList<>())
                    .add(url);
        }
        return named;
    }

    private Path path(String text) {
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

    private static List<String> parts(String text) {
        List<String> parts = new ArrayList<>();
        for (String part : text.split(",", -1)) {
            if (!part.isBlank()) {
                parts.add(part.strip());
            }
        }
        return parts;
    }

    private <T> T parse(Setting setting, String text, Function<String, T> parser) {
        try {
            return parser.apply(text);
        } catch (IllegalArgumentException e) {
            throw invalid(setting, String.valueOf(e.getMessage()));
        }
    }

    private ConfigException invalid(Setting setting, String why) {
        Settings.Given given =
                settings.get(setting).orElse(new Settings.Given(setting.defaultText(), "default of " + setting.flag()));
        return new ConfigException(given.place() + ": " + setting.key() + " '" + given.value() + "' cannot be used: "
                + why + OddCharacter.hint(given.value()));
    }
}
