package io.jangada.server.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.jangada.server.cluster.Identity;
import io.jangada.server.config.ConfigReader;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.Setting;
import io.jangada.server.config.Settings;
import io.jangada.transport.x509.CertificateProfile;
import io.jangada.transport.x509.KeyedCertificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/** Tests that the identity of a server comes from its data folder after the first start. */
@Isolated("other tests write to the same log")
class FirstStartTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger(FirstStart.class);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    @BeforeEach
    void listen() {
        logger.setLevel(Level.WARN);
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void stopListening() {
        logger.detachAppender(log);
        logger.setLevel(null);
    }

    private static Identity start(Path folder, String cluster) throws IOException {
        return start(folder, "n1", cluster, Map.of());
    }

    private static Identity start(Path folder, String name, String cluster, Map<Setting, String> more)
            throws IOException {
        Settings flags = new Settings();
        more.forEach((setting, value) -> flags.put(setting, value, "test"));
        flags.put(Setting.NAME, name, "test");
        flags.put(Setting.INITIAL_CLUSTER, cluster, "test");
        flags.put(Setting.DATA_DIR, folder.toString(), "test");
        ServerConfig config = ConfigReader.read(null, flags, Map.of());
        try (DataFolder opened = DataFolder.open(folder)) {
            return FirstStart.identity(config, opened, null);
        }
    }

    private List<String> warnings() {
        return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    @Test
    void aNameChangesUnlessTheFolderMayBelongToAnotherServer(@TempDir Path folder) throws IOException {
        String one = "=http://127.0.0.1:1";
        String two = "=http://127.0.0.1:2";
        Identity first = start(folder, "n1" + one + ",n2" + two);
        assertThatThrownBy(() -> start(folder, "n2", "n1" + one + ",n2" + two, Map.of()))
                .hasMessageContainingAll("lists both names", "start it with --name n1");
        assertThatThrownBy(() -> start(folder, "n2", "n2" + one, Map.of()))
                .hasMessageContaining("another member has that name");
        assertThatThrownBy(() -> start(folder, "clone", "clone=http://127.0.0.1:3", Map.of()))
                .hasMessageContaining("does not know it at http://127.0.0.1:3");

        Identity renamed = start(folder, "db", "db" + one + ",n2" + two, Map.of());
        assertThat(renamed)
                .isEqualTo(new Identity(first.cluster(), first.self(), "db", first.token(), first.initial()));
        assertThat(new IdentityFile(folder).read()).contains(renamed);
        assertThat(warnings()).isEmpty();
    }

    @Test
    void aCertificateThatNamesItsMemberNeedsBothNames(@TempDir Path folder) throws IOException {
        Path data = folder.resolve("data");
        start(data, "n1=http://127.0.0.1:1,n2=http://127.0.0.1:2");
        String file = folder.resolve("peer.pem").toString();
        Map<Setting, String> tls = Map.of(
                Setting.LISTEN_PEER_URLS, "https://127.0.0.1:1",
                Setting.PEER_CERT_FILE, file,
                Setting.PEER_KEY_FILE, file,
                Setting.PEER_TRUSTED_CA_FILE, file);
        for (String name : List.of("n1", "db")) {
            writeCertificate(file, "jangada:member:" + name);
            assertThatThrownBy(() -> start(data, "db", "db=https://127.0.0.1:1", tls))
                    .hasMessageContaining("it needs both URIs");
        }
        writeCertificate(file, "jangada:member:n1", "jangada:member:db");
        assertThat(start(data, "db", "db=https://127.0.0.1:1", tls).name()).isEqualTo("db");
    }

    private static void writeCertificate(String file, String... uris) throws IOException {
        CertificateProfile profile = CertificateProfile.authority("any", Duration.ofDays(1));
        Files.writeString(
                Path.of(file),
                KeyedCertificate.selfSigned(profile.withUris(List.of(uris))).certificatePem());
    }

    @Test
    void anotherInitialClusterHasNoEffectAndIsReported(@TempDir Path folder) throws IOException {
        Identity first = start(folder, "n1=http://127.0.0.1:1,n2=http://127.0.0.1:2");
        assertThat(start(folder, "n2=http://127.0.0.1:2,n1=http://127.0.0.1:1")).isEqualTo(first);
        assertThat(warnings()).isEmpty();
        assertThat(start(folder, "n1=http://127.0.0.1:1,n3=http://127.0.0.1:3")).isEqualTo(first);
        assertThat(warnings())
                .singleElement()
                .asString()
                .contains(
                        "was created for a cluster of", "n2", "but --initial-cluster contains", "n3", "jangada member");
    }
}
