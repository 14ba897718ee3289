package io.jangada.kv.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.model.Bytes;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ValueCacheTest {
    private final ValueCache cache = new ValueCache();
    private final List<Row> rows = IntStream.range(1, 101)
            .mapToObj(revision -> Row.version(new byte[1], new Row.Place(revision, 0, 0), 1, 1, 0, 100_000))
            .toList();

    private int diskReads() {
        AtomicInteger reads = new AtomicInteger();
        for (Row row : rows) {
            cache.valueOf(row, read -> {
                reads.incrementAndGet();
                return Bytes.wrap(new byte[read.valueBytes()]);
            });
        }
        return reads.get();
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
}
