package io.jangada.rocksdb;

import io.jangada.api.GroupId;
import io.jangada.api.StateSnapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;

/** Applies commands, takes snapshots and restores them until it is killed. Prints the index of its first snapshot. */
final class RocksChild {
    private RocksChild() {}

    public static void main(String[] args) throws IOException {
        RocksStateMachine<String> machine =
                RocksStore.open(Path.of(args[0]), 8 << 20).open(GroupId.FIRST, RocksStateMachineTest.COUNTING);
        for (int round = 0; round < 10_000; round++) {
            long index = machine.lastApplied();
            for (int batch = 0; batch < 100; batch++) {
                for (int command = 0; command < 5; command++) {
                    machine.apply(++index, 1, new byte[4_000]);
                }
                machine.commit(index, 1, Map.of("s-" + index, new byte[1]), Set.of("s-" + (index - 5)));
            }
            try (StateSnapshot snapshot = machine.snapshot().orElseThrow()) {
                machine.restoreFiles(index, 1, snapshot.files(), machine.storedSessions());
            }
            if (round == 0) {
                System.out.println(index);
            }
        }
    }
}
