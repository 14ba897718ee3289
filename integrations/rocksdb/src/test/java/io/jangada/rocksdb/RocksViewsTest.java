package io.jangada.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.GroupId;
import io.jangada.api.StateSnapshot;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RocksViewsTest {
    private static final RocksLogic<String> PUT = (command, data) -> {
        String[] parts = new String(command, UTF_8).split("=", 2);
        data.put(parts[0], parts[1]);
        return "";
    };

    private static StateSnapshot after(RocksStateMachine<String> machine, String... commands) {
        for (String command : commands) {
            long index = machine.lastApplied() + 1;
            machine.apply(index, 1, command.getBytes(UTF_8));
            machine.batchApplied(index, 1);
        }
        StateSnapshot view = machine.stateForDigest().orElseThrow();
        assertThat(view.isFrozen()).isTrue();
        return view;
    }

    private static byte[] bytes(StateSnapshot state) throws IOException {
        try (state) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            state.writeTo(out);
            return out.toByteArray();
        }
    }

    @Test
    void theBytesDependOnlyOnTheDataAtTheCall(@TempDir Path folder) throws IOException {
        try (RocksStore store = RocksStore.open(folder)) {
            RocksStateMachine<String> machine = store.open(GroupId.FIRST, PUT);
            StateSnapshot early = after(machine, "b=0", "a=1", "b=22");
            byte[] later = bytes(after(machine, "a=2"));
            machine.snapshot().orElseThrow().close();
            assertThat(bytes(early))
                    .isNotEqualTo(later)
                    .isEqualTo(bytes(after(store.open(new GroupId(2), PUT), "a=1", "b=22")))
                    .isNotEqualTo(bytes(after(store.open(new GroupId(3), PUT), "a=1", "b2=2")));
        }
    }

    @Test
    void aRestoreEndsTheOpenViews(@TempDir Path folder) throws IOException {
        try (RocksStore store = RocksStore.open(folder)) {
            RocksStateMachine<String> machine = store.open(GroupId.FIRST, PUT);
            byte[] before = bytes(after(machine, "a=1"));
            StateSnapshot open = after(machine);
            machine.restore(9, 1, new ByteArrayInputStream(bytes(RocksStore.stateOf(Map.of("a", "1")))));
            assertThatThrownBy(() -> bytes(open)).hasMessageContaining("replaced");
            assertThat(bytes(after(machine))).isEqualTo(before);
        }
    }
}
