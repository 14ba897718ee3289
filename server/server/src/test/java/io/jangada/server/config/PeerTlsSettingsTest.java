package io.jangada.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.transport.tls.TlsFiles;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The settings for encrypted connections between members. */
class PeerTlsSettingsTest {
    private static final String URL = "listen-peer-urls=https://127.0.0.1:2380 ";
    private static final String FILES = "peer-cert-file=a.crt peer-key-file=a.key peer-trusted-ca-file=ca.crt ";

    private static ServerConfig read(String flags) {
        Settings settings = new Settings();
        for (String flag : Arrays.asList(flags.strip().split(" +", -1))) {
            int equals = flag.indexOf('=');
            Setting setting = Setting.ofKey(flag.substring(0, equals)).orElseThrow();
            settings.put(setting, flag.substring(equals + 1), "flag " + setting.flag());
        }
        return ConfigReader.read(null, settings, Map.of());
    }

    @Test
    void theFilesAreUsedWithHttps() {
        ServerConfig config = read(URL + FILES + "peer-crl-file=ca.crl peer-allow-plain-text=true");
        assertThat(config.security().peers())
                .isEqualTo(new PeerTlsSettings(
                        new TlsFiles(Path.of("a.crt"), Path.of("a.key"), Path.of("ca.crt"), Path.of("ca.crl")), true));
        assertThat(config.advertisePeerUrl()).hasToString("https://127.0.0.1:2380");
    }

    @Test
    void withoutFilesTheConnectionsCanBeEncryptedWithoutAuthentication() {
        assertThat(read(URL + "peer-auto-tls=true").security().peers()).isEqualTo(new PeerTlsSettings(null, false));
        assertThat(read(URL + FILES + "peer-auto-tls=true").security().peers())
                .isEqualTo(read(URL + FILES).security().peers());
    }

    @Test
    void withHttpNothingIsEncrypted() {
        assertThat(read("peer-auto-tls=false peer-client-cert-auth=false")
                        .security()
                        .peers())
                .isNull();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            listen-peer-urls=https://a:1                       | https:// needs --peer-cert-file
            listen-peer-urls=https://a:1 peer-cert-file=a      | https:// needs --peer-key-file
            listen-peer-urls=https://a:1 peer-auto-tls=maybe   | it must be 'true' or 'false'
            peer-cert-file=a                                   | needs a URL that starts with https://
            peer-client-cert-file=a                            | needs a URL that starts with https://
            listen-peer-urls=https://a:1 peer-client-cert-file=a | Set it with --peer-client-key-file
            listen-peer-urls=https://a:1 peer-client-key-file=a  | Set it with --peer-client-cert-file
            listen-peer-urls=https://a:1 peer-client-cert-file=a peer-client-key-file=a | Set it with --peer-cert-file
            peer-crl-file=a                                    | needs a URL that starts with https://
            initial-cluster=default=https://a:1                | this URL must start with https:// too
            """)
    void combinationsThatCannotWorkAreRejected(String flags, String reason) {
        assertThatThrownBy(() -> read(flags))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(reason);
    }
}
