package io.jangada.server.auth;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.kv.auth.AuthChanges;
import io.jangada.kv.auth.AuthState;
import io.jangada.kv.auth.User;
import io.jangada.kv.model.AuthRequest;
import io.jangada.server.config.TokenSettings;
import io.jangada.server.net.ClientBudget;
import io.jangada.server.net.ClientBudget.Use;
import io.jangada.server.net.ServerException;
import io.jangada.transport.x509.Der;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.ECPrivateKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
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
    private final ClientBudget budget = new ClientBudget(1 << 20);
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
        return JwtTokens.of(
                new TokenSettings.Jwt(method, publicKey, privateKey), Duration.ofSeconds(100), clock, budget);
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
        assertThat(checking.check(token, AuthState.EMPTY, Duration.ZERO)).isEqualTo(CLAIMS);
        assertThat(checking.check(token, AuthState.EMPTY, Duration.ZERO)).isEqualTo(CLAIMS);
        assertThat(checking.check(token.replace("ey", "eY"), AuthState.EMPTY, Duration.ZERO))
                .isNull();
        assertThat(budget.usedBytes(Use.LASTING)).as("one checked token").isBetween(200L, 399L);
        assertThatThrownBy(() -> checking.issue(CLAIMS, AuthState.EMPTY))
                .isInstanceOf(ServerException.class)
                .hasMessageContaining("no priv-key");
        clock.advance(100);
        assertThat(checking.check(token, AuthState.EMPTY, Duration.ZERO)).isNull();
    }

    @ParameterizedTest
    @CsvSource({
        "PS256, RSA, ''",
        "ES256, EC, secp256r1",
        "ES384, EC, secp384r1",
        "ES512, EC, secp521r1",
        "EdDSA, Ed25519, ''",
        "EdDSA, Ed448, ''"
    })
    void thePrivateKeyIsEnough(String method, String type, String curve) throws Exception {
        // Each of the two points with the same x belongs to half of the EC keys.
        for (int i = 0; i < (type.equals("EC") ? 6 : 1); i++) {
            KeyPair keys = i == 0 ? keys(type, curve) : newKeys(type, curve);
            Path file = write("private", "PRIVATE KEY", keys.getPrivate().getEncoded());
            assertThat(JwtKeys.read(new TokenSettings.Jwt(method, null, file)).checking())
                    .isEqualTo(keys.getPublic());
            JwtTokens tokens = tokens(method, null, file);
            assertThat(tokens.check(tokens.issue(CLAIMS, AuthState.EMPTY), AuthState.EMPTY, Duration.ZERO))
                    .isEqualTo(CLAIMS);
        }
    }

    @Test
    void keysInTheOlderFormatOfOpensslWork() throws Exception {
        KeyPair keys = keys("RSA", "");
        byte[] pkcs8 = keys.getPrivate().getEncoded();
        Path file = write("rsa", "RSA PRIVATE KEY", Arrays.copyOfRange(pkcs8, RSA_HEADER, pkcs8.length));
        JwtTokens tokens = tokens("RS256", null, file);
        assertThat(tokens.check(tokens.issue(CLAIMS, AuthState.EMPTY), AuthState.EMPTY, Duration.ZERO))
                .isEqualTo(CLAIMS);
    }

    @Test
    void aSharedSecretWorks() throws IOException {
        Path secret = Files.writeString(folder.resolve("secret"), "s".repeat(32));
        String token = tokens("HS256", null, secret).issue(CLAIMS, AuthState.EMPTY);
        assertThat(tokens("HS256", null, secret).check(token, AuthState.EMPTY, Duration.ZERO))
                .isEqualTo(CLAIMS);
        assertThat(tokens("HS512", null, secret).check(token, AuthState.EMPTY, Duration.ZERO))
                .isNull();
        assertThatThrownBy(() -> tokens("HS256", secret, null)).hasMessageContaining("as priv-key");
    }

    /** The public key must not work as a shared secret, and a token must be signed. */
    @Test
    void theClientCannotChooseTheAlgorithm() throws Exception {
        KeyPair keys = keys("RSA", "");
        Path publicKey = write("public", "PUBLIC KEY", keys.getPublic().getEncoded());
        JwtTokens checking = tokens("RS256", publicKey, null);
        String forged = tokens("HS256", null, publicKey).issue(CLAIMS, AuthState.EMPTY);
        assertThat(checking.check(forged, AuthState.EMPTY, Duration.ZERO)).isNull();
        String unsigned = encode("{\"alg\":\"none\"}") + "." + encode("{\"username\":\"root\",\"revision\":7}") + ".";
        assertThat(checking.check(unsigned, AuthState.EMPTY, Duration.ZERO)).isNull();
    }

    private static String encode(String json) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(json.getBytes(StandardCharsets.UTF_8));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ".", "..", "a.b.c", "e30.e30.e30", "W10.W10.W10", "?.?.?", "eyJhbGciOnt9fQ.e30.AA"})
    void invalidTextIsNoToken(String token) throws Exception {
        Path secret = Files.writeString(folder.resolve("secret"), "secret");
        assertThat(tokens("HS256", null, secret).check(token, AuthState.EMPTY, Duration.ZERO))
                .isNull();
    }

    @Test
    void unusableKeysAreRejectedWithAReason() throws Exception {
        KeyPair keys = keys("RSA", "");
        Path publicKey = write("public", "PUBLIC KEY", keys.getPublic().getEncoded());
        Path other =
                write("other", "PRIVATE KEY", newKeys("RSA", "").getPrivate().getEncoded());
        Path text = Files.writeString(folder.resolve("text"), "no key");
        assertThatThrownBy(() -> tokens("RS256", publicKey, other)).hasMessageContaining("do not belong together");
        assertThatThrownBy(() -> tokens("RS256", other, null)).hasMessageContainingAll("other", "no public key");
        assertThatThrownBy(() -> tokens("ES256", publicKey, null)).hasMessageContainingAll("public", "for ES256");
        assertThatThrownBy(() -> tokens("RS256", text, null)).hasMessageContainingAll("text", "no public key");
        assertThatThrownBy(() -> tokens("RS256", folder.resolve("none"), null))
                .hasMessageContainingAll("does not exist", "none");
        assertThatThrownBy(() -> tokens("RS9", publicKey, null)).hasMessageContaining("unknown sign-method 'RS9'");
    }

    /** This is the format of {@code openssl ecparam -genkey}. */
    @Test
    void anEcKeyInTheOlderFormatWorks() throws Exception {
        KeyPair keys = keys("EC", "secp256r1");
        byte[] older = Der.sequence(
                Der.integer(BigInteger.ONE),
                Der.octetString(((ECPrivateKey) keys.getPrivate()).getS().toByteArray()),
                HexFormat.of().parseHex("a00a06082a8648ce3d030107"));
        Path publicKey = write("public", "PUBLIC KEY", keys.getPublic().getEncoded());
        JwtTokens tokens = tokens("ES256", publicKey, write("ec", "EC PRIVATE KEY", older));
        assertThat(tokens.check(tokens.issue(CLAIMS, AuthState.EMPTY), AuthState.EMPTY, Duration.ZERO))
                .isEqualTo(CLAIMS);
        assertThatThrownBy(() -> tokens("ES384", publicKey, null)).hasMessageContaining("EC with 256 bits");
    }

    /** Members of released versions sign and check tokens with these algorithms of the JDK. */
    @ParameterizedTest
    @CsvSource({
        "RS256, RSA, '', SHA256withRSA",
        "PS256, RSA, '', RSASSA-PSS",
        "ES256, EC, secp256r1, SHA256withECDSAinP1363Format",
        "ES512, EC, secp521r1, SHA512withECDSAinP1363Format",
        "EdDSA, Ed25519, '', Ed25519"
    })
    void tokensAreCompatibleWithOtherImplementations(String method, String type, String curve, String jdkName)
            throws Exception {
        KeyPair keys = keys(type, curve);
        JwtTokens tokens = tokens(
                method,
                write("public", "PUBLIC KEY", keys.getPublic().getEncoded()),
                write("private", "PRIVATE KEY", keys.getPrivate().getEncoded()));
        Signature other = Signature.getInstance(jdkName);
        if (method.equals("PS256")) {
            other.setParameter(new PSSParameterSpec("SHA-256", "MGF1", MGF1ParameterSpec.SHA256, 32, 1));
        }
        String content = content(method, "'username':'alice','revision':7,'exp':1800000100");
        other.initSign(keys.getPrivate());
        other.update(content.getBytes(StandardCharsets.US_ASCII));
        assertThat(tokens.check(signed(content, other.sign()), AuthState.EMPTY, Duration.ZERO))
                .isEqualTo(CLAIMS);

        String own = tokens.issue(CLAIMS, AuthState.EMPTY);
        String signed = own.substring(0, own.lastIndexOf('.'));
        assertThat(signed).startsWith(content.substring(0, content.indexOf('.') + 1));
        assertThat(new String(
                        Base64.getUrlDecoder().decode(signed.substring(signed.indexOf('.') + 1)),
                        StandardCharsets.US_ASCII))
                .matches("\\{\"username\":\"alice\",\"revision\":7,\"exp\":1800000100,\"jti\":\"[\\w-]+\"}");
        other.initVerify(keys.getPublic());
        other.update(signed.getBytes(StandardCharsets.US_ASCII));
        assertThat(other.verify(Base64.getUrlDecoder().decode(own.substring(signed.length() + 1))))
                .isTrue();
    }

    private static String content(String method, String claims) {
        return encode("{\"alg\":\"" + method + "\",\"typ\":\"JWT\"}") + "."
                + encode("{" + claims.replace('\'', '"') + "}");
    }

    private static String signed(String content, byte[] signature) {
        return content + "." + Base64.getUrlEncoder().withoutPadding().encodeToString(signature);
    }

    private JwtTokens withShortSecret() throws IOException {
        return tokens("HS256", null, Files.writeString(folder.resolve("secret"), "secret"));
    }

    /** Returns a token of another issuer, for {@link #withShortSecret}. */
    private static String tokenWith(String claims) throws GeneralSecurityException {
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec("secret".getBytes(StandardCharsets.US_ASCII), "HmacSHA256"));
        String content = content("HS256", claims);
        return signed(content, mac.doFinal(content.getBytes(StandardCharsets.US_ASCII)));
    }

    @Test
    void aLogoutEndsEachSpellingOfOneTokenUntilItExpires() throws IOException {
        JwtTokens tokens = withShortSecret();
        String token = tokens.issue(CLAIMS, AuthState.EMPTY);
        AuthRequest.EndToken end = tokens.end(token, "alice");
        assertThat(tokens.check(token + "=", AuthState.EMPTY, Duration.ZERO)).isEqualTo(CLAIMS);
        assertThat(end.id())
                .isEqualTo(tokens.idOf(token + "="))
                .isNotEqualTo(tokens.idOf(tokens.issue(CLAIMS, AuthState.EMPTY)));
        clock.advance(end.expiresAt() - end.now());
        assertThat(tokens.check(token, AuthState.EMPTY, Duration.ZERO)).isNull();
    }

    @Test
    void aTokenIsValidFromNbfUntilExp() throws Exception {
        JwtTokens tokens = withShortSecret();
        String token = tokenWith("'username':'alice','revision':7.0,'nbf':1800000010,'exp':1.80000002e9");
        assertThat(tokens.check(token, AuthState.EMPTY, Duration.ZERO)).isNull();
        clock.advance(10);
        assertThat(tokens.check(token, AuthState.EMPTY, Duration.ZERO)).isEqualTo(CLAIMS);
        assertThat(tokens.check(token + "!", AuthState.EMPTY, Duration.ZERO)).isNull();
        clock.advance(10);
        assertThat(tokens.check(token, AuthState.EMPTY, Duration.ZERO)).isNull();
        assertThat(tokens.check(token, AuthState.EMPTY, Duration.ofSeconds(1))).isEqualTo(CLAIMS);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'revision':7",
                "'username':'alice'",
                "'username':['alice'],'revision':7",
                "'username':'alice','revision':7,'exp':'never'",
                "'username':'alice','revision':7,'nbf':'later'",
                "'username':'alice','revision':7,'nbf':1e30",
                "'username':'alice','revision':7,'credential':1",
                "'username':'alice','username':'root','revision':7"
            })
    void missingAndMalformedClaimsAreRejected(String claims) throws Exception {
        assertThat(withShortSecret().check(tokenWith(claims), AuthState.EMPTY, Duration.ZERO))
                .isNull();
    }

    @Test
    void aTokenDoesNotOutliveAPasswordChangeAfterARestore() throws Exception {
        AuthState backup = AuthChanges.apply(AuthState.EMPTY, new AuthRequest.AddUser("alice", "first"));
        AuthState lost = backup;
        for (String role : new String[] {"a", "b", "c"}) {
            lost = AuthChanges.apply(lost, new AuthRequest.AddRole(role));
        }
        JwtTokens tokens = withShortSecret();
        TokenClaims claims =
                requireNonNull(tokens.check(tokens.issue(TokenClaims.of("alice", lost), lost), backup, Duration.ZERO));
        assertThat(claims.areCurrent(alice(backup))).isTrue();
        assertThat(claims.areCurrent(
                        alice(AuthChanges.apply(backup, new AuthRequest.ChangePassword("alice", "second")))))
                .isFalse();
    }

    private static User alice(AuthState state) {
        return requireNonNull(state.users().get("alice"));
    }
}
