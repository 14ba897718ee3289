package io.jangada.bench.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

final class CommandCountTest {
    @Test
    void checksumDependsOnTheOrderOfTheCommands() {
        assertThat(after(1, 2)).hasToString(after(1, 2).toString());
        assertThat(after(1, 2).toString())
                .startsWith("2 commands")
                .isNotEqualTo(after(2, 1).toString());
    }

    @Test
    void restoredStateContinuesLikeTheOriginal() {
        CommandCount original = after(1, 2);
        CommandCount restored = new CommandCount();
        restored.restore(original.snapshot());
        original.apply(ByteBuffer.wrap(new byte[] {3}));
        restored.apply(ByteBuffer.wrap(new byte[] {3}));

        assertThat(restored).hasToString(original.toString());
    }

    private static CommandCount after(int... commands) {
        CommandCount count = new CommandCount();
        for (int command : commands) {
            count.apply(ByteBuffer.wrap(new byte[] {(byte) command}));
        }
        return count;
    }
}
