package io.jangada.kv.index;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.KeyValueStore;
import io.jangada.kv.KvCommands;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.PutRequest;
import io.jangada.kv.model.RangeRequest;
import io.jangada.kv.model.RangeScan;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ValueCacheTest {
    private final ValueCache cache = new ValueCache();
    private final List<Row> rows = IntStream.range(1, 101)
            .mapToObj(revision -> Row.version(new byte[1], new Row.Place(revision, 0, 0), 1, 1, 0, 100_000))
            .toList();

    private int diskReads() {
        int reads = 0;
        for (Row row : rows) {
            if (cache.get(row) == null) {
                reads++;
                cache.put(row, Bytes.wrap(new byte[row.valueBytes()]));
            }
        }
        return reads;
    }

    @Test
    void aValueStaysUntilItsVersionIsRemoved() {
        cache.limit(16 << 20);
        assertThat(List.of(diskReads(), diskReads())).containsExactly(100, 0);
        cache.remove(rows.get(3));
        assertThat(diskReads()).isOne();
    }

    @Test
    void aLowerLimitReleasesValues() {
        cache.limit(16 << 20);
        diskReads();
        cache.limit(1 << 20);
        assertThat(diskReads()).isGreaterThanOrEqualTo(90);
        cache.limit(-1);
        assertThat(List.of(diskReads(), diskReads())).containsExactly(100, 100);
    }

    @Test
    void aStoreReleasesAValueWhenItIsReplaced(@TempDir Path folder) throws IOException {
        Bytes key = Bytes.of("key");
        byte[] put = KvCommands.encode(new PutRequest(key, Bytes.of("value"), 0, false, false, false));
        try (KeyValueStore store = KeyValueStore.onDisk(folder)) {
            store.apply(1, 1, put);
            store.batchApplied(1, 1);
            try (RangeScan first = store.scan(RangeRequest.of(key, Bytes.EMPTY))) {
                Bytes cached = requireNonNull(first.next()).value();
                first.restart();
                assertThat(requireNonNull(first.next()).value()).isSameAs(cached);

                store.apply(2, 1, put);
                store.batchApplied(2, 1);
                first.restart();
                assertThat(requireNonNull(first.next()).value())
                        .isEqualTo(cached)
                        .isNotSameAs(cached);
            }
        }
    }
}
