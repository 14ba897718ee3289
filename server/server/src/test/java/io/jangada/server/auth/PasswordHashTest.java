package io.jangada.server.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
    void anUnknownAlgorithmIsReportedWithoutTheHash() {
        assertThatThrownBy(() -> PasswordHash.matches("a", "$2a$10$abcdef"))
                .hasMessageContaining("algorithm")
                .hasMessageNotContaining("abcdef");
    }
}
