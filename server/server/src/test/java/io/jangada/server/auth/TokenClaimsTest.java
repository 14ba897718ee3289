package io.jangada.server.auth;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.KeyValueStore;
import io.jangada.kv.KvCommands;
import io.jangada.kv.model.AuthRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the tokens of another issuer, which have only a name and a revision, in a restored store. */
class TokenClaimsTest {
    /** The claims of a token that was issued after the backup. */
    private static final TokenClaims LOST = new TokenClaims("alice", 9);

    private final KeyValueStore store = KeyValueStore.inMemory();
    private long index;

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void onlyATokenFromAfterTheRestoreIsCurrent() {
        addAlice();
        startEpoch();

        assertThat(isCurrent(LOST)).isFalse();
        assertThat(isCurrent(new TokenClaims("alice", store.auth().revision()))).isTrue();
    }

    @Test
    void aUserWhoIsAddedAgainDoesNotGetTheTokensOfTheLostOne() {
        startEpoch();
        addAlice();

        assertThat(isCurrent(LOST)).isFalse();
    }

    private boolean isCurrent(TokenClaims claims) {
        return claims.areCurrent(requireNonNull(store.auth().users().get("alice")));
    }

    private void addAlice() {
        store.apply(++index, 1, KvCommands.encode(new AuthRequest.AddUser("alice", "hash")));
        store.batchApplied(index, 1);
    }

    private void startEpoch() {
        store.epochStarted(++index, 1, 1_800_000_000_000_000L);
        store.batchApplied(index, 1);
    }
}
