package io.jangada.objects;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.StateSnapshot;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Prints for how long a snapshot pauses the commands, for docs/performance.md. */
@Tag("long")
@Deprecated
final class SnapshotPauseTest {
    record Order(String customer, long cents, Instant placed) {}

    record Shop(Map<Long, Order> orders) {}

    @ParameterizedTest
    @ValueSource(ints = {10, 100})
    void pause(int megabytes) throws IOException {
        ObjectMachine<Shop> machine = new ObjectMachine<>(
                Replicated.builder(() -> new Shop(new TreeMap<>())).model());
        machine.apply(1, 1, machine.model.enableCommand());
        int count = 12_000 * megabytes;
        for (long id = 1_000_000; id < 1_000_000 + count; id++) {
            machine.state.orders.put(id, new Order("customer-" + id, id % 9_999, Instant.ofEpochSecond(id)));
        }
        for (int round = 0; round < 5; round++) {
            long start = System.nanoTime();
            StateSnapshot snapshot = machine.snapshot().orElseThrow();
            long pauseMillis = (System.nanoTime() - start) / 1_000_000;
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            snapshot.writeTo(bytes);
            start = System.nanoTime();
            machine.restore(1, 1, new ByteArrayInputStream(bytes.toByteArray()));
            System.out.printf(
                    "%d bytes: pause %d ms, restore %d ms%n",
                    bytes.size(), pauseMillis, (System.nanoTime() - start) / 1_000_000);
        }
        assertThat(machine.state.orders).hasSize(count);
    }
}
