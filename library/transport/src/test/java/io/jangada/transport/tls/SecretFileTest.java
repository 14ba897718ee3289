package io.jangada.transport.tls;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecretFileTest {
    private static final String ONE = "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=";
    private static final String TWO = "ICEiIyQlJicoKSorLC0uLzAxMjM0NTY3ODk6Ozw9Pj8=";

    private final Path folder;

    SecretFileTest(@TempDir Path folder) {
        this.folder = folder;
    }

    private static TlsCredentials side(String text, Port port, boolean serves) throws IOException {
        return SecretFile.parse(new PemFile(Path.of("a.secret"), text.getBytes(UTF_8)), port, serves);
    }

    private static boolean accepts(TlsCredentials side, TlsCredentials other) {
        return side.revocationOf(other.chain().toArray(X509Certificate[]::new)) == null;
    }

    private String derived(Port port) throws IOException {
        Path file = folder.resolve(port.role);
        SecretFile.derive(Files.writeString(folder.resolve("members"), ONE), port, file);
        return Files.readString(file);
    }

    @Test
    void eachDerivedSecretOpensOnlyItsOwnPortAndPassesForNoServer() throws IOException {
        for (Port own : List.of(Port.CLIENTS, Port.ADMIN)) {
            String text = derived(own);
            TlsCredentials caller = side(text, own, false);
            for (Port port : Port.values()) {
                assertThat(accepts(side(ONE, port, true), caller)).isEqualTo(port == own);
                assertThat(accepts(side(ONE, port, false), caller)).isFalse();
                assertThatThrownBy(() -> side(text, port, true)).hasMessageContaining("only for the " + own.role);
            }
            assertThat(accepts(caller, side(ONE, own, true))).isTrue();
            assertThat(accepts(caller, side(TWO, own, true))).isFalse();
        }
    }

    /** Members of later releases must derive the same keys. OpenSSL has computed this line. */
    @Test
    void theDerivationIsFixed() throws IOException {
        assertThat(derived(Port.CLIENTS))
                .isEqualTo("client:RC9l+o7U+lQdMlGF2BxDwCX4/gad8IytMcYI6XgQOrswKjAFBgMr"
                        + "ZXADIQCYfmeij3ObKEJCbFb9FBBFR+2WNYTZxO6HI3AjuDhGrw==\n");
    }

    @Test
    void oneSharedSecretIsEnough() throws IOException {
        TlsCredentials both = side(ONE + "\n" + TWO, Port.PEERS, true);
        for (String single : List.of(ONE, TWO)) {
            assertThat(accepts(both, side(single, Port.PEERS, true))).isTrue();
            assertThat(accepts(side(single, Port.PEERS, true), both)).isTrue();
        }
        assertThat(accepts(side(ONE, Port.PEERS, true), side(TWO, Port.PEERS, true)))
                .isFalse();
    }

    @Test
    void aCopiedCertificateProvesNothing() throws IOException {
        TlsCredentials member = side(ONE, Port.PEERS, true);
        X509Certificate[] forged = Stream.of(side(TWO, Port.PEERS, true), member)
                .map(side -> side.chain().get(0))
                .toArray(X509Certificate[]::new);
        assertThat(accepts(member, member)).isTrue();
        assertThat(member.revocationOf(forged)).isNotNull();
    }

    @Test
    void aFileFromAnEditorEqualsACleanOne() throws IOException {
        String hex = HexFormat.of().formatHex(Base64.getDecoder().decode(ONE));
        for (String text : List.of("\uFEFF" + ONE + "\r\n", "# since May\n\n  " + ONE + " \n\n", hex)) {
            assertThat(accepts(side(ONE, Port.PEERS, true), side(text, Port.PEERS, true)))
                    .isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "correct horse battery staple", "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwd", ONE + TWO})
    void anotherTextIsRefusedAndNotRepeated(String text) {
        assertThatThrownBy(() -> side(text, Port.PEERS, true))
                .hasMessageContainingAll("a.secret", "openssl rand -base64 32")
                .hasMessageNotContainingAny("horse", "AAEC");
    }

    @Test
    void anotherEncodingIsNamed() {
        PemFile file = new PemFile(Path.of("a.secret"), ONE.getBytes(UTF_16LE));
        assertThatThrownBy(() -> SecretFile.parse(file, Port.PEERS, true)).hasMessageContaining("UTF-8");
    }

    @Test
    void aNewFileIsPrivateAndReplacesNoOther() throws IOException {
        Path file = folder.resolve("new");
        SecretFile.create(file);
        String first = Files.readString(file);
        assertThatThrownBy(() -> SecretFile.create(file))
                .hasMessageContaining("exists")
                .hasNoCause();
        assertThat(file).hasContent(first);
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        SecretFile.create(folder.resolve("other"));
        assertThat(accepts(
                        side(first, Port.PEERS, true),
                        side(Files.readString(folder.resolve("other")), Port.PEERS, true)))
                .isFalse();
    }
}
