package io.jangada.server.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.server.cluster.Identity;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.HistoryLimit;
import io.jangada.server.config.HttpUrl;
import io.jangada.server.config.InitialMember;
import io.jangada.server.config.LogSettings;
import io.jangada.server.config.PeerTlsSettings;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.data.IdentityFile;
import io.jangada.transport.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.event.Level;

/** The conversion of etcd's flags, variables and files to settings of this server. */
class EtcdSettingsTest {
    private final Path folder;

    EtcdSettingsTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    void theDefaultsAreThoseOfEtcd() {
        ServerConfig config = EtcdSettings.read(Map.of(), Map.of(), _ -> {});
        assertThat(config.name()).isEqualTo("default");
        assertThat(config.dataDir()).isEqualTo(Path.of("default.etcd"));
        assertThat(config.listenClientUrls()).extracting(HttpUrl::port).containsExactly(2379);
        assertThat(config.listenPeerUrl().port()).isEqualTo(2380);
    }

    @Test
    void onlyFoldersOfEarlierReleasesKeepTheFormatOfTheirBackups() throws IOException {
        Map<String, String> flags = Map.of("data-dir", folder.toString());
        ServerConfig first = EtcdSettings.read(flags, Map.of(), _ -> {});
        assertThat(first.limits().backups().forEtcd()).isTrue();
        new IdentityFile(folder).write(Identity.ofFounder(first));
        assertThat(EtcdSettings.read(flags, Map.of(), _ -> {})
                        .limits()
                        .backups()
                        .forEtcd())
                .isTrue();
        assertThat(EtcdSettings.read(flags, Map.of("ETCD_BACKUP_FORMAT", "jangada"), _ -> {})
                        .limits()
                        .backups()
                        .forEtcd())
                .isFalse();
        Files.writeString(folder.resolve("MEMBER"), "format=1\nname=default\n");
        assertThat(EtcdSettings.read(flags, Map.of(), _ -> {})
                        .limits()
                        .backups()
                        .forEtcd())
                .isFalse();
    }

    @Test
    void flagsAndVariablesAreCombined() {
        ServerConfig config = EtcdSettings.read(
                Map.of("name", "n2", "initial-cluster", "n1=http://a:1,n2=http://b:2"),
                Map.of(
                        "ETCD_AUTO_COMPACTION_RETENTION", "8",
                        "ETCD_EXPERIMENTAL_WATCH_PROGRESS_NOTIFY_INTERVAL", "5s",
                        "ETCD_DATA_DIR", "",
                        "JANGADA_NAME", "other",
                        "PATH", "/bin"),
                _ -> {});
        assertThat(config.name()).isEqualTo("n2");
        assertThat(config.dataDir()).isEqualTo(Path.of("n2.etcd"));
        assertThat(config.members())
                .containsExactly(
                        new InitialMember("n1", List.of(new HttpUrl("a", 1))),
                        new InitialMember("n2", List.of(new HttpUrl("b", 2))));
        assertThat(config.history()).isEqualTo(new HistoryLimit(Duration.ofHours(8), 0));
        assertThat(config.limits().watchProgressInterval()).isEqualTo(Duration.ofSeconds(5));
    }

    @Test
    void theUrlsOfAnInstallerNeedNoWaiver() {
        Map<String, String> flags = Map.of(
                "listen-client-urls", "https://192.0.2.1:1,http://192.0.2.1:2",
                "listen-peer-urls", "http://0.0.0.0:3",
                "auto-tls", "true");
        assertThat(EtcdSettings.read(flags, Map.of(), _ -> {}).listenClientUrls())
                .hasSize(2);
        assertThatThrownBy(() -> EtcdSettings.read(flags, Map.of("ETCD_INSECURE", "false"), _ -> {}))
                .hasMessageContaining("does not check its callers");
    }

    /** Etcd rejects this too, because neither of the values would be expected. */
    @Test
    void aSettingIsNotBothAFlagAndAVariable() {
        assertThatThrownBy(() -> EtcdSettings.read(Map.of("name", "a"), Map.of("ETCD_NAME", "b"), _ -> {}))
                .isInstanceOf(ConfigException.class)
                .hasMessage("both the flag --name and the environment variable ETCD_NAME are set. Remove one of them");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            peer-auto-tls       | true            | needs a URL that starts with https://
            auto-tls            | true            | needs a URL that starts with https://
            enable-v2           | true            | does not have the v2 API
            auth-token          | jwt,pub-key=a   | sign-method is missing
            peer-cert-allowed-cn | etcd           | Set --peer-trusted-ca-file
            host-whitelist      | example.com     | does not check host names
            force-new-cluster   | true            | jangada recover
            """)
    void aMissingFeatureIsReported(String flag, String value, String reason) {
        assertThatThrownBy(() -> EtcdSettings.read(Map.of(flag, value), Map.of(), _ -> {}))
                .isInstanceOf(ConfigException.class)
                .hasMessageStartingWith("flag --" + flag + ": " + flag + " '" + value + "' cannot be used: ")
                .hasMessageContaining(reason);
    }

    @ParameterizedTest
    @CsvSource({
        "cert-file, ''",
        "client-cert-auth, false",
        "cipher-suites, TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
        "tls-min-version, TLS1.3",
        "enable-v2, false",
        "auth-token, simple",
        "proxy, off",
        "max-txn-ops, 128",
        "host-whitelist, *",
        "force-new-cluster, false",
        "logger, zap",
        "unsafe-no-fsync, true",
        "max-snapshots, 0",
        "experimental-watch-progress-notify-interval, 0s",
        "experimental-initial-corrupt-check, true",
        "unknown-to-this-version, x"
    })
    void otherValuesAreAccepted(String flag, String value) {
        assertThat(EtcdSettings.read(Map.of(flag, value), Map.of(), _ -> {}))
                .usingRecursiveComparison()
                .ignoringFields("given")
                .isEqualTo(EtcdSettings.read(Map.of(), Map.of(), _ -> {}))
                .isEqualTo(EtcdSettings.read(
                        Map.of(), Map.of("ETCD_" + flag.toUpperCase(Locale.ROOT).replace('-', '_'), value), _ -> {}));
    }

    @Test
    void theLogHasTheFlagsOfAllVersions() throws IOException {
        assertThat(log(Map.of("log-outputs", "default", "debug", "false"))).isEqualTo(LogSettings.DEFAULT);
        assertThat(log(Map.of("logger", "zap", "debug", "true", "log-output", "stdout,a.log")))
                .isEqualTo(new LogSettings(Level.DEBUG, true, List.of("stdout", "a.log")));
        assertThat(log(Map.of("logger", "zap", "log-format", "console", "log-level", "panic", "debug", "true")))
                .isEqualTo(new LogSettings(Level.ERROR, false, List.of("stderr")));
        assertThat(log(Map.of(
                                "config-file",
                                file("log-outputs: [systemd/journal, a.log]").toString()))
                        .outputs())
                .containsExactly("stderr", "a.log");
        assertThatThrownBy(() -> log(Map.of("log-level", "loud")))
                .hasMessageContainingAll("flag --log-level", "debug, info, warn or error");
        assertThat(EtcdSettings.read(Map.of("warning-unary-request-duration", "2s"), Map.of(), _ -> {})
                        .limits()
                        .slowRequest())
                .hasSeconds(2);
    }

    private static LogSettings log(Map<String, String> flags) {
        List<LogSettings> applied = new ArrayList<>();
        EtcdSettings.read(flags, Map.of(), applied::add);
        return applied.get(0);
    }

    @Test
    void aFileReplacesFlagsAndVariables() throws IOException {
        Path file = file("""
                name: from-file
                listen-client-urls: http://127.0.0.1:3001,http://127.0.0.1:3002
                wal-dir:
                log-outputs: [stderr]
                client-transport-security:
                  cert-file:
                  client-cert-auth: false
                """);
        ServerConfig config = EtcdSettings.read(
                Map.of("config-file", file.toString(), "name", "from-flag"),
                Map.of("ETCD_NAME", "from-environment"),
                _ -> {});
        assertThat(config.name()).isEqualTo("from-file");
        assertThat(config.listenClientUrls()).extracting(HttpUrl::port).containsExactly(3001, 3002);
        assertThat(EtcdSettings.read(Map.of(), Map.of("ETCD_CONFIG_FILE", file.toString()), _ -> {}))
                .isEqualTo(config);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            peer-transport-security: {cert-file: a.crt} | peer-cert-file 'a.crt' cannot be used: it needs a URL that
            client-transport-security: {client-cert-auth: true} | client-cert-auth 'true' cannot be used: the authority
            nmae: n1                                    | unknown key 'nmae'
            election-timeout: soon                      | election-timeout 'soon' cannot be used
            """)
    void anErrorInAFileHasItsLine(String content, String reason) throws IOException {
        Path file = file("# a comment\n" + content + "\n");
        assertThatThrownBy(() -> EtcdSettings.read(Map.of("config-file", file.toString()), Map.of(), _ -> {}))
                .isInstanceOf(ConfigException.class)
                .hasMessageStartingWith(file + ":2: " + reason);
    }

    @Test
    void theFlagsOfPeersForTlsAreUsed() throws IOException {
        Path file = file("""
                listen-peer-urls: https://127.0.0.1:2380
                peer-transport-security:
                  cert-file: n1.crt
                  key-file: n1.key
                  trusted-ca-file: ca.crt
                  client-cert-auth: true
                """);
        PeerTlsSettings tls = EtcdSettings.read(Map.of("config-file", file.toString()), Map.of(), _ -> {})
                .security()
                .peers();
        assertThat(tls)
                .isEqualTo(new PeerTlsSettings(
                        new TlsFiles(Path.of("n1.crt"), Path.of("n1.key"), Path.of("ca.crt"), null), false))
                .isEqualTo(EtcdSettings.read(
                                Map.of(
                                        "listen-peer-urls", "https://127.0.0.1:0",
                                        "peer-cert-file", "n1.crt",
                                        "peer-key-file", "n1.key",
                                        "peer-client-cert-auth", "true"),
                                Map.of("ETCD_PEER_TRUSTED_CA_FILE", "ca.crt"),
                                _ -> {})
                        .security()
                        .peers());
    }

    @Test
    void aFileMayHaveTheTypesAndSectionsThatGoWrites() throws IOException {
        Path file = file("""
                name: n1
                initial-cluster: default=http://localhost:2380
                heartbeat-interval: 200
                experimental-watch-progress-notify-interval: 5e+09
                watch-progress-notify-interval: 0
                experimental-snapshot-catch-up-entries: 7
                snapshot-count: 3
                listen-metrics-urls: []
                socket-options: {reuse-address: true, reuse-port: true}
                discovery-config: {token: '', client: {endpoints: null, secure: {cert: a}}}
                client-transport-security: {skip-client-san-verification: false}
                peer-transport-security: {skip-client-san-verification: true}
                listen-client-urls: http://127.0.0.1:1, HTTPS://127.0.0.1:2
                auto-tls: true
                cipher-suites: [TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305]
                """);
        ServerConfig config = EtcdSettings.read(Map.of("config-file", file.toString()), Map.of(), _ -> {});
        assertThat(config.limits().watchProgressInterval()).hasSeconds(5);
        assertThat(config.storage().catchUpEntries()).isEqualTo(7);
        assertThat(config.members()).extracting(InitialMember::name).containsExactly("n1");
        assertThat(config.security().clients().cipherSuites())
                .containsExactly("TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256");
    }

    @Test
    void discoveryAndInvalidInitialSettingsPreventOnlyTheFirstStart() throws IOException {
        List<Map<String, String>> cases = List.of(
                Map.of("data-dir", folder.toString(), "discovery-srv", "example.org"),
                Map.of("data-dir", folder.toString(), "initial-cluster", "other=http://127.0.0.1:1"),
                Map.of("data-dir", folder.toString(), "initial-cluster-state", "old"));
        for (Map<String, String> flags : cases) {
            assertThatThrownBy(() -> EtcdSettings.read(flags, Map.of(), _ -> {}))
                    .isInstanceOf(ConfigException.class);
        }
        Files.createFile(folder.resolve(ServerConfig.IDENTITY_FILE));
        for (Map<String, String> flags : cases) {
            assertThat(EtcdSettings.read(flags, Map.of(), _ -> {}).members()).hasSize(1);
        }
    }

    private Path file(String content) throws IOException {
        return Files.writeString(folder.resolve("etcd.yaml"), content);
    }
}
