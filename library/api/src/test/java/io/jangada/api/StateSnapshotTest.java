package io.jangada.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;

final class StateSnapshotTest {
    @Test
    void laterChangesOfTheArrayDoNotReachTheSnapshot() throws IOException {
        byte[] state = {1, 2, 3};
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        try (StateSnapshot snapshot = StateSnapshot.of(state)) {
            state[0] = 9;
            assertThat(snapshot.isFrozen()).isTrue();
            assertThat(snapshot.files()).isEmpty();
            snapshot.writeTo(written);
        }
        assertThat(written.toByteArray()).containsExactly(1, 2, 3);
    }
}
