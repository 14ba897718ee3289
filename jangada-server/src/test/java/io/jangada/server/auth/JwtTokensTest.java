package io.jangada.server.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.kv.auth.AuthState;
import io.jangada.server.config.TokenSettings;
import io.jangada.server.error.ServerException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests JSON Web Tokens with all algorithms, and that invalid tokens and keys are rejected. */
class JwtTokensTest {
    private static final Map<String, KeyPair> KEYS = new HashMap<>();
    private static final TokenClaims CLAIMS = new TokenClaims("alice", 7);

    /** The offset of the key in the older formats, after the header that PKCS #8 adds. */
    private static final int RSA_HEADER = 26;

    private final Path folder;
    private final TestClock clock = new TestClock();

    JwtTokensTest(@TempDir Path folder) {
        this.folder = folder;
    }

    private Path write(String name, String type, byte[] key) throws IOException {
        String text = "-----BEGIN " + type + "-----\n" + Base64.getMimeEncoder().encodeToString(key) + "\n-----END "
                + type + "-----\n";
        return Files.writeString(folder.resolve(name), text);
    }

    /** Returns the same keys to all tests, because creating RSA keys takes a second. */
    private static synchronized KeyPair keys(String type, String curve) throws GeneralSecurityException {
        KeyPair keys = KEYS.get(type + curve);
        if (keys == null) {
            keys = newKeys(type, curve);
            KEYS.put(type + curve, keys);
        }
        return keys;
    }

    private static KeyPair newKeys(String type, String curve) throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(type);
        if (type.equals("RSA")) {
            generator.initialize(2048);
        } else if (type.equals("EC")) {
            generator.initialize(new ECGenParameterSpec(curve));
        }
        return generator.generateKeyPair();
    }

    private JwtTokens tokens(String method, @Nullable Path publicKey, @Nullable Path privateKey) {
        return JwtTokens.of(new TokenSettings.Jwt(method, publicKey, privateKey), Duration.ofSeconds(100), clock);
    }

    @ParameterizedTest
    @CsvSource({
        "RS256, RSA, ''",
        "RS512, RSA, ''",
        "PS256, RSA, ''",
        "PS384, RSA, ''",
        "ES256, EC, secp256r1",
        "ES384, EC, secp384r1",
        "ES512, EC, secp521r1",
        "EdDSA, Ed25519, ''"
    })
    void aMemberWithThePublicKeyAcceptsTokens(String method, String type, String curve) throws Exception {
        KeyPair keys = keys(type, curve);
        Path publicKey = write("public", "PUBLIC KEY", keys.getPublic().getEncoded());
        Path privateKey = write("private", "PRIVATE KEY", keys.getPrivate().getEncoded());
        String token = tokens(method, publicKey, privateKey).issue(CLAIMS, AuthState.EMPTY);
        JwtTokens checking = tokens(method, publicKey, null);
        assertThat(checking.check(token, AuthState.EMPTY)).isEqualTo(CLAIMS);
        assertThat(checking.check(token, AuthState.EMPTY)).isEqualTo(CLAIMS);
        assertThat(checking.check(token.replace("ey", "eY"), AuthState.EMPTY)).isNull();
        assertThatThrownBy(() -> checking.issue(CLAIMS, AuthState.EMPTY))
                .isInstanceOf(ServerException.class)
                .hasMessageContaining("no priv-key");
        clock.advance(100);
        assertThat(checking.check(token, AuthState.EMPTY)).isNull();
    }

    @Test
    void keysInTheOlderFormatOfOpensslWork() throws Exception {
        KeyPair keys = keys("RSA", "");
        byte[] pkcs8 = keys.getPrivate().getEncoded();
        Path file = write("rsa", "RSA PRIVATE KEY", Arrays.copyOfRange(pkcs8, RSA_HEADER, pkcs8.length));
        JwtTokens tokens = tokens("RS256", null, file);
        assertThat(tokens.check(tokens.issue(CLAIMS, AuthState.EMPTY), AuthState.EMPTY))
                .isEqualTo(CLAIMS);
    }

    @Test
    void aSharedSecretWorks() throws IOException {
        Path secret = Files.writeString(folder.resolve("secret"), "s".repeat(32));
        String token = tokens("HS256", null, secret).issue(CLAIMS, AuthState.EMPTY);
        assertThat(tokens("HS256", null, secret).check(token, AuthState.EMPTY)).isEqualTo(CLAIMS);
        assertThat(tokens("HS512", null, secret).check(token, AuthState.EMPTY)).isNull();
        assertThatThrownBy(() -> tokens("HS256", secret, null)).hasMessageContaining("as priv-key");
    }

    /** The public key must not work as a shared secret, and a token must be signed. */
    @Test
    void theClientCannotChooseTheAlgorithm() throws Exception {
        KeyPair keys = keys("RSA", "");
        Path publicKey = write("public", "PUBLIC KEY", keys.getPublic().getEncoded());
        JwtTokens checking = tokens("RS256", publicKey, null);
        String forged = tokens("HS256", null, publicKey).issue(CLAIMS, AuthState.EMPTY);
        assertThat(checking.check(forged, AuthState.EMPTY)).isNull();
        String unsigned = encode("{\"alg\":\"none\"}") + "." + encode("{\"username\":\"root\",\"revision\":7}") + ".";
        assertThat(checking.check(unsigned, AuthState.EMPTY)).isNull();
    }

    private static String encode(String json) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(json.getBytes(StandardCharsets.UTF_8));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ".", "..", "a.b.c", "e30.e30.e30", "W10.W10.W10", "?.?.?", "eyJhbGciOnt9fQ.e30.AA"})
    void invalidTextIsNoToken(String token) throws Exception {
        Path secret = Files.writeString(folder.resolve("secret"), "secret");
        assertThat(tokens("HS256", null, secret).check(token, AuthState.EMPTY)).isNull();
    }

    @Test
    void unusableKeysAreRejectedWithAReason() throws Exception {
        KeyPair keys = keys("RSA", "");
        Path publicKey = write("public", "PUBLIC KEY", keys.getPublic().getEncoded());
        Path other =
                write("other", "PRIVATE KEY", newKeys("RSA", "").getPrivate().getEncoded());
        Path text = Files.writeString(folder.resolve("text"), "no key");
        assertThatThrownBy(() -> tokens("RS256", publicKey, other)).hasMessageContaining("do not belong together");
        assertThatThrownBy(() -> tokens("RS256", other, null)).hasMessageContainingAll("other", "instead of a public");
        assertThatThrownBy(() -> tokens("ES256", publicKey, null)).hasMessageContainingAll("public", "for ES256");
        assertThatThrownBy(() -> tokens("RS256", text, null)).hasMessageContainingAll("text", "no key in PEM format");
        assertThatThrownBy(() -> tokens("RS256", folder.resolve("none"), null))
                .hasMessageContainingAll("cannot read", "none");
        assertThatThrownBy(() -> tokens("RS9", publicKey, null)).hasMessageContaining("unknown sign-method 'RS9'");
    }
}
