package io.jangada.coordination.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.coordination.Coordination;
import io.jangada.coordination.CoordinationExtension;
import io.jangada.coordination.SharedMap;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The promises of {@code docs/library/coordination/README.md}, and the limits in {@code operating.md}. */
@Timeout(180)
final class SharedDataContractTest {
    @RegisterExtension
    final CoordinationExtension group = new CoordinationExtension();

    private final Coordination first = group.instance("first");
    private final Coordination second = group.instance("second");

    @Test
    void idsStartAtOneAndBlocksOfInstancesDoNotOverlap() {
        var ofFirst = first.counter("ids").ids(10);
        var ofSecond = second.counter("ids").ids(10);
        assertThat(ofFirst.getAsLong()).isOne();
        assertThat(LongStream.range(0, 50).map(i -> (i % 2 == 0 ? ofFirst : ofSecond).getAsLong()))
                .doesNotHaveDuplicates()
                .allMatch(id -> id > 1);
        assertThat(first.counter("other").get()).isZero();
    }

    @Test
    void nullStandsForAnAbsentKey() {
        SharedMap map = first.map("settings");
        assertThat(map.get("mode")).isNull();
        assertThat(map.compareAndSet("mode", null, "normal")).isTrue();
        assertThat(second.map("settings").compareAndSet("mode", null, "other")).isFalse();
        assertThat(second.map("settings").putIfAbsent("mode", "other")).isEqualTo("normal");
        assertThat(second.map("other").get("mode")).isNull();
        assertThat(map.compareAndSet("mode", "normal", null)).isTrue();
        assertThat(second.map("settings").entries()).isEmpty();
    }

    @Test
    void anInstanceDoesNotPutItsOwnedEntriesAgainAfterALostLease() {
        first.map("workers").owned().put("owned", "up");
        first.map("workers").put("plain", "stays");
        group.loseLocks(first);
        first.map("workers").owned().put("later", "up");
        assertThat(second.map("workers").entries()).containsOnlyKeys("plain", "later");
    }

    @Test
    void keysAndValuesCanHaveTheLengthsOfTheLimits() {
        SharedMap map = first.map("m".repeat(200));
        String key = "k".repeat(200);
        String value = "v".repeat(16_384);
        map.put(key, value);
        assertThatThrownBy(() -> map.put(key + "k", "v")).hasMessageContaining("200");
        assertThatThrownBy(() -> map.put(key, value + "v")).hasMessageMatching("(?s).*16,?384.*");
        assertThatThrownBy(() -> first.counter(key + "k").addAndGet(1)).hasMessageContaining("200");
        assertThat(map.entries()).isEqualTo(Map.of(key, value));
    }
}
