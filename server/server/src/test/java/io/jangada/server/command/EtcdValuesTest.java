package io.jangada.server.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.server.config.ConfigException;
import io.jangada.server.config.HttpUrl;
import io.jangada.server.config.LogSettings;
import io.jangada.server.config.ServerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The forms of values that the parsers of etcd 3.6 accept, as flags, as variables and in the file. */
class EtcdValuesTest {
    private final Path file;

    EtcdValuesTest(@TempDir Path folder) {
        this.file = folder.resolve("etcd.yaml");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            enable-grpc-gateway            | F                        | false
            enable-grpc-gateway            | 0                        | false
            snapshot-count                 | 0X2_710                  | 10000
            snapshot-count                 | 0x_ff                    | 255
            snapshot-count                 | 0o17                     | 15
            snapshot-count                 | 0_17                     | 15
            snapshot-count                 | 0B1111                   | 15
            snapshot-count                 | 0x0                      | ``
            snapshot-count                 | 05                       | 10
            snapshot-count                 | 18446744073709551615     | 1000000000
            snapshot-count                 | 100.00                   | 100
            snapshot-count                 | +.5e3                    | 500
            snapshot-catchup-entries       | 0                        | ``
            election-timeout               | 01750                    | 1000
            quota-backend-bytes            | +0x100                   | 256
            quota-backend-bytes            | -0b1                     | 0
            max-request-bytes              | 104857600                | 33554432
            max-request-bytes              | 100                      | 1024
            max-snapshots                  | 5000                     | 1000
            max-txn-ops                    | 4294967295               | 2147483647
            max-concurrent-streams         | 0xFFFFFFFF               | 20000
            auth-token-ttl                 | 99999999999              | 1000000000
            watch-progress-notify-interval | +1m0.5s                  | 60500ms
            watch-progress-notify-interval | 2000\u03bcs              | 2ms
            watch-progress-notify-interval | 1s1s1s1s1s1s1s1s         | 8s
            watch-progress-notify-interval | 0h0m0s                   | ``
            watch-progress-notify-interval | -1s                      | ``
            watch-progress-notify-interval | 5ns                      | 100ms
            watch-progress-notify-interval | 2562047h                 | 876000h
            warning-unary-request-duration | 0ms                      | ``
            warning-unary-request-duration | 10us                     | 1ms
            warning-unary-request-duration | 24h                      | 1h
            auto-compaction-retention      | +010                     | 10h
            auto-compaction-retention      | 87600                    | 87600h
            auto-compaction-retention      | 0.0h                     | 0
            auth-token                     | simple,ttl=5m            | simple
            auth-token | jwt,sign-method=HS256,priv-key=k,pub-key=,ttl=,x=y | jwt,sign-method=HS256,priv-key=k
            listen-client-urls             | HTTP://127.0.0.1:1       | http://127.0.0.1:1
            listen-client-urls             | UNIX:///a@b?c            | unix:///a@b?c
            advertise-client-urls          | http://u:p@a:1?q#f       | http://a:1
            advertise-client-urls          | http://a:1 , http://a:1  | http://a:1
            initial-cluster                | default=Http://a:1,,     | default=http://a:1
            cors                           | HTTP://my_app:080        | http://my_app
            host-whitelist                 | a,*                      | ``
            log-level                      | WARN                     | warn
            log-outputs                    | file://localhost/a.log   | /a.log
            log-rotation-config-json | {"Filename": "a", "maxage": null, "maxsize": 5} | {"maxsize": 5}
            """)
    void aFormOfEtcdMeansThePlainValue(String flag, String form, String plain) throws IOException {
        List<Object> expected = read(Map.of(flag, plain), Map.of());
        String variable = "ETCD_" + flag.toUpperCase(Locale.ROOT).replace('-', '_');
        assertThat(read(Map.of(flag, form), Map.of())).isEqualTo(expected);
        assertThat(read(Map.of(), Map.of(variable, form))).isEqualTo(expected);
        assertThat(readFile(flag + ": '" + form + "'")).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            warning-unary-request-duration: 300000000  | warning-unary-request-duration: 300ms
            Name: a;SNAPSHOT-COUNT: 0_20               | name: a;snapshot-count: 16
            Client-Transport-Security: {Auto-TLS: y};listen-client-urls: https://a:1 \
            | auto-tls: true;listen-client-urls: https://a:1
            auto-compaction-mode: revision;auto-compaction-retention: 0s | {}
            auto-compaction-mode: revision;auto-compaction-retention: 1us \
            | auto-compaction-mode: revision;auto-compaction-retention: 1000
            """)
    void aFormOfTheFileMeansThePlainValue(String form, String plain) throws IOException {
        assertThat(readFile(form)).isEqualTo(readFile(plain));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            snapshot-count                 | -1
            snapshot-count                 | 0x
            snapshot-count                 | 0b2
            snapshot-count                 | 10.5
            quota-backend-bytes            | 9223372036854775808
            watch-progress-notify-interval | 1d
            warning-unary-request-duration | soon
            auto-compaction-retention      | -1h
            auth-token                     | simple,ttl
            auth-token                     | jwt,sign-method=HS256,priv-key=k,ttl=0s
            advertise-client-urls          | http://a:
            advertise-client-urls          | http://a:1/path
            cors                           | https://*.example.org:443
            name                           | a b
            """)
    void otherValuesAreRejected(String flag, String value) {
        assertThatThrownBy(() -> read(Map.of(flag, value), Map.of()))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(flag + " '" + value + "' cannot be used");
    }

    @Test
    void anEmptyFlagDoesNotHideTheFileOfTheVariable() throws IOException {
        Files.writeString(file, "name: a");
        ServerConfig config =
                EtcdSettings.read(Map.of("config-file", ""), Map.of("ETCD_CONFIG_FILE", file.toString()), _ -> {});
        assertThat(config.name()).isEqualTo("a");
    }

    @Test
    void theZoneOfAnAddressIsEscaped() {
        assertThat(HttpUrl.parseInput("http://[fe80::1%25eth0]:1").bareHost()).isEqualTo("fe80::1%eth0");
    }

    private List<Object> readFile(String content) throws IOException {
        Files.writeString(
                file, "enable-log-rotation: true\n" + content.replace(';', '\n').replace("{}", ""));
        return read(Map.of("config-file", file.toString()), Map.of());
    }

    private static List<Object> read(Map<String, String> flags, Map<String, String> environment) {
        Map<String, String> all = new HashMap<>(flags);
        all.put("enable-log-rotation", "true");
        List<LogSettings> log = new ArrayList<>();
        ServerConfig config = EtcdSettings.read(all, environment, log::add);
        // The last component has the forms and their sources, which differ.
        return List.of(config.toString().replaceFirst(", given=.*", ""), log);
    }
}
