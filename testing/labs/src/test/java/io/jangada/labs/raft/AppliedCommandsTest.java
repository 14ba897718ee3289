package io.jangada.labs.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.labs.LabFailure;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AppliedCommandsTest {
    private static final ScenarioCommand A = ScenarioCommand.of(1);
    private static final ScenarioCommand B = ScenarioCommand.of(2);

    private final AppliedCommands applied = new AppliedCommands(3);
    private final AppliedCommands.ServerRun zero = applied.startRun(0);
    private final AppliedCommands.ServerRun one = applied.startRun(1);

    @Test
    void countsTheServersThatHaveApplied() {
        assertThat(applied.committed(1)).isEqualTo(new AppliedCommands.Committed(0, Optional.empty()));
        zero.command(1, A);
        one.command(1, A);
        zero.command(2, B);
        assertThat(applied.committed(1)).isEqualTo(new AppliedCommands.Committed(2, Optional.of(A)));
        assertThat(applied.committed(2)).isEqualTo(new AppliedCommands.Committed(1, Optional.of(B)));
        assertThat(applied.highest()).isEqualTo(2);
        assertThat(zero.upTo(2)).containsExactly(A, B);
    }

    @Test
    void failsWhenTwoServersApplyDifferentCommands() {
        zero.command(1, A);
        assertThatThrownBy(() -> one.command(1, B))
                .isInstanceOf(LabFailure.class)
                .hasMessageContaining("server 1 applied")
                .hasMessageContaining("at index 1");
    }

    @Test
    void failsIfAServerAppliesAnotherCommandThanBeforeItsCrash() {
        zero.command(1, A);
        AppliedCommands.ServerRun again = applied.startRun(0);
        assertThatThrownBy(() -> again.command(1, B)).isInstanceOf(LabFailure.class);
    }

    @Test
    void failsOnAGap() {
        zero.command(1, A);
        assertThatThrownBy(() -> zero.command(3, A))
                .isInstanceOf(LabFailure.class)
                .hasMessage("server 0 applied index 3 without index 2");
        assertThatThrownBy(() -> one.command(2, B)).isInstanceOf(LabFailure.class);
    }

    @Test
    void failsIfARestartedServerSkipsCommands() {
        zero.command(1, A);
        AppliedCommands.ServerRun again = applied.startRun(0);
        assertThatThrownBy(() -> again.command(2, B)).hasMessage("server 0 applied index 2 without index 1");
    }

    @Test
    void countsACrashedServerUntilItStartsAgain() {
        zero.command(1, A);
        one.command(1, A);
        AppliedCommands.ServerRun again = applied.startRun(0);
        assertThat(applied.committed(1).servers()).isEqualTo(1);
        zero.command(2, B);
        assertThat(applied.committed(2).servers())
                .as("commands of the previous run")
                .isZero();
        again.command(1, A);
        assertThat(applied.committed(1).servers()).isEqualTo(2);
    }

    @Test
    void aSnapshotReplacesAllAppliedCommands() {
        zero.command(1, A);
        zero.command(2, B);
        one.replacedBy(List.of(A, B));
        assertThat(applied.committed(2).servers()).isEqualTo(2);
        one.replacedBy(List.of(A));
        assertThat(applied.committed(2).servers()).isEqualTo(1);
        one.command(2, B);
        assertThatThrownBy(() -> one.replacedBy(List.of(B)))
                .isInstanceOf(LabFailure.class)
                .hasMessageContaining("at index 1");
    }

    @Test
    void failsOnASnapshotOfUnappliedCommands() {
        zero.command(1, A);
        assertThatThrownBy(() -> zero.upTo(2)).isInstanceOf(LabFailure.class).hasMessageContaining("index 2");
    }
}
