package io.jangada.server.config;

import io.jangada.transport.tls.TlsFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads the settings for TLS, and checks whether they belong together. */
final class TlsReader {
    /** The versions in the order of their age, with the names of etcd and of Java. */
    private static final List<String> VERSIONS = List.of("TLS1.2", "TLS1.3");

    private static final List<String> JAVA_VERSIONS = List.of("TLSv1.2", "TLSv1.3");

    /** The settings that have no effect without a TLS address for clients or metrics. */
    private static final List<Setting> CLIENT_SETTINGS =
            List.of(Setting.CERT_FILE, Setting.TRUSTED_CA_FILE, Setting.AUTO_TLS, Setting.CIPHER_SUITES);

    /** The settings for the certificates of members. */
    private static final List<Setting> PEER_FILES = List.of(
            Setting.PEER_CERT_FILE,
            Setting.PEER_KEY_FILE,
            Setting.PEER_CLIENT_CERT_FILE,
            Setting.PEER_CLIENT_KEY_FILE,
            Setting.PEER_TRUSTED_CA_FILE,
            Setting.PEER_CRL_FILE);

    /** The other settings that have no effect without TLS between members. */
    private static final List<Setting> PEER_OPTIONS = List.of(
            Setting.SECRET_FILE, Setting.PEER_AUTO_TLS, Setting.PEER_CLIENT_CERT_AUTH, Setting.PEER_ALLOW_PLAIN_TEXT);

    private final ConfigReader reader;

    TlsReader(ConfigReader reader) {
        this.reader = reader;
    }

    /** Returns how clients use TLS. */
    TlsSettings clients(ClientListeners listeners) {
        Path certificates = file(Setting.CERT_FILE);
        Path key = file(Setting.KEY_FILE);
        Path authorities = file(Setting.TRUSTED_CA_FILE);
        boolean automatic = reader.isTrue(Setting.AUTO_TLS);
        if (certificates != null && key == null) {
            throw reader.invalid(Setting.CERT_FILE, "its private key is missing. Set it with --key-file");
        }
        if (key != null && certificates == null) {
            throw reader.invalid(Setting.KEY_FILE, "its certificate is missing. Set it with --cert-file");
        }
        if (reader.isTrue(Setting.CLIENT_CERT_AUTH) && authorities == null) {
            throw reader.invalid(
                    Setting.CLIENT_CERT_AUTH,
                    "the authority that signs the certificates of clients is missing. Set it with --trusted-ca-file");
        }
        listeners.bySetting().forEach((setting, urls) -> {
            for (HttpUrl url : urls) {
                if (url.secure() && certificates == null && !automatic) {
                    throw reader.invalid(
                            setting,
                            "TLS needs a certificate. Set --cert-file and --key-file, or --auto-tls true for a test");
                }
                requireTls(setting, url);
            }
        });
        return new TlsSettings(
                certificates,
                key,
                authorities,
                file(Setting.CLIENT_CRL_FILE),
                reader.isTrue(Setting.CLIENT_CERT_AUTH),
                automatic,
                list(Setting.CIPHER_SUITES).stream()
                        .map(TlsReader::standardName)
                        .toList(),
                versions(),
                allowed(Setting.CLIENT_CERT_ALLOWED_CN, Setting.CLIENT_CERT_ALLOWED_HOSTNAME, Setting.TRUSTED_CA_FILE));
    }

    /** Fails if a setting for the TLS of clients would have no effect. */
    void requireEffect(ServerConfig config) {
        TlsSettings tls = config.security().clients();
        if (config.listeners().all().stream().noneMatch(HttpUrl::secure)) {
            String why = "it needs a URL that starts with https:// in --listen-client-urls. Change the URL, or remove"
                    + " this setting";
            refuseAny(CLIENT_SETTINGS, why);
            if (!tls.versions().equals(JAVA_VERSIONS)) {
                boolean least = !tls.versions().contains(JAVA_VERSIONS.get(0));
                throw reader.invalid(least ? Setting.TLS_MIN_VERSION : Setting.TLS_MAX_VERSION, why);
            }
        }
        if (tls.authorities() == null) {
            refuseAny(
                    List.of(Setting.CLIENT_CRL_FILE),
                    "clients need no certificate, so none can be revoked. Set --trusted-ca-file");
        } else if (tls.certificates() == null) {
            throw reader.invalid(
                    Setting.AUTO_TLS,
                    "an automatic certificate cannot be combined with --trusted-ca-file. Set --cert-file and"
                            + " --key-file");
        }
        if (!tls.versions().contains(JAVA_VERSIONS.get(0))
                && tls.cipherSuites().stream().noneMatch(TlsSettings::isOfTls13)) {
            refuseAny(
                    List.of(Setting.CIPHER_SUITES),
                    "these suites are for TLS 1.2, which --tls-min-version excludes. Remove this setting");
        }
    }

    private void refuseAny(List<Setting> settings, String why) {
        for (Setting setting : settings) {
            if (setting.isSwitch() ? reader.isTrue(setting) : !list(setting).isEmpty()) {
                throw reader.invalid(setting, why);
            }
        }
    }

    /** Go also accepts the names of the suites with ChaCha20 without their hash. */
    private static String standardName(String cipherSuite) {
        return cipherSuite.endsWith("_WITH_CHACHA20_POLY1305") ? cipherSuite + "_SHA256" : cipherSuite;
    }

    /** Returns the names of which the certificate of another member must have one. */
    AllowedNames allowedPeers() {
        return allowed(Setting.PEER_CERT_ALLOWED_CN, Setting.PEER_CERT_ALLOWED_HOSTNAME, Setting.PEER_TRUSTED_CA_FILE);
    }

    private AllowedNames allowed(Setting commonNames, Setting hosts, Setting authorities) {
        if (reader.given(commonNames) && reader.given(hosts)) {
            throw reader.invalid(hosts, commonNames.flag() + " is set too. Remove one of them");
        }
        Setting given = reader.given(hosts) ? hosts : commonNames;
        if (!reader.given(given)) {
            return AllowedNames.ANY;
        }
        if (list(given).isEmpty()) {
            throw reader.invalid(given, "it must contain a name");
        }
        if (!reader.given(authorities)) {
            throw reader.invalid(given, "names count only in verified certificates. Set " + authorities.flag());
        }
        return new AllowedNames(list(commonNames), list(hosts), given.flag());
    }

    private void requireTls(Setting setting, HttpUrl url) {
        if (!url.secure() && reader.isTrue(Setting.REQUIRE_TLS) && !url.isLoopback()) {
            throw reader.invalid(
                    setting,
                    "--require-tls allows http:// only on loopback addresses. Use https:// for " + url.authority());
        }
    }

    /** Returns how members use TLS; null if they do not. */
    @Nullable
    PeerTlsSettings peers(List<HttpUrl> listen, HttpUrl advertised) {
        listen.forEach(url -> requireTls(Setting.LISTEN_PEER_URLS, url));
        if (listen.stream().noneMatch(HttpUrl::secure)) {
            if (advertised.secure()) {
                throw reader.invalid(
                        Setting.LISTEN_PEER_URLS,
                        "other members connect to " + advertised + ", so this URL must start with https:// too");
            }
            String why = "it needs a URL that starts with https:// in --listen-peer-urls. Change the peer URLs, or"
                    + " remove this setting";
            refuseAny(PEER_FILES, why);
            refuseAny(PEER_OPTIONS, why);
            return null;
        }
        boolean plainText = reader.isTrue(Setting.PEER_ALLOW_PLAIN_TEXT);
        if (!plainText && !listen.stream().allMatch(HttpUrl::secure)) {
            throw reader.invalid(
                    Setting.LISTEN_PEER_URLS,
                    "it mixes http:// and https://. Use one of them, or set --peer-allow-plain-text to accept both at"
                            + " all these addresses");
        }
        if (reader.isTrue(Setting.REQUIRE_TLS) && !listen.stream().allMatch(HttpUrl::isLoopback)) {
            refuseAny(List.of(Setting.PEER_ALLOW_PLAIN_TEXT), "--require-tls forbids plain text. Remove one of them");
        }
        if (reader.given(Setting.SECRET_FILE)) {
            refuseAny(PEER_FILES, "--secret-file replaces the certificates of the members. Remove one of them");
            return new PeerTlsSettings(null, plainText, null, file(Setting.SECRET_FILE));
        }
        return peerCertificates(plainText);
    }

    private PeerTlsSettings peerCertificates(boolean plainText) {
        List<Setting> files = List.of(Setting.PEER_CERT_FILE, Setting.PEER_KEY_FILE, Setting.PEER_TRUSTED_CA_FILE);
        TlsFiles client = peerClient();
        if (client == null && files.stream().noneMatch(reader::given) && reader.isTrue(Setting.PEER_AUTO_TLS)) {
            refuseAny(
                    List.of(Setting.PEER_CRL_FILE, Setting.PEER_CLIENT_CERT_AUTH),
                    "--peer-auto-tls checks no certificates. Set --peer-cert-file, --peer-key-file and"
                            + " --peer-trusted-ca-file, or remove this setting");
            return new PeerTlsSettings(null, plainText);
        }
        for (Setting file : files) {
            if (!reader.given(file)) {
                throw reader.invalid(
                        Setting.LISTEN_PEER_URLS,
                        "https:// needs " + file.flag() + ", with the certificates of the members. Set it, or"
                                + " --secret-file with a file from 'jangada secret create'");
            }
        }
        return new PeerTlsSettings(
                new TlsFiles(
                        Objects.requireNonNull(file(Setting.PEER_CERT_FILE)),
                        Objects.requireNonNull(file(Setting.PEER_KEY_FILE)),
                        file(Setting.PEER_TRUSTED_CA_FILE),
                        file(Setting.PEER_CRL_FILE)),
                plainText,
                client,
                null);
    }

    private @Nullable TlsFiles peerClient() {
        Path certificates = file(Setting.PEER_CLIENT_CERT_FILE);
        Path key = file(Setting.PEER_CLIENT_KEY_FILE);
        if (certificates == null && key == null) {
            return null;
        }
        if (key == null) {
            throw reader.invalid(
                    Setting.PEER_CLIENT_CERT_FILE, "its private key is missing. Set it with --peer-client-key-file");
        }
        if (certificates == null) {
            throw reader.invalid(
                    Setting.PEER_CLIENT_KEY_FILE, "its certificate is missing. Set it with --peer-client-cert-file");
        }
        if (!reader.given(Setting.PEER_CERT_FILE)) {
            throw reader.invalid(
                    Setting.PEER_CLIENT_CERT_FILE,
                    "the certificate for incoming connections is missing. Set it with --peer-cert-file");
        }
        return new TlsFiles(certificates, key, null, null);
    }

    private @Nullable Path file(Setting setting) {
        return reader.given(setting) ? reader.parse(setting, reader.text(setting), ConfigReader::path) : null;
    }

    private List<String> list(Setting setting) {
        return reader.given(setting) ? List.copyOf(ConfigReader.parts(reader.text(setting))) : List.of();
    }

    private List<String> versions() {
        int oldest = version(Setting.TLS_MIN_VERSION, 0);
        int newest = version(Setting.TLS_MAX_VERSION, VERSIONS.size() - 1);
        if (oldest > newest) {
            throw reader.invalid(Setting.TLS_MIN_VERSION, "it is newer than --tls-max-version");
        }
        return JAVA_VERSIONS.subList(oldest, newest + 1);
    }

    private int version(Setting setting, int byDefault) {
        if (!reader.given(setting)) {
            return byDefault;
        }
        int found = VERSIONS.indexOf(reader.text(setting));
        if (found < 0) {
            throw reader.invalid(setting, "it must be one of " + String.join(", ", VERSIONS));
        }
        return found;
    }
}
