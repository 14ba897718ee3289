package io.jangada.server.etcdfile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.kv.model.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecordSortTest {
    @Test
    void mergesManyRunsWithRecordsOfAllSizes(@TempDir Path folder) throws IOException {
        Random random = new Random(1);
        SortedMap<Bytes, Bytes> expected = new TreeMap<>();
        try (RecordSort sort = new RecordSort(new Scratch.Place(folder, 0), 50_000)) {
            for (int i = 0; i < 5_000; i++) {
                byte[] key = new byte[8 + random.nextInt(20)];
                byte[] value = new byte[i % 1_000 == 7 ? 300_000 : random.nextInt(200)];
                random.nextBytes(key);
                random.nextBytes(value);
                sort.add(key, value);
                expected.put(Bytes.wrap(key), Bytes.wrap(value));
            }
            for (int pass = 0; pass < 2; pass++) {
                List<Map.Entry<Bytes, Bytes>> found = new ArrayList<>();
                sort.forEach(
                        Progress.NONE, "", (key, value) -> found.add(Map.entry(Bytes.wrap(key), Bytes.wrap(value))));
                assertThat(found).isEqualTo(List.copyOf(expected.entrySet()));
            }
        }
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void temporaryFilesLeaveTheReserveOfTheDiskFree(@TempDir Path folder) throws IOException {
        try (RecordSort sort = new RecordSort(new Scratch.Place(folder, 1L << 60), 1_000)) {
            assertThatThrownBy(() -> sort.add(new byte[1], new byte[1 << 20]))
                    .isInstanceOf(IOException.class)
                    .hasMessageContainingAll("cannot write a temporary file in " + folder, "would stay free");
        }
    }
}
