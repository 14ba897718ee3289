package io.jangada.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.transport.LogCapture;
import io.jangada.transport.x509.CertificateProfile;
import io.jangada.transport.x509.KeyedCertificate;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

class WatchedCredentialsTest {
    private static final KeyedCertificate AUTHORITY = TlsFolder.authority("Test CA");

    @RegisterExtension
    final LogCapture log = new LogCapture();

    private Instant now = Instant.now();

    private static KeyedCertificate issue(String name) {
        return AUTHORITY.issue(TlsFolder.peer(name, "n1"));
    }

    @Test
    void changedFilesAreUsedWhenTheyStayTheSame(@TempDir Path path) throws Exception {
        KeyedCertificate first = issue("first");
        KeyedCertificate second = issue("second");
        TlsFolder folder = new TlsFolder(path);
        AtomicInteger changes = new AtomicInteger();
        try (WatchedCredentials watched = WatchedCredentials.open("peers", folder.write(first, AUTHORITY), () -> now)) {
            watched.onChange(changes::incrementAndGet);
            watched.check();
            folder.write(second, AUTHORITY);
            watched.check();
            assertThat(watched.current().chain()).containsExactly(first.certificate());
            watched.check();
            assertThat(watched.current().chain()).containsExactly(second.certificate());
            watched.check();
            assertThat(changes).hasValue(1);
            assertThat(log.lines()).singleElement().asString().contains("CN=second");
        }
    }

    @Test
    void filesThatCannotBeUsedKeepThePreviousOnesAndAreReportedOnce(@TempDir Path path) throws Exception {
        log.expectErrors();
        KeyedCertificate first = issue("first");
        KeyedCertificate second = issue("second");
        TlsFolder folder = new TlsFolder(path);
        try (WatchedCredentials watched = WatchedCredentials.open("peers", folder.write(first, AUTHORITY), () -> now)) {
            folder.write("own.crt", second.certificatePem());
            for (int i = 0; i < 4; i++) {
                watched.check();
            }
            assertThat(watched.current().chain()).containsExactly(first.certificate());
            assertThat(log.lines())
                    .singleElement()
                    .asString()
                    .startsWith("ERROR")
                    .contains("own.key")
                    .contains("not the key of the first certificate");
            folder.write("own.key", second.keyPem());
            watched.check();
            watched.check();
            assertThat(watched.current().chain()).containsExactly(second.certificate());
        }
    }

    @Test
    void anExpiryIsLoggedThirtyDaysAheadOnceADay(@TempDir Path path) throws Exception {
        Instant end = now.plus(Duration.ofDays(60));
        KeyedCertificate own = AUTHORITY.issue(TlsFolder.peer("n1", "n1").withValidity(now, end));
        TlsFiles files = new TlsFolder(path).write(own, AUTHORITY);
        try (WatchedCredentials watched = WatchedCredentials.open("peers", files, () -> now)) {
            now = end.minus(Duration.ofDays(31));
            watched.check();
            assertThat(log.lines()).isEmpty();
            now = end.minus(Duration.ofDays(29));
            watched.check();
            watched.check();
            assertThat(log.lines())
                    .singleElement()
                    .asString()
                    .startsWith("WARN")
                    .contains("CN=n1")
                    .contains("expires")
                    .contains(files.certificates().toString());
            now = end.plusSeconds(1);
            watched.check();
            assertThat(log.lines()).hasSize(2).last().asString().contains("has expired");
        }
    }

    @Test
    void unusableFilesFailTheStart(@TempDir Path path) throws Exception {
        TlsFiles files = new TlsFolder(path).write(issue("n1"), AUTHORITY);
        new TlsFolder(path).write("own.key", "nothing");
        assertThatThrownBy(() -> WatchedCredentials.open("peers", files))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("own.key");
    }

    private static KeyedCertificate issue(Instant start, Instant end) {
        return AUTHORITY.issue(TlsFolder.peer("dated", "n1").withValidity(start, end));
    }

    private static void checkTwice(WatchedCredentials watched) {
        watched.check();
        watched.check();
    }

    @Test
    void expiredCertificatesDoNotReplaceValidOnes(@TempDir Path path) throws Exception {
        log.expectErrors();
        KeyedCertificate first = issue("first");
        TlsFolder folder = new TlsFolder(path);
        try (WatchedCredentials watched = WatchedCredentials.open("peers", folder.write(first, AUTHORITY), () -> now)) {
            TlsCredentials valid = watched.current();
            folder.write(issue(now.minusSeconds(100), now.minusSeconds(50)), AUTHORITY);
            checkTwice(watched);
            checkTwice(watched);
            assertThat(log.lines()).singleElement().asString().contains("ERROR", "CN=dated", "has expired on");
            folder.write(
                    first, KeyedCertificate.selfSigned(CertificateProfile.authority("Old", Duration.ofMinutes(-1))));
            checkTwice(watched);
            assertThat(log.lines()).hasSize(2).last().asString().contains("CN=Old", "has expired on");
            assertThat(watched.current()).isSameAs(valid);
        }
    }

    @Test
    void aCertificateIsUsedFromTheStartOfItsValidity(@TempDir Path path) throws Exception {
        log.expectErrors();
        KeyedCertificate first = issue("first");
        KeyedCertificate next = issue(now.plusSeconds(100), now.plus(Duration.ofDays(100)));
        TlsFolder folder = new TlsFolder(path);
        try (WatchedCredentials watched = WatchedCredentials.open("peers", folder.write(first, AUTHORITY), () -> now)) {
            folder.write(next, AUTHORITY);
            checkTwice(watched);
            assertThat(watched.current().chain()).containsExactly(first.certificate());
            now = now.plusSeconds(101);
            watched.check();
            assertThat(watched.current().chain()).containsExactly(next.certificate());
        }
    }

    @Test
    void anExpiredCertificateInUseDoesNotBlockOtherChanges(@TempDir Path path) throws Exception {
        KeyedCertificate expired = issue(now.minusSeconds(100), now.minusSeconds(50));
        KeyedCertificate other = TlsFolder.authority("Other CA");
        TlsFolder folder = new TlsFolder(path);
        try (WatchedCredentials watched =
                WatchedCredentials.open("peers", folder.write(expired, AUTHORITY), () -> now)) {
            folder.write(expired, other);
            checkTwice(watched);
            assertThat(watched.current().all()).contains(other.certificate());
        }
    }
}
