package io.jangada.server.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the hashes of passwords. */
class PasswordHashTest {
    /** Stored hashes must stay valid. */
    private static final String STORED =
            "pbkdf2-sha256$1000$AAAAAAAAAAAAAAAAAAAAAA$1ovWJgAd82PoAdK7840cGNNasN6Zg8gs4tNzpVDUuEM";

    @Test
    void onlyTheSamePasswordMatches() {
        String password = "pässword".repeat(9);
        String hash = PasswordHash.of(password);
        assertThat(hash).startsWith("pbkdf2-sha256$5000$").isNotEqualTo(PasswordHash.of(password));
        assertThat(PasswordHash.matches(password, hash)).isTrue();
        assertThat(PasswordHash.matches(password.replace('ä', 'a'), hash)).isFalse();
        assertThat(PasswordHash.matches("", PasswordHash.decoyOf(hash))).isFalse();
    }

    @Test
    void storedHashesStayValid() {
        assertThat(PasswordHash.matches("secret", STORED)).isTrue();
        assertThat(PasswordHash.matches("Secret", STORED)).isFalse();
    }

    /** Release 0.4.0 wrote these hashes, with its own code for PBKDF2. */
    @Test
    void hashesOfAReleaseStayValid() {
        Map<String, String> hashes = Map.of(
                "",
                "pbkdf2-sha256$1000$Zi2Vi9yGHHvKRhGClNdPPw$fLY+AiQnBUvfowjf/3TCOAMjbXCG/Lbax9hswSpkGzA",
                "päss\u5bc6\uD83D\uDE00",
                "pbkdf2-sha256$1000$tySIh2dpJTmCYUTJBkg2Rw$DEHdnD3OhFSvJbtX7mV8cLnld3A6sArwKJAmiBKa8ks",
                "a\0b\uD83D",
                "pbkdf2-sha256$1000$pZwFYaRLV7aENR2QH2QeYg$pJY/FN/qe2msKlXbV7cx7F1ei1v/4GxXRa59pyfpkfU",
                "x".repeat(63),
                "pbkdf2-sha256$1000$sTcExG0q0fZE7O1mLxpUVg$DNbwj9muu+tND12hoS/Fy8GWN70JJG1GQo2NnHC1mlA",
                "x".repeat(73),
                "pbkdf2-sha256$1000$7SYfPGX7m1If6+76n6cL5Q$aoIKPbkHW9KwrniO73zdIglfR6hOrNxE9vCxdjNQxrk",
                "ü".repeat(4_096),
                "pbkdf2-sha256$1000$Ay1QP4C17VPrqG4aIyUiqA$POqXEULdpbOBrXd0SWizVaKERxjc0nWHOTz1Lc7HsvE");
        hashes.forEach((password, hash) -> {
            assertThat(PasswordHash.matches(password, hash)).as(hash).isTrue();
            assertThat(PasswordHash.matches(password + "x", hash)).as(hash).isFalse();
        });
    }

    @ParameterizedTest
    @CsvSource({"x,1,true", "x,71,true", "ü,35,true", "x,72,false", "ü,36,false", "x,73,false", "ü,4096,false"})
    void noNewPasswordIsTruncated(String letter, int count, boolean bcrypt) {
        String hash = PasswordHash.of(letter.repeat(count));
        assertThat(PasswordHash.isBcrypt(hash)).isEqualTo(bcrypt);
        for (int length = count - 1; length <= count + 1; length++) {
            assertThat(PasswordHash.matches(letter.repeat(length), hash)).isEqualTo(length == count);
        }
    }

    @Test
    void aZeroByteDoesNotEndANewPassword() {
        assertThat(PasswordHash.matches("ab", PasswordHash.of("ab\0ab"))).isFalse();
    }

    @Test
    void anUnknownAlgorithmIsReportedWithoutTheHash() {
        assertThatThrownBy(() -> PasswordHash.matches("a", "$2a$10$abcdef"))
                .hasMessageContaining("algorithm")
                .hasMessageNotContaining("abcdef");
    }
}
