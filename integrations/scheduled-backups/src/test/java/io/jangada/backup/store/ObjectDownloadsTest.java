package io.jangada.backup.store;

import static io.jangada.backup.store.ObjectDownloads.AHEAD_BYTES;
import static io.jangada.backup.store.ObjectDownloads.AHEAD_OBJECTS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.net.SocketException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Downloads from a store in which the name of an object is its size. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ObjectDownloadsTest {
    private final Random random = new Random(1);
    private final byte[] content = new byte[4 * AHEAD_BYTES];
    private final AtomicInteger connections = new AtomicInteger();
    private final AtomicLong sent = new AtomicLong();
    private final List<Long> pauses = new ArrayList<>();
    private final ObjectDownloads downloads = new ObjectDownloads(new SizedObjects(), Runnable::run, pauses::add);
    private Request request = () -> content.length;

    ObjectDownloadsTest() {
        random.nextBytes(content);
    }

    private static List<String> names(int count, int first, int step) {
        return IntStream.range(0, count)
                .mapToObj(i -> String.valueOf(first + i * step))
                .toList();
    }

    private void assertWhole(ObjectDownloads from, String name) throws IOException {
        try (InputStream in = from.open(name)) {
            assertThat(Arrays.mismatch(in.readAllBytes(), Arrays.copyOf(content, Integer.parseInt(name))))
                    .isEqualTo(-1);
        }
    }

    @Test
    void objectsArriveWholeWhereverConnectionsBreak() throws IOException {
        request = () -> {
            if (random.nextInt(5) == 0) {
                throw new StoreUnreachableException("refused");
            }
            return random.nextInt(random.nextInt(4) == 0 ? 2 * AHEAD_BYTES : 1000);
        };
        List<String> names = names(64, 0, AHEAD_BYTES / 16);
        downloads.expect(names.iterator());
        for (String name : names) {
            assertWhole(downloads, name);
            assertWhole(downloads, "1000000");
        }
        assertThat(connections).hasValue(0);
    }

    @Test
    void theMemoryIsBoundedAndUnusedDownloadsAreClosed() throws IOException {
        downloads.expect(names(1000, 1_000_000, 1).iterator());
        assertWhole(downloads, "1000000");
        assertThat(sent).hasValue(1_000_000 + (AHEAD_OBJECTS - 1L) * AHEAD_BYTES);
        downloads.close();
        assertThat(connections).hasValue(0);
    }

    @Test
    void requestsOverlap() throws IOException {
        Phaser all = new Phaser(AHEAD_OBJECTS);
        request = () -> content.length + all.arriveAndAwaitAdvance();
        List<String> names = names(3 * AHEAD_OBJECTS, 1, 1);
        try (ObjectDownloads parallel = ObjectDownloads.parallel(new SizedObjects())) {
            parallel.expect(names.iterator());
            for (String name : names) {
                assertWhole(parallel, name);
            }
        }
    }

    @Test
    void onlyABrokenConnectionIsRetriedAndOnlyForAWhile() {
        assertThatThrownBy(() -> assertWhole(downloads, "-1")).isInstanceOf(NoSuchFileException.class);
        request = () -> {
            throw new ArchiveException("denied");
        };
        assertThatThrownBy(() -> assertWhole(downloads, "5")).hasMessage("denied");
        assertThat(pauses).isEmpty();

        request = () -> 0;
        assertThatThrownBy(() -> assertWhole(downloads, "5"))
                .isInstanceOf(StoreUnreachableException.class)
                .hasMessageContainingAll("object 5 in 8 attempts", "reset");
    }

    private interface Request {
        int bytesUntilBreak() throws IOException;
    }

    private final class SizedObjects implements ObjectStore {
        @Override
        public @Nullable InputStream read(String name) throws IOException {
            return read(name, 0);
        }

        @Override
        public @Nullable InputStream read(String name, long offset) throws IOException {
            int size = Integer.parseInt(name);
            int end = (int) Math.min(size, offset + request.bytesUntilBreak());
            if (size < 0) {
                return null;
            }
            connections.incrementAndGet();
            return new ArrayInput() {
                private int at = (int) offset;

                @Override
                public int read(byte[] target, int from, int length) throws IOException {
                    if (at == size) {
                        return -1;
                    } else if (at == end) {
                        throw new SocketException("reset");
                    }
                    int count = Math.min(length, end - at);
                    System.arraycopy(content, at, target, from, count);
                    at += count;
                    sent.addAndGet(count);
                    return count;
                }

                @Override
                public void close() {
                    connections.decrementAndGet();
                }
            };
        }

        @Override
        public boolean create(String name, ObjectContent object) {
            throw new AssertionError();
        }

        @Override
        public void list(String folder, String after, Visitor visitor) {
            throw new AssertionError();
        }

        @Override
        public void delete(String name) {
            throw new AssertionError();
        }

        @Override
        public void close() {}
    }
}
