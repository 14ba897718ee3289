package io.jangada.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.transport.x509.CertificateProfile;
import io.jangada.transport.x509.Der;
import io.jangada.transport.x509.KeyedCertificate;
import io.jangada.transport.x509.RevocationLists;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.RSAPrivateCrtKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.X509ExtendedTrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TlsCredentialsTest {
    private static final KeyedCertificate AUTHORITY = TlsFolder.authority("Test CA");
    private static final KeyedCertificate OWN = AUTHORITY.issue(TlsFolder.peer("n1", "n1.example.org"));

    private final Path path;
    private final TlsFolder folder;

    TlsCredentialsTest(@TempDir Path path) {
        this.path = path;
        this.folder = new TlsFolder(path);
    }

    private static String pem(String label, byte[] content) {
        byte[] lineEnd = "\r\n".getBytes(StandardCharsets.US_ASCII);
        return "-----BEGIN " + label + "-----\r\n"
                + Base64.getMimeEncoder(64, lineEnd).encodeToString(content) + "\r\n-----END " + label + "-----\r\n";
    }

    private static X509ExtendedTrustManager trust(TlsFiles files) throws IOException {
        return TlsCredentials.read(files).trustManager().orElseThrow();
    }

    @Test
    void aChainAndSeveralAuthoritiesAreRead() throws Exception {
        KeyedCertificate other = TlsFolder.authority("Other CA");
        TlsFiles files = folder.write(OWN, other, AUTHORITY);
        folder.write("own.crt", "a comment\n" + OWN.certificatePem() + "\n" + AUTHORITY.certificatePem());
        TlsCredentials read = TlsCredentials.read(files);
        assertThat(read.chain()).containsExactly(OWN.certificate(), AUTHORITY.certificate());
        X509ExtendedTrustManager trust = read.trustManager().orElseThrow();
        assertThat(trust.getAcceptedIssuers()).containsExactlyInAnyOrder(AUTHORITY.certificate(), other.certificate());
        trust.checkClientTrusted(new X509Certificate[] {OWN.certificate()}, "UNKNOWN");
        trust.checkServerTrusted(
                new X509Certificate[] {other.issue(TlsFolder.peer("n2", "n2")).certificate()}, "UNKNOWN");
    }

    @Test
    void aCertificateOfAnotherAuthorityIsNotAccepted() throws Exception {
        X509ExtendedTrustManager trust = trust(folder.write(OWN, TlsFolder.authority("Test CA")));
        assertThatThrownBy(() -> trust.checkClientTrusted(new X509Certificate[] {OWN.certificate()}, "UNKNOWN"))
                .isInstanceOf(CertificateException.class)
                .hasMessageContaining("path");
    }

    @Test
    void anExpiredCertificateIsNotAccepted() throws Exception {
        Instant now = Instant.now();
        KeyedCertificate expired = AUTHORITY.issue(
                TlsFolder.peer("n1", "n1").withValidity(now.minus(Duration.ofDays(2)), now.minusSeconds(60)));
        X509ExtendedTrustManager trust = trust(folder.write(OWN, AUTHORITY));
        assertThatThrownBy(() -> trust.checkServerTrusted(new X509Certificate[] {expired.certificate()}, "UNKNOWN"))
                .hasRootCauseInstanceOf(CertificateExpiredException.class);
    }

    @Test
    void aRevokedCertificateIsNotAccepted() throws Exception {
        KeyedCertificate revoked = AUTHORITY.issue(TlsFolder.peer("n2", "n2"));
        TlsFiles files = folder.write(OWN, AUTHORITY);
        Path list = folder.write("ca.crl", RevocationLists.pem(AUTHORITY, revoked.certificate()));
        X509ExtendedTrustManager trust =
                trust(new TlsFiles(files.certificates(), files.key(), files.authorities(), list));
        trust.checkClientTrusted(new X509Certificate[] {OWN.certificate()}, "UNKNOWN");
        assertThatThrownBy(() -> trust.checkClientTrusted(new X509Certificate[] {revoked.certificate()}, "UNKNOWN"))
                .isInstanceOf(CertificateException.class)
                .hasMessageContaining("CN=n2")
                .hasMessageContaining("has been revoked");
    }

    @Test
    void aRevocationListCanBeDer() throws Exception {
        TlsFiles files = folder.write(OWN, AUTHORITY);
        String pem = RevocationLists.pem(AUTHORITY, OWN.certificate());
        byte[] der = Base64.getMimeDecoder()
                .decode(pem.replaceAll("-----.*-----", "").strip());
        Path list = Files.write(path.resolve("ca.crl"), der);
        assertThat(TlsCredentials.read(new TlsFiles(files.certificates(), files.key(), files.authorities(), list))
                        .isRevoked(OWN.certificate()))
                .isTrue();
    }

    @Test
    void theOlderFormatOfAnEcKeyIsRead() throws Exception {
        TlsFiles files = folder.write(OWN, AUTHORITY);
        byte[] number = ((ECPrivateKey) OWN.key()).getS().toByteArray();
        byte[] curve = Der.identifier("1.2.840.10045.3.1.7");
        byte[] field = new byte[curve.length + 2];
        field[0] = (byte) 0xa0;
        field[1] = (byte) curve.length;
        System.arraycopy(curve, 0, field, 2, curve.length);
        byte[] key = Der.sequence(Der.integer(BigInteger.ONE), Der.octetString(number), field);
        folder.write("own.key", pem("EC PARAMETERS", curve) + pem("EC PRIVATE KEY", key));
        assertThat(keyIn(files)).isInstanceOf(ECPrivateKey.class);

        folder.write(
                "own.key", pem("EC PRIVATE KEY", Der.sequence(Der.integer(BigInteger.ONE), Der.octetString(number))));
        assertThatThrownBy(() -> TlsCredentials.read(files)).hasMessageContaining("does not name its curve");
    }

    @Test
    void theOlderFormatOfAnRsaKeyIsRead() throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(1024);
        RSAPrivateCrtKey key = (RSAPrivateCrtKey) generator.generateKeyPair().getPrivate();
        byte[] encoded = Der.sequence(List.of(
                        BigInteger.ZERO,
                        key.getModulus(),
                        key.getPublicExponent(),
                        key.getPrivateExponent(),
                        key.getPrimeP(),
                        key.getPrimeQ(),
                        key.getPrimeExponentP(),
                        key.getPrimeExponentQ(),
                        key.getCrtCoefficient())
                .stream()
                .map(Der::integer)
                .toArray(byte[][]::new));
        PemFile file = PemFile.read(folder.write("rsa.key", pem("RSA PRIVATE KEY", encoded)));
        assertThat(file.privateKey()).isEqualTo(key);

        byte[] numbers = Der.sequence(Der.integer(key.getModulus()), Der.integer(key.getPublicExponent()));
        PemFile publicFile = PemFile.read(folder.write("rsa.pub", pem("RSA PUBLIC KEY", numbers)));
        assertThat(PemKeys.match(key, publicFile.publicKey())).isTrue();
    }

    private static PrivateKey keyIn(TlsFiles files) throws IOException {
        return TlsCredentials.read(files).keyManager().getPrivateKey("own");
    }

    @ParameterizedTest
    @ValueSource(strings = {"EC", "RSA", "Ed25519", "RSASSA-PSS"})
    void aKeyMatchesOnlyItsOwnPublicKey(String algorithm) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        if (algorithm.startsWith("RSA")) {
            // The default size takes many seconds.
            generator.initialize(1024);
        }
        var pair = generator.generateKeyPair();
        Path file = folder.write("any.key", pem("PRIVATE KEY", pair.getPrivate().getEncoded()));
        PrivateKey read = PemFile.read(file).privateKey();
        Path publicFile =
                folder.write("any.pub", pem("PUBLIC KEY", pair.getPublic().getEncoded()));
        assertThat(PemKeys.match(read, PemFile.read(publicFile).publicKey())).isTrue();
        assertThat(PemKeys.match(read, generator.generateKeyPair().getPublic())).isFalse();
        assertThat(PemKeys.match(read, OWN.certificate().getPublicKey())).isFalse();
    }

    @Test
    void errorsNameTheFileAndTheSolution() throws Exception {
        TlsFiles files = folder.write(OWN, AUTHORITY);
        String key = OWN.keyPem();
        assertProblem(files, "own.key", TlsFolder.authority("X").keyPem(), "not the key of the first certificate");
        assertProblem(files, "own.key", key.substring(0, 90), "ends within a block");
        assertProblem(files, "own.key", key.replace("PRIVATE", "ENCRYPTED PRIVATE"), "openssl pkey");
        assertProblem(files, "own.key", "", "no private key");
        assertProblem(files, "own.key", "-----BEGIN X-----END X-----", "ends within a block");
        assertProblem(files, "own.key", "-----BEGIN " + "X".repeat(100) + "-----", "first line of block 1");
        assertProblem(files, "own.key", pem("PRIVATE KEY", new byte[] {1, 2, 3}), "damaged");
        folder.write("own.key", key);
        assertProblem(files, "ca.crt", key, "no certificate");
        assertProblem(files, "ca.crt", pem("CERTIFICATE", new byte[] {1, 2, 3}), "certificate 1 in it is damaged");
        Files.delete(path.resolve("ca.crt"));
        assertThatThrownBy(() -> TlsCredentials.read(files)).hasMessageContaining("ca.crt does not exist");
    }

    @Test
    void aCommentGrantsNothing() throws Exception {
        String old = TlsFolder.authority("Old CA").certificatePem();
        String current = AUTHORITY.certificatePem();
        for (String text : List.of(
                old.replaceAll("(?m)^", "# ") + current,
                current + old.replaceAll("(?m)^", "//"),
                "#" + old + current,
                "# \u00c5" + old + current,
                "\ufeff" + current.replace("\n", "\r\n"),
                "# a note\n\ufeff" + current)) {
            assertThat(PemFile.read(folder.write("ca.crt", text)).certificates())
                    .containsExactly(AUTHORITY.certificate());
        }
        TlsFiles files = folder.write(OWN, AUTHORITY);
        assertProblem(files, "ca.crt", old.replaceAll("(?m)^(?!-)", "# ") + current, "has a comment");
        assertProblem(files, "ca.crt", current + old.indent(2), "block 2 does not start a line");
        assertProblem(files, "ca.crt", current.strip() + old, "block 2 does not start a line");
    }

    @Test
    void anOpenConnectionEndsWithItsAuthorityButNotWithItsValidity() throws Exception {
        KeyedCertificate old = TlsFolder.authority("Test CA");
        CertificateProfile past = TlsFolder.peer("n2", "n2").withValidity(Instant.EPOCH, Instant.EPOCH.plusSeconds(1));
        X509Certificate[] chain = {old.issue(past).certificate()};
        assertThat(TlsCredentials.read(folder.write(OWN, AUTHORITY, old)).revocationOf(chain))
                .isNull();
        assertThat(TlsCredentials.read(folder.write(OWN, AUTHORITY)).revocationOf(chain))
                .contains("CN=n2", "has been removed");
    }

    @Test
    void aRevokedAuthorityIsNotTrusted() throws Exception {
        KeyedCertificate middle = AUTHORITY.issue(CertificateProfile.authority("Middle", Duration.ofDays(1)));
        X509Certificate[] chain = {middle.issue(TlsFolder.peer("n2", "n2")).certificate()};
        TlsFiles files = folder.write(OWN, AUTHORITY, middle);
        Path list = folder.write("ca.crl", RevocationLists.pem(AUTHORITY, middle.certificate()));
        TlsFiles revoking = new TlsFiles(files.certificates(), files.key(), files.authorities(), list);
        trust(files).checkClientTrusted(chain, "UNKNOWN");
        assertThatThrownBy(() -> trust(revoking).checkClientTrusted(chain, "UNKNOWN"))
                .hasMessageContaining("none of the trusted authorities");
        assertThat(TlsCredentials.read(revoking).revocationOf(chain)).isNotNull();
    }

    private void assertProblem(TlsFiles files, String name, String content, String problem) throws IOException {
        folder.write(name, content);
        assertThatThrownBy(() -> TlsCredentials.read(files))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(path.resolve(name).toString())
                .hasMessageContaining(problem);
    }

    @Test
    void theEarliestExpiryIsThatOfTheChainAndItsAuthority() throws Exception {
        Instant soon = Instant.parse("2040-01-01T00:00:00Z");
        KeyedCertificate own = AUTHORITY.issue(TlsFolder.peer("n1", "n1").withValidity(Instant.now(), soon));
        KeyedCertificate unrelated = KeyedCertificate.selfSigned(
                TlsFolder.peer("old", "old").withValidity(Instant.EPOCH, Instant.EPOCH.plusSeconds(1)));
        assertThat(TlsCredentials.read(folder.write(own, AUTHORITY, unrelated)).earliestExpiry())
                .isEqualTo(AUTHORITY.certificate().getNotAfter().toInstant());
        assertThat(TlsCredentials.read(folder.write(own, unrelated)).earliestExpiry())
                .isEqualTo(soon);
    }

    @Test
    void anAuthorityIsTrustedOnlyWhileItIsValid() throws Exception {
        Instant start = Instant.now();
        KeyedCertificate old = KeyedCertificate.selfSigned(CertificateProfile.authority("Old CA", Duration.ofDays(1)));
        X509Certificate[] chain = {old.issue(TlsFolder.peer("n2", "n2")).certificate()};
        AtomicReference<Instant> now = new AtomicReference<>(start);
        for (Set<X509Certificate> trusted :
                List.of(Set.of(old.certificate()), Set.of(old.certificate(), AUTHORITY.certificate()))) {
            AuthorityTrust trust = new AuthorityTrust(trusted, Revocations.NONE, now::get);
            now.set(start);
            trust.checkClientTrusted(chain, "UNKNOWN");
            now.set(start.plus(Duration.ofDays(2)));
            assertThatThrownBy(() -> trust.checkClientTrusted(chain, "UNKNOWN"))
                    .hasMessageContainingAll("CN=Old CA", "has expired on");
            assertThatThrownBy(() -> trust.checkServerTrusted(chain, "UNKNOWN")).hasMessageContaining("has expired on");
            now.set(start.minus(Duration.ofDays(2)));
            assertThatThrownBy(() -> trust.checkClientTrusted(chain, "UNKNOWN"))
                    .hasMessageContaining("is not valid before");
        }
    }

    @Test
    void anExpiredAuthorityDoesNotAffectTheOthers() throws Exception {
        KeyedCertificate old =
                KeyedCertificate.selfSigned(CertificateProfile.authority("Test CA", Duration.ofMinutes(-1)));
        X509ExtendedTrustManager trust = trust(folder.write(OWN, old, AUTHORITY));
        trust.checkClientTrusted(new X509Certificate[] {OWN.certificate()}, "UNKNOWN");
        X509Certificate[] former = {old.issue(TlsFolder.peer("n2", "n2")).certificate(), old.certificate()};
        assertThatThrownBy(() -> trust.checkClientTrusted(former, "UNKNOWN")).hasMessageContaining("has expired on");
    }
}
