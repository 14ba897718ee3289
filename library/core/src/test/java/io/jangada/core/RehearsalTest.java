package io.jangada.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.protocol.Rehearsal;
import org.junit.jupiter.api.Test;

class RehearsalTest {
    @Test
    void theSecondLeaderCommitsItsOwnAndTheForwardedCommands() {
        RaftStatus status = Rehearsal.run();

        assertThat(status.leads()).isTrue();
        assertThat(status.term()).isEqualTo(2);
        // The first entry of each term, and three commands.
        assertThat(status.commitIndex()).isEqualTo(5);
    }
}
