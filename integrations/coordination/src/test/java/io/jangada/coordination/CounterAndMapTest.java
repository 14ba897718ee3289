package io.jangada.coordination;

import static io.jangada.rig.Outcomes.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(120)
final class CounterAndMapTest {
    @RegisterExtension
    final CoordinationExtension group = new CoordinationExtension();

    private final Coordination first = group.instance("first");
    private final Coordination second = group.instance("second");
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

    @Test
    void aCounterAddsSwapsAndHandsOutBlocks() {
        LongSupplier one = first.counter("ids").ids(2);
        LongSupplier two = second.counter("ids").ids(10);
        assertThat(Stream.of(one, two, one, one, two).map(LongSupplier::getAsLong))
                .containsExactly(1L, 3L, 2L, 13L, 4L);
        SharedCounter counter = first.counter("ids");
        assertThat(counter.compareAndSet(13, 0)).isFalse();
        assertThat(counter.compareAndSet(14, Long.MAX_VALUE)).isTrue();
        assertThatThrownBy(() -> counter.addAndGet(1))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("exceeds a long");
        assertThat(second.counter("ids").get()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aListenerGetsTheEntriesAndThenEachChange() throws Exception {
        SharedMap map = first.map("m");
        assertThat(map.put("a", "1")).isNull();
        SharedMap.Subscription subscription = second.map("m").listen((key, value) -> {
            events.add(key + "=" + value);
            throw new IllegalStateException("planned");
        });
        assertThat(events.take()).isEqualTo("a=1");
        assertThat(map.putIfAbsent("a", "2")).isEqualTo("1");
        assertThat(map.compareAndSet("a", "2", "3")).isFalse();
        assertThat(map.compareAndSet("a", "1", "3")).isTrue();
        first.map("other").put("a", "4");
        assertThat(map.compareAndSet("b", null, "")).isTrue();
        assertThat(map.remove("a")).isEqualTo("3");
        assertThat(List.of(events.take(), events.take(), events.take())).containsExactly("a=3", "b=", "a=null");
        assertThat(second.map("m").entries()).isEqualTo(Map.of("b", ""));
        subscription.close();
    }

    @Test
    void aListenerThatLagsGetsTheDifference() throws Exception {
        SharedMap map = first.map("m");
        map.put("old", "1");
        map.put("same", "1");
        CompletableFuture<Void> proceed = new CompletableFuture<>();
        second.map("m").listen((key, value) -> {
            events.add(key + "=" + (value == null ? -1 : value.length()));
            proceed.join();
        });
        assertThat(events.take()).isEqualTo("old=1");
        map.remove("old");
        for (int i = 0; i <= 100; i++) {
            map.put("large", "x".repeat(16_000 + i));
        }
        proceed.complete(null);
        assertThat(List.of(events.take(), events.take(), events.take()))
                .containsExactly("same=1", "old=-1", "large=16100");
    }

    @Test
    void entriesEndWithTheirOwnerOrTheirTime() throws Exception {
        first.map("m").owned().put("owned", "1");
        first.map("m").owned().put("taken over", "1");
        second.map("m").put("taken over", "2");
        first.map("m").until(Instant.MAX).put("late", "1");
        first.map("m").until(Instant.now().plusMillis(50)).put("soon", "1");
        until(() -> second.map("m").get("soon") == null);
        assertThat(second.map("m").get("owned")).isEqualTo("1");
        group.loseLocks(first);
        assertThat(second.map("m").entries()).containsOnlyKeys("taken over", "late");
        assertThat(first.map("m").owned().put("owned", "2")).isNull();
    }

    @Test
    void limitsNameTheirValueAndChangeNothing() {
        SharedMap map = first.map("m");
        String large = "\u20ac".repeat(16_384);
        assertThatThrownBy(() -> first.lock("")).hasMessageContaining("1 to 200");
        assertThatThrownBy(() -> map.get("k".repeat(201))).hasMessageContaining("key has 201");
        assertThatThrownBy(() -> map.put("k", large + "x")).hasMessageContaining("the limit is 16384");
        IntStream.range(0, 30).forEach(i -> map.put("k" + i, large));
        assertThatThrownBy(() -> map.put("k", large))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("500000 characters");
        assertThat(map.entries()).hasSize(30);
        map.remove("k0");
        assertThat(map.put("k", large)).isNull();
        IntStream.range(0, 600)
                .forEach(i -> first.map("empty").listen((key, value) -> {}).close());
        IntStream.range(0, 256).forEach(i -> first.map("empty").listen((key, value) -> {}));
        assertThatThrownBy(() -> map.listen((key, value) -> {})).hasMessageContaining("256 listeners");
    }
}
