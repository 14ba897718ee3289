package io.jangada.server.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.server.config.ConfigException;
import io.jangada.server.config.ConfigReader;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The forms of YAML in the file of this server and in that of etcd. A semicolon stands for a line break. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class YamlFormsTest {
    private final Path file;

    YamlFormsTest(@TempDir Path folder) {
        this.file = folder.resolve("settings.yaml");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            initial-cluster:;  n1: http://a:1         | :1: 'initial-cluster' is a mapping
            initial-cluster: {}                       | :1: 'initial-cluster' is a mapping
            name: a;data-dir: {{ folder }}            | :2: 'data-dir' is a mapping
            initial-cluster:;  - n1: http://a:1       | :2: 'initial-cluster' must be a list of strings
            initial-cluster: [default=http://a:1, ~]  | :1: 'initial-cluster' has an empty item
            initial-cluster: []                       | :1: 'initial-cluster' is an empty list
            listen-client-urls: ','                   | it must contain a URL
            data-dir: [a, b]                          | :1: 'data-dir' is a list
            name: a;name: b                           | :2: 'name' is set twice
            name: a;---;data-dir: b                   | :3: a second YAML document starts here
            initial-cluster-token: !vault abc         | :1: the tag '!vault' is not supported
            initial-cluster-token: !!binary YQ==      | :1: the tag 'tag:yaml.org,2002:binary' is not supported
            name: *other                              | :1: not valid YAML
            name: "\\UFFFFFFFF"                       | not valid YAML
            <<: a                                     | :1: '<<' must be a mapping or a list of mappings
            [name]: a                                 | :1: a key must be the name of a setting
            cors: &a [*a]                             | :1: 'cors' must be a list of strings
            snapshot-count: 10.000                    | it must be a whole number
            snapshot-count: 1e300000000               | it must be a whole number
            require-tls: maybe                        | it must be 'true' or 'false'
            ``                                        | is empty
            ` ;;`                                     | is empty
            ---;                                      | is empty
            null                                      | is empty
            """)
    void bothReadersReject(String content, String reason) {
        assertBothReject(content, reason);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            name: &n a;initial-cluster-token: *n             | name: a;initial-cluster-token: a
            name: a;<<: {name: b, max-snapshots: 3}          | name: a;max-snapshots: 3
            <<: [{name: a}, {name: b, max-snapshots: 3}]     | name: a;max-snapshots: 3
            &all {name: a, <<: *all}                         | name: a
            ---;name: a;...;---;# nothing                    | name: a
            name: a;name: a                                  | name: a
            name: !!str 5                                    | name: '5'
            require-tls: no;auto-tls: Off                    | {}
            auto-tls: yes;listen-client-urls: unixs://a      | auto-tls: true;listen-client-urls: unixs://a
            quota-backend-bytes: 8.589934592e+09             | quota-backend-bytes: 8589934592
            snapshot-count: 10_000;max-snapshots: 3.0        | snapshot-count: 10000;max-snapshots: 3
            quota-backend-bytes: -1                          | {}
            cors: [];listen-metrics-urls: []                 | {}
            `# name: a`                                      | {}
            """)
    void bothReadersUnderstand(String content, String plain) {
        assertThat(own(content)).isEqualTo(own(plain));
        assertThat(etcd(content)).isEqualTo(etcd(plain));
    }

    @ParameterizedTest
    @ValueSource(strings = {"null", "Null", "NULL", "~", ""})
    void nullIsNoValue(String none) {
        assertThat(etcd("data-dir: " + none + ";wal-dir: " + none + ";client-transport-security: " + none))
                .isEqualTo(etcd("{}"));
        assertThatThrownBy(() -> own("data-dir: " + none)).hasMessageContaining(":1: 'data-dir' has no value");
    }

    @Test
    void wordsOfYamlAreTextInQuotesAndInSettingsThatAreNoSwitches() {
        assertThat(own("name: 'null'").name()).isEqualTo("null");
        assertThat(etcd("name: no;proxy: off;force-new-cluster: no").name()).isEqualTo("no");
    }

    @Test
    void theSectionsOfEtcdMayHaveEmptyKeysAndShareValues() {
        String empty = ":;  allowed-cn:;  allowed-hostname: [];  client-cert-file: '';";
        assertThat(etcd("client-transport-security" + empty + "peer-transport-security" + empty))
                .isEqualTo(etcd("{}"));
        String urls = "listen-client-urls: https://a:1;listen-peer-urls: https://a:2;";
        assertThat(etcd(urls + "client-transport-security: &tls {cert-file: a, key-file: k, trusted-ca-file: c};"
                        + "peer-transport-security: {<<: *tls, cert-file: b}"))
                .isEqualTo(etcd(urls + "cert-file: a;key-file: k;trusted-ca-file: c;"
                        + "peer-cert-file: b;peer-key-file: k;peer-trusted-ca-file: c"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            peer-transport-security: {allowed-cn: [a]}              | peer-cert-allowed-cn 'a' cannot be used
            client-transport-security: {allowed-cn: a}              | client-cert-allowed-cn 'a' cannot be used
            client-transport-security: {allowed-hostname: '0'}      | client-cert-allowed-hostname '0' cannot be used
            peer-transport-security: {cert-fiel: a}                 | did you mean 'peer-cert-file'?
            peer-transport-security: a.crt                          | 'peer-transport-security' must be a mapping
            cert-file: a;client-transport-security: {cert-file: b}  | :2: 'cert-file' is set twice
            force-new-cluster: yes                                  | jangada recover
            force-new-cluster: {a: b}                               | 'force-new-cluster' is a mapping
            """)
    void theReaderOfEtcdRejects(String content, String reason) {
        assertThatThrownBy(() -> etcd(content))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(reason);
    }

    @Test
    void theSizeOfAFileAndOfItsExpansionIsLimited() {
        assertBothReject("#".repeat(2_000_000), "is larger than");
        assertBothReject("cors: " + "[".repeat(100_000), "nested more than");
        assertBothReject("cors: [&a " + "a".repeat(50_000) + ", *a".repeat(100_000) + "]", "'cors' is longer than");
        StringBuilder doubling = new StringBuilder("<<:;- &m0 {nmae: a};");
        for (int i = 1; i < 25; i++) {
            doubling.append("- &m%d {<<: [*m%d, *m%d]};".formatted(i, i - 1, i - 1));
        }
        assertBothReject(doubling.toString(), "unknown key 'nmae'");
    }

    private void assertBothReject(String content, String reason) {
        assertThatThrownBy(() -> own(content))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(reason);
        assertThatThrownBy(() -> etcd(content))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(reason);
    }

    private ServerConfig own(String content) {
        return withoutSources(ConfigReader.read(write(content), new Settings(), Map.of()));
    }

    private ServerConfig etcd(String content) {
        return withoutSources(
                EtcdSettings.read(Map.of("config-file", write(content).toString()), Map.of(), _ -> {}));
    }

    /** The forms of the settings and their lines differ. */
    private static ServerConfig withoutSources(ServerConfig c) {
        return new ServerConfig(
                c.name(),
                c.dataDir(),
                c.listeners(),
                c.advertiseClientUrls(),
                c.listenPeerUrls(),
                c.advertisePeerUrl(),
                c.mode(),
                c.members(),
                c.clusterToken(),
                c.timing(),
                c.limits(),
                c.security(),
                c.storage(),
                c.history(),
                Map.of());
    }

    private Path write(String content) {
        try {
            return Files.writeString(file, content.replace(';', '\n'));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
