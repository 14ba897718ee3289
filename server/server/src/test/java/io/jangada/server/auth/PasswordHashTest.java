package io.jangada.server.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Base64;
import java.util.List;
import java.util.Random;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.junit.jupiter.api.Test;

/** Tests the hashes of passwords. */
class PasswordHashTest {
    /** Stored hashes must stay valid. */
    private static final String STORED =
            "pbkdf2-sha256$1000$AAAAAAAAAAAAAAAAAAAAAA$1ovWJgAd82PoAdK7840cGNNasN6Zg8gs4tNzpVDUuEM";

    @Test
    void onlyTheSamePasswordMatches() {
        String hash = PasswordHash.of("pässword");
        assertThat(hash).startsWith("pbkdf2-sha256$5000$").isNotEqualTo(PasswordHash.of("pässword"));
        assertThat(PasswordHash.matches("pässword", hash)).isTrue();
        assertThat(PasswordHash.matches("password", hash)).isFalse();
        assertThat(PasswordHash.matches("", PasswordHash.OF_NO_PASSWORD)).isFalse();
    }

    @Test
    void storedHashesStayValid() {
        assertThat(PasswordHash.matches("secret", STORED)).isTrue();
        assertThat(PasswordHash.matches("Secret", STORED)).isFalse();
    }

    @Test
    void hashesOfTheJdkMatchForAllLengthsAndCharacters() throws Exception {
        SecretKeyFactory jdk = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256");
        Base64.Encoder base64 = Base64.getEncoder().withoutPadding();
        Random random = new Random(1);
        for (int length = 0; length < 140; length++) {
            for (String part : List.of("a", "ä", "\uD83D\uDE00", "\uD83D", "\0")) {
                String password = part.repeat(length);
                byte[] salt = new byte[16];
                random.nextBytes(salt);
                int rounds = 1 + length % 20;
                byte[] key = jdk.generateSecret(new PBEKeySpec(("." + password).toCharArray(), salt, rounds, 256))
                        .getEncoded();
                String hash = String.join(
                        "$", "pbkdf2-sha256", "" + rounds, base64.encodeToString(salt), base64.encodeToString(key));
                assertThat(PasswordHash.matches(password, hash)).as(hash).isTrue();
            }
        }
    }

    @Test
    void anUnknownAlgorithmIsReportedWithoutTheHash() {
        assertThatThrownBy(() -> PasswordHash.matches("a", "$2a$10$abcdef"))
                .hasMessageContaining("algorithm")
                .hasMessageNotContaining("abcdef");
    }
}
