package io.jangada.objects.transactional;

import static io.jangada.objects.transactional.ObjectGroup.failureOf;
import static io.jangada.rig.Outcomes.until;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.error.CommandRejectedException;
import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.CommandFailedException;
import io.jangada.objects.KeyReusedException;
import io.jangada.objects.Replicated;
import io.jangada.objects.ReplicatedClient;
import io.jangada.objects.ResultLostException;
import io.jangada.objects.StoredName;
import io.jangada.ports.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(120)
final class IdempotencyKeysTest {
    static final class Shop {
        int sold;
    }

    record Sell(int items) implements Command<Shop, Integer> {
        @Override
        public Integer applyTo(Shop shop, CommandContext context) {
            shop.sold += items;
            if (shop.sold < 0) {
                throw new IllegalStateException("too many returns");
            }
            return shop.sold;
        }
    }

    @StoredName("Sell")
    record LaterSell(int items, int discount, @Nullable String note, List<String> coupons)
            implements Command<Shop, Integer> {
        @Override
        public Integer applyTo(Shop shop, CommandContext context) {
            return new Sell(items).applyTo(shop, context);
        }
    }

    static final class Label implements Command<Shop, Integer> {
        Set<String> tags = Set.of();
        Map<String, Integer> sizes = Map.of();
        List<String> lines = List.of();
        String[] words = {};

        @Nullable
        Integer limit;

        @Override
        public Integer applyTo(Shop shop, CommandContext context) {
            return ++shop.sold;
        }
    }

    @RegisterExtension
    final ObjectGroup one = new ObjectGroup(1);

    @RegisterExtension
    final ObjectGroup three = new ObjectGroup(3);

    private static Replicated.Builder<Shop> builder() {
        return Replicated.transactional(Shop::new).commands(Sell.class, Label.class);
    }

    @Test
    void allMembersAndClientsGetTheFirstResultAlsoAfterAFailover() throws IOException {
        List<String> servers = FreePorts.addresses(3);
        for (int number = 0; number < 3; number++) {
            three.start(number, builder().serve(servers.get(number)));
        }
        List<CompletableFuture<Integer>> calls = IntStream.range(0, 9)
                .mapToObj(i -> three.<Shop>member(i % 3).execute("order", new Sell(2)))
                .toList();
        assertThat(calls).map(CompletableFuture::join).containsOnly(2);

        three.stop(three.leader());

        ReplicatedClient<Shop> client = three.own(ReplicatedClient.<Shop>start(servers));
        assertThat(client.execute("other", new Sell(2)).join()).isEqualTo(4);
        assertThat(client.execute("order", new Sell(2)).join()).isEqualTo(2);
        assertThat(failureOf(client.execute("order", new Sell(3))))
                .isInstanceOf(KeyReusedException.class)
                .hasMessageContainingAll("\"order\"", "Use a new key");
        assertThat(client.execute(new Sell(0)).join()).isEqualTo(4);
        three.assertEqualReplicas();
    }

    @Test
    void aFailedCommandLeavesItsKeyUnusedAndBadArgumentsAreRefused() throws IOException {
        Replicated<Shop> shop = one.start(0, builder());
        String key = "a \"return\"\n\ud800";

        assertThat(failureOf(shop.execute(key, new Sell(-1)))).isInstanceOf(CommandFailedException.class);
        shop.execute(new Sell(5)).join();

        assertThat(shop.execute(key, new Sell(-1)).join()).isEqualTo(4);
        assertThat(shop.execute(key, new Sell(-1)).join()).isEqualTo(4);
        for (String bad : List.of("", "k".repeat(257))) {
            assertThat(failureOf(shop.execute(bad, new Sell(1))))
                    .isInstanceOf(CommandRejectedException.class)
                    .hasMessageContaining("Use 1 to 256");
        }
        assertThatThrownBy(() -> builder().keyLifetime(Duration.ZERO)).hasMessageContaining("keyLifetime is PT0S");
    }

    private static Label label() {
        Label label = new Label();
        label.tags = new LinkedHashSet<>(List.of("b", "a"));
        label.sizes = new TreeMap<>(Map.of("s", 1, "m", 2)).descendingMap();
        label.lines = List.of("x", "y");
        label.words = new String[] {"SET", "a", "b"};
        return label;
    }

    @Test
    void commandsAreComparedByTheirValues() throws IOException {
        Replicated<Shop> shop = one.start(0, builder());
        shop.execute("label", label()).join();
        Label equal = label();
        equal.tags = new LinkedHashSet<>(List.of("a", "b"));
        equal.sizes = new TreeMap<>(Map.of("s", 1, "m", 2));
        equal.lines = new ArrayList<>(equal.lines);
        List<Label> others = List.of(label(), label(), label(), label());
        others.get(0).sizes = Map.of("s", 2, "m", 1);
        others.get(1).lines = List.of("y", "x");
        others.get(2).words = new String[] {"SET", "b", "a"};
        others.get(3).limit = 0;

        assertThat(shop.execute("label", equal).join()).isEqualTo(1);
        assertThat(others)
                .map(other -> failureOf(shop.execute("label", other)))
                .hasOnlyElementsOfType(KeyReusedException.class);
    }

    @Test
    void aKeyOutlastsAnAddedFieldAndAMigration() throws IOException {
        one.start(0, builder()).execute("order", new Sell(2)).join();
        LaterSell same = new LaterSell(2, 0, null, List.of());
        LaterSell other = new LaterSell(2, 1, null, List.of());

        Replicated<Shop> added =
                one.start(0, Replicated.transactional(Shop::new).commands(LaterSell.class));
        assertThat(added.execute("order", same).join()).isEqualTo(2);
        assertThat(failureOf(added.execute("order", other))).isInstanceOf(KeyReusedException.class);

        Replicated<Shop> migrated = one.start(
                0,
                Replicated.transactional(Shop::new)
                        .commands(LaterSell.class)
                        .migration("dozens", steps -> steps.convert("Shop.sold", Integer.class, sold -> 12 * sold)));
        assertThat(failureOf(migrated.execute("order", same))).isInstanceOf(ResultLostException.class);
        assertThat(failureOf(migrated.execute("order", other))).isInstanceOf(OutcomeUnknownException.class);
        assertThat(migrated.execute("next", same).join()).isEqualTo(26);
        assertThat(migrated.execute("next", same).join()).isEqualTo(26);
    }

    @Test
    void expiredKeysLeaveAnIdleGroup() throws IOException {
        Replicated<Shop> shop = one.start(0, builder().keyLifetime(Duration.ofMillis(1)));
        String prefix = "expiring".repeat(30);
        IntStream.range(0, 300)
                .mapToObj(i -> shop.execute(prefix + i, new Sell(1)))
                .toList()
                .forEach(CompletableFuture::join);
        until(() -> shop.execute(prefix + 0, new Sell(1)).join() > 300);

        until(() -> !snapshotOf(shop).contains(prefix));
        assertThat(shop.scheduled(10).join()).isEmpty();
    }

    private static String snapshotOf(Replicated<?> member) {
        try (InputStream in = member.node().openBackup().join()) {
            return new String(in.readAllBytes(), ISO_8859_1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void keysCountTowardsTheLimitOfTheState() throws IOException {
        Replicated<Shop> shop = one.start(0, builder().maxStateBytes(40_000));
        List<CompletableFuture<Integer>> calls = IntStream.range(0, 200)
                .mapToObj(i -> shop.execute("order " + i, new Sell(1)))
                .toList();

        assertThat(failureOf(calls.getLast())).hasMessageContaining("maxStateBytes");
        assertThat(shop.execute("order 0", new Sell(1)).join()).isEqualTo(1);
        assertThat((long) shop.read(state -> state.sold).join())
                .isEqualTo(calls.stream()
                        .filter(call -> call.exceptionally(why -> 0).join() > 0)
                        .count());
    }
}
