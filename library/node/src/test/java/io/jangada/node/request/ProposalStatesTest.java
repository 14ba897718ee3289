package io.jangada.node.request;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

/** The transitions that would apply a command twice, or at another position than its client knows. */
class ProposalStatesTest {
    private final Request.Propose<String> command = new Request.Propose<>(
            new byte[1], position -> {}, new AppendListeners(Runnable::run), new RequestFuture<>(), 0, 1);

    @Test
    void aCommandThatMayBeInTheLogIsNotSubmittedAgain() {
        command.submitted(1, 0);
        assertThatThrownBy(() -> command.submitted(2, 0)).hasMessageContaining("from SENT to SENT");
        command.doubted();
        assertThatThrownBy(() -> command.lost(0)).hasMessageContaining("from IN_DOUBT to HELD");
    }

    @Test
    void aReportedPositionIsFinal() {
        command.submitted(1, 0);
        command.appendedAt(5, 1);
        assertThatThrownBy(() -> command.appendedAt(6, 1)).hasMessageContaining("from APPENDED to APPENDED");
        assertThatThrownBy(() -> command.lost(0)).hasMessageContaining("from APPENDED to HELD");
    }
}
