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
import org.junit.jupiter.params.provider.ValueSource;

/** The settings for TLS, and the protection that ports beyond loopback need. */
class TlsSettingsTest {
    private static final String URL = "listen-peer-urls=https://127.0.0.1:2380 ";
    private static final String FILES = "peer-cert-file=a.crt peer-key-file=a.key peer-trusted-ca-file=ca.crt ";
    private static final String CLIENT_FILES = "cert-file=a.crt key-file=a.key trusted-ca-file=ca.crt";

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
    @ValueSource(
            strings = {
                "listen-client-urls=http://0.0.0.0:1",
                "listen-client-http-urls=http://[::]:1",
                "listen-client-urls=https://192.0.2.1:1,http://192.0.2.1:2 " + CLIENT_FILES,
                "listen-peer-urls=http://127.0.0.1:1,http://192.0.2.1:1",
                "listen-peer-urls=https://192.0.2.1:1 peer-auto-tls=true"
            })
    void anOpenPortNeedsTheWaiver(String flags) {
        assertThatThrownBy(() -> read(flags)).hasMessageContaining("does not check its callers");
        assertThat(read(flags + " insecure=true")).isNotNull();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "listen-metrics-urls=http://0.0.0.0:1",
                "listen-client-urls=https://192.0.2.1:1 auto-tls=true",
                "listen-client-urls=https://192.0.2.1:1 cert-file=a key-file=a",
                "listen-client-urls=http://localhost:1,unix://a listen-peer-urls=http://[::ffff:127.0.0.1]:2",
                "listen-client-urls=https://0.0.0.0:1,http://127.0.0.1:2 " + CLIENT_FILES,
                "listen-peer-urls=https://0.0.0.0:1 " + FILES,
                "listen-peer-urls=https://0.0.0.0:1 secret-file=s peer-allow-plain-text=true"
            })
    void otherPortsNeedNone(String flags) {
        assertThat(read(flags).security())
                .isEqualTo(read(flags + " insecure=true").security());
    }

    @ParameterizedTest
    @CsvSource({"auto-tls=true, true", "auto-tls=true insecure=true, false", CLIENT_FILES + ", false"})
    void tlsNeedsUsersWithoutClientCertificatesAndWithoutTheWaiver(String flags, boolean needsUsers) {
        ServerConfig config = read("listen-client-urls=https://192.0.2.1:1 " + flags);
        assertThat(OpenPorts.needUsers(config.given())).isEqualTo(needsUsers);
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
            secret-file=s                                      | needs a URL that starts with https://
            peer-client-cert-auth=true                         | needs a URL that starts with https://
            peer-allow-plain-text=true                         | needs a URL that starts with https://
            listen-peer-urls=https://a:1 secret-file=s peer-crl-file=a | --secret-file replaces the certificates
            listen-peer-urls=https://a:1 peer-auto-tls=true peer-crl-file=a | checks no certificates
            listen-peer-urls=https://a:1 peer-auto-tls=true peer-client-cert-auth=true | checks no certificates
            listen-peer-urls=https://a:1 require-tls=true peer-allow-plain-text=true | forbids plain text
            cert-file=a key-file=a insecure=true               | https:// in --listen-client-urls
            trusted-ca-file=a                                  | https:// in --listen-client-urls
            auto-tls=true                                      | https:// in --listen-client-urls
            cipher-suites=a                                    | https:// in --listen-client-urls
            tls-min-version=TLS1.3                             | https:// in --listen-client-urls
            tls-max-version=TLS1.2                             | https:// in --listen-client-urls
            listen-client-urls=https://a:1 auto-tls=true client-crl-file=a   | none can be revoked
            listen-client-urls=https://a:1 auto-tls=true trusted-ca-file=a   | cannot be combined
            listen-client-urls=https://a:1 auto-tls=true cipher-suites=a tls-min-version=TLS1.3 | are for TLS 1.2
            listen-client-urls=http://a:1 insecure=true require-tls=true     | only on loopback
            initial-cluster=default=https://a:1                | this URL must start with https:// too
            """)
    void combinationsThatCannotWorkAreRejected(String flags, String reason) {
        assertThatThrownBy(() -> read(flags))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(reason);
    }
}
