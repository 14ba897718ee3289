package io.jangada.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.engine.Engine;
import io.jangada.kv.engine.MemoryEngine;
import io.jangada.kv.mvcc.IndexMemory;
import io.jangada.seeds.Seeds;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Tests that the accounted memory of the index depends only on the state, and not on how a node has reached it. */
class IndexBytesTest {

    @Test
    void restartsAndRestoresChangeNeitherTheAccountedMemoryNorTheState() throws IOException {
        for (long seed = 0; seed < Seeds.count(40); seed++) {
            RandomRequests random = new RandomRequests(seed);
            Engine engine = new MemoryEngine();
            KeyValueStore restarted = KeyValueStore.open(engine);
            try (KeyValueStore steady = KeyValueStore.inMemory();
                    KeyValueStore restored = KeyValueStore.inMemory()) {
                for (long index = 1; index <= 150; index++) {
                    byte[] command = KvCommands.encode(random.command(steady.revision()));
                    for (KeyValueStore store : new KeyValueStore[] {steady, restarted, restored}) {
                        store.apply(index, 1, command);
                        store.batchApplied(index, 1);
                    }
                    if (random.nextInt(10) == 0) {
                        restarted.close();
                        restarted = KeyValueStore.open(engine);
                        restored.restore(index, 1, streamOf(restored));
                    }
                    assertThat(new long[] {restarted.indexBytes(), restored.indexBytes()})
                            .as("seed %d, entry %d", seed, index)
                            .containsOnly(steady.indexBytes());
                    assertThat(new long[] {restarted.liveIndexBytes(), restored.liveIndexBytes()})
                            .containsOnly(steady.liveIndexBytes());
                    assertThat(steady.liveIndexBytes() + steady.history().indexBytes())
                            .isEqualTo(steady.indexBytes() + steady.keptDeletionBytes());
                    assertThat(restarted.history().diskBytes())
                            .isEqualTo(steady.history().diskBytes());
                }
                long[] ofStream = {0};
                StateSummary.read(
                        streamOf(steady), (key, value) -> ofStream[0] += IndexMemory.ofRecord(key, value, -1));
                assertThat(ofStream[0]).as("seed %d", seed).isEqualTo(steady.indexBytes() + steady.keptDeletionBytes());
                assertThat(new long[] {restarted.stateHash(), restored.stateHash()})
                        .as("seed %d", seed)
                        .containsOnly(steady.stateHash());
            }
            restarted.close();
        }
    }

    private static ByteArrayInputStream streamOf(KeyValueStore store) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (BackupState state = store.backup()) {
            state.writeTo(out);
        }
        return new ByteArrayInputStream(out.toByteArray());
    }
}
