package io.jangada.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the sources of settings, their order, and the messages for invalid settings. */
class ConfigReaderTest {
    private static final String THREE = "n1=http://127.0.0.1:1001,n2=http://127.0.0.1:1002,n3=http://127.0.0.1:1003";

    private final Path folder;

    ConfigReaderTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    void defaultsStartOneNodeOnEtcdsPorts() {
        ServerConfig config = read(null, Map.of(), Map.of());
        assertThat(config.name()).isEqualTo("default");
        assertThat(config.dataDir()).isEqualTo(Path.of("default.jangada"));
        assertThat(config.listenClientUrls()).containsExactly(new HttpUrl("127.0.0.1", 2379));
        assertThat(config.members())
                .containsExactly(new InitialMember("default", List.of(new HttpUrl("127.0.0.1", 2380))));
        assertThat(config.advertiseClientUrls()).containsExactly(new HttpUrl("127.0.0.1", 2379));
        assertThat(config.advertisePeerUrl()).isEqualTo(new HttpUrl("127.0.0.1", 2380));
        assertThat(config.joins()).isFalse();
        assertThat(config.timing().electionTimeoutMaxNanos())
                .isEqualTo(Duration.ofSeconds(1).toNanos());
        assertThat(config.limits().maxRequestBytes()).isEqualTo(1_572_864);
        assertThat(config.storage())
                .isEqualTo(new StorageSettings(100_000, 64 << 20, 10_000, 2, 256L << 20, null, null));
        assertThat(config.history()).isEqualTo(HistoryLimit.NONE);
    }

    @ParameterizedTest
    @CsvSource({
        "periodic, 5, PT5H, 0",
        "periodic, 1h30m, PT1H30M, 0",
        "periodic, 0, PT0S, 0",
        "periodic, 0h, PT0S, 0",
        "revision, 10000, PT0S, 10000",
        "revision, 0, PT0S, 0"
    })
    void theHistoryOfAutomaticCompactionIsATimeOrANumberOfRevisions(
            String mode, String retention, Duration time, long revisions) {
        Map<Setting, String> flags =
                Map.of(Setting.AUTO_COMPACTION_MODE, mode, Setting.AUTO_COMPACTION_RETENTION, retention);
        assertThat(read(null, flags, Map.of()).history()).isEqualTo(new HistoryLimit(time, revisions));
    }

    @Test
    void aTimeIsNotANumberOfRevisions() {
        Map<Setting, String> flags =
                Map.of(Setting.AUTO_COMPACTION_MODE, "revision", Setting.AUTO_COMPACTION_RETENTION, "5m");
        assertThatThrownBy(() -> read(null, flags, Map.of()))
                .hasMessageContaining("flag --auto-compaction-retention: auto-compaction-retention '5m'")
                .hasMessageContaining("it must be a number of revisions such as 10000");
    }

    @Test
    void flagsOverrideTheFileAndTheEnvironmentOverridesBoth() throws IOException {
        Path file = file("name: from-file\nheartbeat-interval: 11\nelection-timeout: 200\n");
        ServerConfig fromFile = read(file, Map.of(), Map.of());
        assertThat(fromFile.name()).isEqualTo("from-file");
        ServerConfig withFlag = read(file, Map.of(Setting.NAME, "from-flag"), Map.of());
        assertThat(withFlag.name()).isEqualTo("from-flag");
        ServerConfig withBoth =
                read(file, Map.of(Setting.NAME, "from-flag"), Map.of("JANGADA_NAME", "from-environment"));
        assertThat(withBoth.name()).isEqualTo("from-environment");
        assertThat(withBoth.timing().heartbeatIntervalNanos())
                .isEqualTo(Duration.ofMillis(11).toNanos());
    }

    @Test
    void aFileMayContainListsAndComments() throws IOException {
        Path file = file("""
                # the second member
                name: n2
                initial-cluster:
                  - n1=http://127.0.0.1:1001
                  - n2=http://127.0.0.1:1002
                listen-client-urls: [http://127.0.0.1:3001, "http://[::1]:3001"]
                """);
        ServerConfig config = read(file, Map.of(), Map.of());
        assertThat(config.members()).extracting(InitialMember::name).containsExactly("n1", "n2");
        assertThat(config.listenClientUrls())
                .containsExactly(new HttpUrl("127.0.0.1", 3001), new HttpUrl("[::1]", 3001));
    }

    /** A client that receives 0.0.0.0 would connect to its own machine. */
    @ParameterizedTest
    @CsvSource({"0.0.0.0", "[::]", "[0:0:0:0:0:0:0:0]"})
    void aServerThatListensOnAllAddressesAdvertisesOneOfThem(String host) throws IOException {
        Map<Setting, String> flags = Map.of(
                Setting.LISTEN_CLIENT_URLS, "http://" + host + ":3001",
                Setting.LISTEN_PEER_URLS, "http://" + host + ":3002",
                Setting.INSECURE, "true");
        ServerConfig config = read(null, flags, Map.of());
        assertThat(config.listenClientUrls()).containsExactly(new HttpUrl(host, 3001));
        HttpUrl told = config.advertiseClientUrls().get(0);
        assertThat(told.port()).isEqualTo(3001);
        assertThat(config.advertisePeerUrl()).isEqualTo(new HttpUrl(told.host(), 3002));
        InetAddress address = InetAddress.getByName(told.bareHost());
        assertThat(address.isAnyLocalAddress()).isFalse();
        assertThat(NetworkInterface.getByInetAddress(address)).isNotNull();
    }

    /** etcd accepts the requests of all pages by default. */
    @Test
    void webPagesNeedASetting() {
        assertThat(read(null, Map.of(), Map.of()).limits().webOrigins()).isEqualTo(WebOrigins.NONE);
        assertThat(read(null, Map.of(), Map.of("JANGADA_CORS", "http://a:3000,https://b"))
                        .limits()
                        .webOrigins())
                .isEqualTo(new WebOrigins(Set.of("http://a:3000", "https://b")));
    }

    @Test
    void aJoiningMemberAdvertisesItsOwnUrls() {
        Map<Setting, String> flags = Map.of(
                Setting.NAME,
                "n4",
                Setting.INITIAL_CLUSTER_STATE,
                "existing",
                Setting.INITIAL_ADVERTISE_PEER_URLS,
                "http://d:4",
                Setting.ADVERTISE_CLIENT_URLS,
                "http://d:3");
        ServerConfig config = read(null, flags, Map.of());
        assertThat(config.joins()).isTrue();
        assertThat(config.advertisePeerUrl()).isEqualTo(new HttpUrl("d", 4));
        assertThat(config.advertiseClientUrls()).containsExactly(new HttpUrl("d", 3));
    }

    @Test
    void settingsPrintedByEtcdctlForANewMemberAreAccepted() {
        Map<Setting, String> flags = Map.of(
                Setting.NAME,
                "n3",
                Setting.INITIAL_CLUSTER,
                THREE,
                Setting.INITIAL_ADVERTISE_PEER_URLS,
                "http://127.0.0.1:1003",
                Setting.INITIAL_CLUSTER_STATE,
                "existing");
        ServerConfig config = read(null, flags, Map.of());
        assertThat(config.joins()).isTrue();
        assertThat(config.advertisePeerUrl()).isEqualTo(new HttpUrl("127.0.0.1", 1003));
    }

    @Test
    void anUnknownKeyIsRejectedWithItsLineAndASuggestion() throws IOException {
        Path file = file("name: n1\nhearbeat-interval: 50\n");
        assertThatThrownBy(() -> read(file, Map.of(), Map.of()))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(file + ":2: unknown key 'hearbeat-interval'; did you mean 'heartbeat-interval'?")
                .hasMessageContaining("Known keys: name, data-dir, wal-dir, listen-client-urls");
    }

    @Test
    void anUnknownVariableIsRejectedWithASuggestion() {
        assertThatThrownBy(() -> read(null, Map.of(), Map.of("JANGADA_DATADIR", "x")))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("unknown environment variable JANGADA_DATADIR; did you mean JANGADA_DATA_DIR?");
    }

    @Test
    void theVariableOfAJoinIsNotIgnored() {
        assertThatThrownBy(() -> read(null, Map.of(), Map.of("JANGADA_JOIN", "http://127.0.0.1:2379")))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("JANGADA_INITIAL_CLUSTER_STATE=existing");
    }

    @Test
    void variablesOfTheStartScriptAndOfOtherProgramsAreIgnored() {
        Map<String, String> environment =
                Map.of("JANGADA_JAVA_OPTS", "-Xmx1g", "JANGADA_ENDPOINTS", "a:1", "PATH", "/bin", "ETCD_NAME", "x");
        assertThat(read(null, Map.of(), environment).name()).isEqualTo("default");
    }

    /**
     * Kubernetes sets these variables for the services "jangada" and "jangada-client" in every pod of the namespace.
     */
    @Test
    void aSingleMemberWithARandomPeerPortHasAnAddress() {
        ServerConfig config = read(null, Map.of(Setting.LISTEN_PEER_URLS, "http://localhost:0"), Map.of());
        assertThat(config.listenPeerUrl()).isEqualTo(new HttpUrl("localhost", 0));
        assertThat(config.advertisePeerUrl()).isEqualTo(new HttpUrl("localhost", 2380));
    }

    @Test
    void variablesThatDescribeAServiceAreIgnored() {
        Map<String, String> environment = Map.of(
                "JANGADA_SERVICE_HOST", "10.96.0.20",
                "JANGADA_SERVICE_PORT", "2379",
                "JANGADA_SERVICE_PORT_CLIENT", "2379",
                "JANGADA_PORT", "tcp://10.96.0.20:2379",
                "JANGADA_PORT_2379_TCP", "tcp://10.96.0.20:2379",
                "JANGADA_PORT_2379_TCP_ADDR", "10.96.0.20",
                "JANGADA_CLIENT_SERVICE_HOST", "10.96.0.21",
                "JANGADA_CLIENT_PORT", "udp://10.96.0.21:2379",
                "JANGADA_CLIENT_PORT_2379_UDP_PROTO", "udp",
                "JANGADA_NAME", "n1");
        assertThat(read(null, Map.of(), environment).name()).isEqualTo("n1");
    }

    @ParameterizedTest
    @CsvSource({"VERSION", "HOME", "DATA", "CONFIG", "SHA256", "UID", "BASE_DIR", "CONF_DIR", "DEBUG", "IMAGE_TAG"})
    void variablesOfImagesAreIgnored(String name) {
        assertThat(read(null, Map.of(), Map.of("JANGADA_" + name, "1"))).isEqualTo(read(null, Map.of(), Map.of()));
    }

    @ParameterizedTest
    @CsvSource({
        "NMAE, NAME",
        "name, NAME",
        "LISTEN_CLIENT_URL, LISTEN_CLIENT_URLS",
        "TRUSTED_CA, TRUSTED_CA_FILE",
        "INITIAL_ADVERTISED_PEERS_URL, INITIAL_ADVERTISE_PEER_URLS"
    })
    void aNearMissOfAVariableIsRejected(String name, String meant) {
        assertThatThrownBy(() -> read(null, Map.of(), Map.of("JANGADA_" + name, "1")))
                .hasMessageContaining("did you mean JANGADA_" + meant + "?");
    }

    @ParameterizedTest
    @CsvSource({"100ms, 100", "5s, 5000", "10m, 600000", "1h30m, 5400000", "1m1s1ms, 61001", "1.5s, 1500", "2000us, 2"})
    void timesHaveTheFormatOfEtcd(String value, long millis) {
        assertThat(read(null, Map.of(Setting.WATCH_PROGRESS_NOTIFY_INTERVAL, value), Map.of())
                        .limits()
                        .watchProgressInterval())
                .hasMillis(millis);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            NAME               | a b                       | use 1 to 255 letters
            LISTEN_CLIENT_URLS | 127.0.0.1:2379            | '127.0.0.1:2379' is not a URL like http://127.0.0.1:2379
            LISTEN_CLIENT_URLS | https://127.0.0.1:2379    | needs a certificate. Set --cert-file and --key-file
            CERT_FILE          | a.crt                     | its private key is missing. Set it with --key-file
            KEY_FILE           | a.key                     | its certificate is missing. Set it with --cert-file
            CLIENT_CERT_AUTH   | true                      | Set it with --trusted-ca-file
            CLIENT_CERT_AUTH   | yes                       | it must be 'true' or 'false'
            TLS_MIN_VERSION    | TLS1.1                    | it must be one of TLS1.2, TLS1.3
            LISTEN_CLIENT_URLS | http://127.0.0.1:99999    | is not a URL
            LISTEN_PEER_URLS   | http://a:1,https://b:2    | it mixes http:// and https://
            LISTEN_CLIENT_URLS | unix://                   | has no path
            LISTEN_METRICS_URLS | http://127.0.0.1:2379    | is already in --listen-client-urls
            LISTEN_METRICS_URLS | https://127.0.0.1:2381   | needs a certificate
            CORS               | http://a,example.org      | 'example.org' is not an origin like https://
            INITIAL_CLUSTER    | n7=http://127.0.0.1:1     | this member, 'default' (--name), but contains only n7
            INITIAL_CLUSTER    | http://127.0.0.1:1        | does not have the form n1=http://127.0.0.1:2380
            INITIAL_CLUSTER    | default=http://a:1,default=http://b:1 | is in the list more than once
            INITIAL_CLUSTER    | default=http://a:1,n2=http://a:1 | two members have the same peer URL
            HEARTBEAT_INTERVAL | 50ms                      | it must be a whole number from 1 to 60000
            HEARTBEAT_INTERVAL | 0                         | it must be from 1 to 60000
            ELECTION_TIMEOUT   | 60                        | it does not match --heartbeat-interval
            MAX_REQUEST_BYTES  | 99999999                  | it must be from 1024 to 33554432
            INITIAL_CLUSTER_STATE | old                    | it must be 'new' or 'existing'
            SNAPSHOT_COUNT     | 1                         | it must be from 10 to 1000000000
            AUTO_COMPACTION_MODE           | daily         | it must be 'periodic' or 'revision'
            AUTO_COMPACTION_RETENTION      | -1            | it must be a time such as 500ms, 5s, 10m or 1h30m
            AUTO_COMPACTION_RETENTION      | -1h           | it must be more than 0s
            WATCH_PROGRESS_NOTIFY_INTERVAL | 5             | it must be a time such as 500ms, 5s, 10m or 1h30m
            WATCH_PROGRESS_NOTIFY_INTERVAL | 0s            | it must be more than 0s
            WATCH_PROGRESS_NOTIFY_INTERVAL | 999us         | it is less than 1ms
            """)
    void anInvalidValueIsRejectedWithSettingSourceAndReason(Setting setting, String value, String reason) {
        assertThatThrownBy(() -> read(null, Map.of(setting, value), Map.of()))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("flag " + setting.flag() + ": " + setting.key() + " '" + value + "'")
                .hasMessageContaining(reason);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            name: [n1                | not valid YAML
            - name                   | the file must be a mapping of settings
            name:                    | 'name' has no value
            name: {a: b}             | 'name' is a mapping
            """)
    void anInvalidFileIsRejectedWithTheLine(String content, String reason) throws IOException {
        Path file = file(content + "\n");
        assertThatThrownBy(() -> read(file, Map.of(), Map.of()))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(file.toString())
                .hasMessageContaining(reason.strip());
    }

    /** Windows PowerShell writes UTF-16 with a byte-order mark, Notepad writes UTF-8 with one. */
    @ParameterizedTest
    @CsvSource({"UTF-16LE,true", "UTF-16LE,false", "UTF-16BE,true", "UTF-16BE,false", "UTF-8,true", "UTF-8,false"})
    void aFileMayBeInUtf8OrUtf16(String charset, boolean marked) throws IOException {
        String text = (marked ? "\uFEFF" : "") + "name: n1\r\ninitial-cluster-token: São João\r\n";
        Path file = Files.write(folder.resolve("windows.yaml"), text.getBytes(Charset.forName(charset)));
        ServerConfig config = read(file, Map.of(), Map.of());
        assertThat(config.name()).isEqualTo("n1");
        assertThat(config.clusterToken()).isEqualTo("São João");
    }

    @Test
    void aFileInAnotherCharacterSetIsRejectedWithAdvice() throws IOException {
        Path file = Files.write(folder.resolve("old.yaml"), "name: São\n".getBytes(StandardCharsets.ISO_8859_1));
        assertThatThrownBy(() -> read(file, Map.of(), Map.of())).hasMessageContaining("Save it as UTF-8");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            name: n1\\nelection-timeout:\u00A0700 | line 2 contains the character 'no-break space' (U+00A0)
            name:\u00A0n1                        | line 1 contains the character 'no-break space' (U+00A0)
            na\u200Bme: n1                       | it contains the character 'zero width space' (U+200B)
            name: \u201Cn1\u201D                 | 'left double quotation mark' (U+201C)
            election-timeout: 700\u00A0          | 'no-break space' (U+00A0)
            """)
    void charactersThatLookLikeOthersAreReported(String content, String reason) throws IOException {
        Path file = file(content.translateEscapes() + "\n");
        assertThatThrownBy(() -> read(file, Map.of(), Map.of()))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(reason);
    }

    @Test
    void aKeySetTwiceIsRejected() throws IOException {
        Path file = file("name: n1\nname: n2\n");
        assertThatThrownBy(() -> read(file, Map.of(), Map.of())).hasMessageContaining(":2: 'name' is set twice");
    }

    @Test
    void aMissingFileIsReported() {
        Path file = folder.resolve("none.yaml");
        assertThatThrownBy(() -> read(file, Map.of(), Map.of())).hasMessage("there is no file " + file + " (--config)");
    }

    private Path file(String content) throws IOException {
        return Files.writeString(folder.resolve("jangada.yaml"), content);
    }

    private static ServerConfig read(@Nullable Path file, Map<Setting, String> flags, Map<String, String> environment) {
        Settings settings = new Settings();
        flags.forEach((setting, value) -> settings.put(setting, value, "flag " + setting.flag()));
        return ConfigReader.read(file, settings, environment);
    }
}
