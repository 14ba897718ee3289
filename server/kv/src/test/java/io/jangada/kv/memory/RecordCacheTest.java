package io.jangada.kv.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RecordCacheTest {
    @Test
    void aValueIsEitherTheLastOneOrMissing() {
        Random random = new Random(5);
        ChunkPool pool = new ChunkPool(8_192, 3);
        byte[][] model = new byte[400][];
        int hits = 0;
        try (RecordCache cache = new RecordCache(pool)) {
            for (int step = 0; step < 50_000; step++) {
                int changed = random.nextInt(model.length);
                byte[] value = new byte[random.nextInt(300)];
                random.nextBytes(value);
                model[changed] = random.nextInt(10) == 0 ? null : value;
                cache.set(key(changed), model[changed]);
                int read = random.nextInt(model.length);
                byte[] found = cache.get(key(read));
                if (found != null) {
                    assertThat(found).as("step %d", step).isEqualTo(model[read]);
                    hits++;
                }
            }
            assertThat(pool.availableBytes()).isZero();
        }
        assertThat(hits).isGreaterThan(5_000);
        assertThat(pool.availableBytes()).isEqualTo(pool.capacityBytes());
    }

    @Test
    void aKeyThatChangesOftenEvictsNoOther() {
        try (RecordCache cache = new RecordCache(new ChunkPool(8_192, 1))) {
            cache.set(key(1), new byte[] {1});
            for (int i = 0; i < 1_000; i++) {
                cache.set(key(2), new byte[100]);
            }
            assertThat(cache.get(key(1))).containsExactly(1);
        }
    }

    @Test
    void aClosedCacheKeepsNothing() {
        RecordCache cache = new RecordCache(new ChunkPool(8_192, 1));
        cache.set(key(1), new byte[1]);
        cache.close();
        cache.set(key(2), new byte[1]);
        assertThat(cache.get(key(1))).isNull();
        assertThat(cache.get(key(2))).isNull();
    }

    private static byte[] key(int number) {
        return Integer.toString(number).getBytes(StandardCharsets.US_ASCII);
    }
}
