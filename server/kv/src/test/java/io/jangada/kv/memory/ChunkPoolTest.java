package io.jangada.kv.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ChunkPoolTest {
    private static final int CHUNK_BYTES = 64;

    @Test
    void allChunksCanBeTakenAndNoneOverlap() {
        for (int capacity = 1; capacity <= 30; capacity++) {
            ChunkPool pool = new ChunkPool(CHUNK_BYTES, capacity);
            List<ByteBuffer> chunks = new ArrayList<>();
            for (ByteBuffer chunk = pool.take(); chunk != null; chunk = pool.take()) {
                chunk.putInt(0, chunks.size()).putInt(CHUNK_BYTES - Integer.BYTES, chunks.size());
                chunks.add(chunk);
            }

            assertThat(chunks).hasSize(capacity);
            for (int number = 0; number < capacity; number++) {
                ByteBuffer chunk = chunks.get(number);
                assertThat(chunk.capacity()).isEqualTo(CHUNK_BYTES);
                assertThat(chunk.getInt(0)).isEqualTo(number);
                assertThat(chunk.getInt(CHUNK_BYTES - Integer.BYTES)).isEqualTo(number);
            }
        }
    }

    @Test
    void aReleasedChunkIsUsedBeforeAnUntouchedOne() {
        ChunkPool pool = new ChunkPool(CHUNK_BYTES, 8);
        List<ByteBuffer> chunks = List.of(pool.take(), pool.take(), pool.take());

        pool.release(chunks.subList(0, 1));

        assertThat(pool.take()).isSameAs(chunks.get(0));
        assertThat(pool.availableBytes()).isEqualTo(5 * CHUNK_BYTES);
    }
}
