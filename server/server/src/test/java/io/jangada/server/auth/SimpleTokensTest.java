package io.jangada.server.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.KeyValueStore;
import io.jangada.kv.KvCommands;
import io.jangada.kv.auth.AuthState;
import io.jangada.kv.model.AuthRequest;
import io.jangada.kv.model.AuthorizedRequest;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.KvRequest;
import io.jangada.server.net.ClientBudget;
import io.jangada.server.net.ClientBudget.Use;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that simple tokens are valid on all members as long as they are used, and cannot be forged. */
class SimpleTokensTest {
    private static final TokenClaims CLAIMS = new TokenClaims("ü", 7);

    private final KeyValueStore store = KeyValueStore.inMemory();
    private final TestClock clock = new TestClock();
    private final ClientBudget budget = new ClientBudget(1 << 20);
    private final SimpleTokens tokens = new SimpleTokens(Duration.ofSeconds(100), clock, new Random(1), budget);
    private final SimpleTokens ofOtherMember = new SimpleTokens(Duration.ofSeconds(100), clock, new Random(2), budget);

    @BeforeEach
    void enable() {
        for (KvRequest request : List.of(
                new AuthRequest.AddUser("root", "h"),
                new AuthRequest.GrantRole("root", "root"),
                new AuthRequest.Enable(SimpleTokens.newKey()))) {
            apply(request);
        }
    }

    @AfterEach
    void close() {
        store.close();
    }

    private void apply(KvRequest request) {
        long index = store.lastApplied() + 1;
        store.apply(index, 1, KvCommands.encode(AuthorizedRequest.ofServer(request)));
        store.batchApplied(index, 1);
    }

    private AuthState state() {
        return store.auth();
    }

    @Test
    void everyMemberAcceptsATokenUntilItExpires() {
        String token = tokens.issue(CLAIMS, state());
        assertThat(token).matches("[A-Za-z0-9_-]+").isNotEqualTo(tokens.issue(CLAIMS, state()));
        assertThat(ofOtherMember.check(token, state(), Duration.ZERO)).isEqualTo(CLAIMS);
        clock.advance(149);
        assertThat(ofOtherMember.check(token, state(), Duration.ZERO)).isEqualTo(CLAIMS);
        clock.advance(1);
        assertThat(tokens.check(token, state(), Duration.ZERO)).isNull();
    }

    @Test
    void aTokenThatExpiresDuringARequestIsValidForItButIsNotExtended() {
        String token = tokens.issue(CLAIMS, state());
        clock.advance(200);
        assertThat(tokens.check(token, state(), Duration.ofSeconds(50))).isNull();
        assertThat(tokens.check(token, state(), Duration.ofSeconds(51))).isEqualTo(CLAIMS);
        assertThat(tokens.extension()).isEmpty();
    }

    @Test
    void useExtendsATokenOnAllMembers() {
        String token = tokens.issue(CLAIMS, state());
        clock.advance(40);
        assertThat(tokens.check(token, state(), Duration.ZERO)).isNotNull();
        assertThat(tokens.extension()).isEmpty();
        for (int i = 0; i < 5; i++) {
            clock.advance(55);
            assertThat(tokens.check(token, state(), Duration.ZERO)).isNotNull();
            apply(tokens.extension().orElseThrow());
            assertThat(tokens.extension()).isEmpty();
            assertThat(state().tokens()).hasSize(1);
        }
        clock.advance(149);
        assertThat(ofOtherMember.check(token, state(), Duration.ZERO)).isNotNull();
        clock.advance(1);
        assertThat(ofOtherMember.check(token, state(), Duration.ZERO)).isNull();
    }

    @Test
    void aFullTableOfExtendedTokensHardlyGrowsAndLosesItsExpiredTokens() {
        List<Bytes> ids =
                IntStream.range(0, 100_000).mapToObj(i -> Bytes.of("" + i)).toList();
        apply(new AuthRequest.ExtendTokens(ids, clock.instant().getEpochSecond() + 100, 0));
        List<String> used =
                Stream.generate(() -> tokens.issue(CLAIMS, state())).limit(10).toList();

        for (int expected : List.of(100_001, 1, 10)) {
            clock.advance(expected == 10 ? 0 : 60);
            assertThat(used).allMatch(token -> tokens.check(token, state(), Duration.ZERO) != null);
            apply(tokens.extension().orElseThrow());
            assertThat(state().tokens().size()).isEqualTo(expected);
        }
    }

    @Test
    void anyChangedByteMakesATokenInvalid() {
        byte[] bytes = Base64.getUrlDecoder().decode(tokens.issue(CLAIMS, state()));
        for (int i = 0; i < bytes.length; i++) {
            byte[] changed = bytes.clone();
            changed[i] ^= 1;
            assertThat(tokens.check(Base64.getUrlEncoder().encodeToString(changed), state(), Duration.ZERO))
                    .isNull();
        }
        for (String text : List.of("", "a", "?", "AAAA", "A".repeat(10_000))) {
            assertThat(tokens.check(text, state(), Duration.ZERO)).isNull();
        }
    }

    @Test
    void disablingAuthenticationEndsAllTokens() {
        String token = tokens.issue(CLAIMS, state());
        apply(new AuthRequest.Disable());
        assertThat(tokens.check(token, state(), Duration.ZERO)).isNull();
        apply(new AuthRequest.Enable(SimpleTokens.newKey()));
        assertThat(tokens.check(token, state(), Duration.ZERO)).isNull();
    }

    /** Otherwise, everybody could sign tokens with the empty key. */
    @Test
    void aClusterWithoutAKeyGetsOneBeforeTheFirstToken() {
        assertThat(tokens.preparation(state())).isEmpty();
        assertThat(tokens.preparation(AuthState.EMPTY)).get().isInstanceOf(AuthRequest.SetTokenKey.class);
    }

    @Test
    void aUsedTokenIsChargedOnceUntilItIsExtended() {
        String token = tokens.issue(CLAIMS, state());
        clock.advance(60);
        assertThat(List.of(token, token)).allMatch(same -> tokens.check(same, state(), Duration.ZERO) != null);
        assertThat(budget.usedBytes(Use.LASTING)).isBetween(50L, 150L);
        assertThat(tokens.extension()).isPresent();
        assertThat(budget.usedBytes(Use.LASTING)).isZero();
    }
}
