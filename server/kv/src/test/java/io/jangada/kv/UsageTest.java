package io.jangada.kv;

import static io.jangada.kv.Requests.delete;
import static io.jangada.kv.Requests.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.StoreUsage.Group;
import io.jangada.kv.UsageQuery.Order;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.CompactRequest;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.LeaseGrantRequest;
import io.jangada.kv.model.LeaseRevokeRequest;
import io.jangada.kv.model.PutRequest;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the usage by prefix, and the counts of a store. */
class UsageTest {
    private final KeyValueStore store = KeyValueStore.inMemory();
    private long index;

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void keysHistoryAndWritesAreSummedForEachGroup() {
        apply(
                put("/a/1", "12345"),
                put("/a/1", "12"),
                put("/a/b/2", ""),
                put("/b/1", "1"),
                delete("/b/1"),
                put("c", "1"));
        StoreUsage usage = store.usage(query("", 1, 10, Order.BYTES), 3, () -> true);
        assertThat(usage.groups())
                .containsExactly(
                        new Group(Bytes.of("/a/"), 2, 12, 1, 9, 1),
                        new Group(Bytes.of("/b/"), 0, 0, 1, 5, 2),
                        new Group(Bytes.of("c"), 1, 2, 0, 0, 1));
        assertThat(usage.total()).isEqualTo(new Group(Bytes.EMPTY, 3, 14, 2, 14, 4));
        assertThat(names(query("/a", 1, 10, Order.BYTES))).containsExactly("/a/1", "/a/b/");
        assertThat(names(query("", 2, 2, Order.BYTES))).containsExactly("/a/1", "/a/b/");
        assertThat(names(query("", 1, 2, Order.KEYS))).containsExactly("/a/", "c");
        assertThat(names(query("/c", 1, 2, Order.KEYS))).isEmpty();
        assertThat(store.keyCount()).isEqualTo(3);
        assertThat(store.appliedCounts().puts()).isEqualTo(5);
        assertThat(store.appliedCounts().deletes()).isEqualTo(1);
    }

    @Test
    void aCompactionReleasesHistoryEvenWhileAReaderHoldsIt() {
        apply(put("a", "1"), put("a", "22"), put("b", "1"), delete("b"), put("a", "333"));
        DeferredResponses.Hold hold = store.responses().hold();
        apply(new CompactRequest(5, false));
        assertThat(store.usage(query("", 1, 10, Order.BYTES), 0, () -> true).groups())
                .containsExactly(new Group(Bytes.of("a"), 1, 4, 1, 3, 1));
        hold.close();
    }

    @Test
    void theResultIsBoundedInSizeAndTime() {
        apply(IntStream.range(0, 5_000)
                .mapToObj(i -> put("k" + (10_000 + i) + "x".repeat(300), i == 2_500 ? "large" : ""))
                .toArray(KvRequest[]::new));
        StoreUsage whole = store.usage(query("k", 1, 3, Order.BYTES), 0, () -> true);
        assertThat(whole.groups()).hasSize(3);
        assertThat(whole.groups().get(0).name().toString()).startsWith("k12500").hasSize(257);
        assertThat(whole.groupCount()).isEqualTo(5_000);
        assertThat(whole.stoppedAt()).isEqualTo(Bytes.EMPTY);
        StoreUsage part = store.usage(query("k", 1, 3, Order.BYTES), 0, () -> false);
        assertThat(part.total().keys()).isBetween(1L, 4_999L);
        assertThat(part.stoppedAt().toString())
                .startsWith("k" + (10_000 + part.total().keys()));
    }

    @Test
    void aPrefixOfTheHighestByteHasNoEnd() {
        Bytes highest = Bytes.wrap(new byte[] {-1});
        apply(put("a", ""), new PutRequest(Bytes.wrap(new byte[] {-1, -1}), Bytes.EMPTY, 0, false, false, false));
        assertThat(store.usage(new UsageQuery(highest, (byte) '/', 1, 1, Order.KEYS), 0, () -> true)
                        .total()
                        .keys())
                .isEqualTo(1);
    }

    @Test
    void onlyLeasesThatEndWithoutARequestCountAsExpired() {
        apply(new LeaseGrantRequest(1, 10), new LeaseGrantRequest(2, 10));
        apply(
                new LeaseRevokeRequest(1, 99),
                new LeaseRevokeRequest(1, 1),
                new LeaseRevokeRequest(2, LeaseRevokeRequest.ANY));
        assertThat(store.appliedCounts().grantedLeases()).isEqualTo(2);
        assertThat(store.appliedCounts().revokedLeases()).isEqualTo(2);
        assertThat(store.appliedCounts().expiredLeases()).isEqualTo(1);
    }

    private List<String> names(UsageQuery query) {
        return store.usage(query, 0, () -> true).groups().stream()
                .map(group -> group.name().toString())
                .toList();
    }

    private static UsageQuery query(String prefix, int depth, int limit, Order order) {
        return new UsageQuery(Bytes.of(prefix), (byte) '/', depth, limit, order);
    }

    private void apply(KvRequest... requests) {
        for (KvRequest request : requests) {
            store.apply(++index, 1, KvCommands.encode(request));
        }
        store.batchApplied(index, 1);
    }
}
