package io.jangada.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.GroupId;
import io.jangada.rocksdb.RocksStateMachine;
import io.jangada.rocksdb.RocksStore;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LedgerShardTest {
    private static String send(RocksStateMachine<String> shard, String command) {
        return shard.apply(1, 1, command.getBytes(UTF_8));
    }

    @Test
    void lateAndRepeatedStepsOfASplitChangeNothing(@TempDir Path folder) throws IOException {
        try (RocksStore store = RocksStore.open(folder)) {
            RocksStateMachine<String> first = store.open(GroupId.FIRST, new LedgerShard());
            send(first, "add zoe 5");
            assertThat(send(first, "split m freeze")).isEqualTo("zoe=5\n~=~");
            assertThat(send(first, "add zoe 1")).isEqualTo("moved m");
            assertThat(send(first, "split f freeze")).startsWith("refused");
            assertThat(send(first, "split m freeze")).isEqualTo("zoe=5\n~=~");
            assertThat(send(first, "split m drop")).isEmpty();
            assertThat(send(first, "split f freeze")).isEqualTo("~=m");

            RocksStateMachine<String> middle = store.open(new GroupId(2), new LedgerShard());
            ByteArrayOutputStream part = new ByteArrayOutputStream();
            RocksStore.stateOf(Map.of("~", "m")).writeTo(part);
            middle.restore(1, 1, new ByteArrayInputStream(part.toByteArray()));
            assertThat(send(middle, "split m freeze")).isEmpty();
            assertThat(send(middle, "split m drop")).isEmpty();
            assertThat(send(middle, "add zoe 0")).isEqualTo("moved m");
        }
    }

    @Test
    void anUnknownCommandStopsTheReplica(@TempDir Path folder) throws IOException {
        try (RocksStore store = RocksStore.open(folder)) {
            RocksStateMachine<String> shard = store.open(GroupId.FIRST, new LedgerShard());
            for (String command : List.of("close bob now", "audit", "split m undo")) {
                assertThatThrownBy(() -> send(shard, command)).hasMessageContaining("Unknown command");
            }
            assertThat(send(shard, "add zoe 1")).isEqualTo("1");
        }
    }
}
