package io.jangada.objects.transactional;

import static io.jangada.objects.transactional.ObjectGroup.failureOf;
import static io.jangada.rig.Outcomes.until;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.error.CommandRejectedException;
import io.jangada.core.config.Limits;
import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.OutboxListener;
import io.jangada.objects.Replicated;
import io.jangada.objects.ReplicatedClient;
import io.jangada.objects.Table;
import io.jangada.objects.outcome.OutcomeMachine;
import io.jangada.ports.FreePorts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Two releases of a shop use the same folder in turn. */
@Timeout(180)
final class RollbackTest {
    static final class One {
        enum Status {
            OPEN
        }

        record Line(String item, int amount) {}

        record Stock(int amount) {}

        static final class Order {
            One.Status status = One.Status.OPEN;
            int cents;
            final List<One.Line> lines = new ArrayList<>();
        }

        static final class Shop {
            final Map<Integer, One.Order> orders = new Table<>();
            final Map<String, One.Stock> stock = new Table<>();
            int sold;
        }

        record Buy(int order) implements Command<One.Shop, Integer> {
            @Override
            public Integer applyTo(One.Shop shop, CommandContext context) {
                One.Order found = shop.orders.computeIfAbsent(order, any -> new One.Order());
                found.lines.add(0, new One.Line("tea", 1));
                found.cents += 5;
                shop.stock.merge("tea", new One.Stock(-1), (old, one) -> old);
                return ++shop.sold;
            }
        }

        /** Puts a new order in the place of the first one. */
        record Renew(boolean removes, boolean archives) implements Command<One.Shop, Boolean> {
            @Override
            public Boolean applyTo(One.Shop shop, CommandContext context) {
                One.Order old = requireNonNull(removes ? shop.orders.remove(1) : shop.orders.get(1));
                shop.orders.put(1, new One.Order());
                return archives && shop.orders.put(100, old) == null;
            }
        }

        record DoubleLines(int order) implements Command<One.Shop, Boolean> {
            @Override
            public Boolean applyTo(One.Shop shop, CommandContext context) {
                requireNonNull(shop.orders.get(order))
                        .lines
                        .replaceAll(line -> new One.Line(line.item, 2 * line.amount));
                return true;
            }
        }
    }

    static final class Two {
        enum Status {
            PAID,
            OPEN
        }

        record Line(String item, long amount, @Nullable String note) {}

        record Stock(double amount, @Nullable String shelf) {}

        record Paid(long order) {}

        static final class Order {
            Two.Status status = Two.Status.OPEN;
            long cents;

            @Nullable
            String channel = "web";

            final List<Two.Line> lines = new ArrayList<>();
        }

        static final class Shop {
            final Map<Long, Two.Order> orders = new Table<>();
            final Map<String, Two.Stock> stock = new Table<>();
            final Map<String, String> settings = new Table<>();
            long sold;
            String owner = "unowned";

            Shop() {
                settings.put("currency", "EUR");
            }
        }

        record Buy(long order, @Nullable String note) implements Command<Two.Shop, Long> {
            @Override
            public Long applyTo(Two.Shop shop, CommandContext context) {
                Two.Order found = shop.orders.computeIfAbsent(order, any -> new Two.Order());
                found.lines.add(new Two.Line("cake", 1, note));
                found.channel = "phone";
                shop.stock.merge("tea", new Two.Stock(0, "top"), (old, one) -> new Two.Stock(old.amount, "top"));
                shop.settings.put("theme", "dark");
                shop.owner = "ana";
                return ++shop.sold;
            }
        }

        record Anonymize() implements Command<Two.Shop, Boolean> {
            @Override
            public Boolean applyTo(Two.Shop shop, CommandContext context) {
                shop.orders.computeIfAbsent(1L, any -> new Two.Order()).channel = null;
                return true;
            }
        }

        record Pay(long order) implements Command<Two.Shop, Boolean> {
            @Override
            public Boolean applyTo(Two.Shop shop, CommandContext context) {
                shop.orders.computeIfAbsent(order, any -> new Two.Order()).status = Two.Status.PAID;
                shop.orders.computeIfAbsent(order + 1, any -> new Two.Order()).cents = 1L << 40;
                context.emit(new Paid(order));
                context.schedule("remind", context.now().plusSeconds(1), new Remind());
                return true;
            }
        }

        record Remind() implements Command<Two.Shop, Boolean> {
            @Override
            public Boolean applyTo(Two.Shop shop, CommandContext context) {
                shop.settings.merge("reminders", "x", String::concat);
                return true;
            }
        }
    }

    record Fill(int first, int count) implements Command<One.Shop, Integer> {
        @Override
        public Integer applyTo(One.Shop shop, CommandContext context) {
            for (int number = first; number < first + count; number++) {
                shop.orders.put(number, new One.Order());
            }
            return shop.orders.size();
        }
    }

    record Announce(String text) implements Command<Object, Boolean> {
        @Override
        public Boolean applyTo(Object shop, CommandContext context) {
            context.emit(this);
            return true;
        }
    }

    record Sum() implements Command<Two.Shop, Long> {
        @Override
        public Long applyTo(Two.Shop shop, CommandContext context) {
            requireNonNull(shop.orders.get(3_999L)).cents++;
            return shop.orders.values().stream().mapToLong(order -> order.cents).sum();
        }
    }

    static final class Three {
        static final class Shop {
            final Map<String, One.Order> orders = new Table<>();
        }
    }

    static final class Four {
        sealed interface Payment {}

        record Open(int cents) implements Four.Payment {}

        record Settled(int cents) implements Four.Payment {}

        static final class Till {
            final Map<Integer, Four.Payment> payments = new Table<>();
        }

        record Settle() implements Command<Four.Till, Boolean> {
            @Override
            public Boolean applyTo(Four.Till till, CommandContext context) {
                till.payments.replaceAll((key, old) -> old instanceof Four.Open open ? new Settled(open.cents) : old);
                return true;
            }
        }
    }

    static final class Five {
        sealed interface Payment {}

        record Open(int cents, String voucher) implements Five.Payment {}

        record Settled(int cents, String voucher) implements Five.Payment {}

        static final class Till {
            final Map<Integer, Five.Payment> payments = new Table<>();
        }

        record Begin() implements Command<Five.Till, Boolean> {
            @Override
            public Boolean applyTo(Five.Till till, CommandContext context) {
                return till.payments.put(1, new Five.Open(5, "spring")) == null;
            }
        }
    }

    @RegisterExtension
    final ObjectGroup group = new ObjectGroup(1);

    private final List<Two.Paid> paid = new CopyOnWriteArrayList<>();

    private static Replicated.Builder<One.Shop> one() {
        return Replicated.transactional(One.Shop::new).commands(One.Buy.class, One.DoubleLines.class);
    }

    private Replicated.Builder<Two.Shop> two() {
        return Replicated.transactional(Two.Shop::new)
                .added("Line.note", null)
                .added("Stock.shelf", null)
                .commands(Two.Buy.class, Two.Pay.class, Two.Remind.class)
                .onEvent(Two.Paid.class, (id, event) -> paid.add(event));
    }

    /** A release that has never run on the data would remove the fields that it lacks. */
    @BeforeEach
    void startWithTheOlderRelease() throws IOException {
        group.start(0, one()).read(shop -> 0).join();
    }

    @Test
    void olderReleaseKeepsUnknownFieldsAndTables() throws IOException {
        group.start(0, one()).execute(new One.Buy(1)).join();
        Replicated<Two.Shop> newer = group.start(0, two());
        assertThat(newer.read(shop ->
                                Arrays.asList(requireNonNull(shop.orders.get(1L)).channel, shop.owner, shop.settings))
                        .join())
                .containsExactly("web", "unowned", Map.of("currency", "EUR"));
        assertThat(newer.execute(new Two.Buy(1, "gift")).join()).isEqualTo(2);

        Replicated<One.Shop> older = group.start(0, one());
        assertThat(older.execute(new One.Buy(1)).join()).isEqualTo(3);
        assertThat(failureOf(older.execute(new One.DoubleLines(1))))
                .isInstanceOf(CommandRejectedException.class)
                .hasMessageContaining("Line.note");

        Two.Shop shop = group.start(0, two()).read(state -> state).join();
        Two.Order order = requireNonNull(shop.orders.get(1L));
        assertThat(order.lines)
                .containsExactly(
                        new Two.Line("tea", 1, null), new Two.Line("tea", 1, null), new Two.Line("cake", 1, "gift"));
        assertThat(Arrays.asList(order.channel, order.cents, shop.owner, shop.sold))
                .containsExactly("phone", 10L, "ana", 3L);
        assertThat(shop.stock).isEqualTo(Map.of("tea", new Two.Stock(-1, "top")));
        assertThat(shop.settings).isEqualTo(Map.of("currency", "EUR", "theme", "dark"));
    }

    @Test
    void olderReleaseKeepsEventsAndTimersAndRejectsCallsOnUnknownValues() throws IOException {
        Replicated<Two.Shop> newer = group.start(0, two().deliverEventsWhile(() -> false));
        newer.execute(new Two.Pay(1)).join();
        long dueMillis = System.currentTimeMillis() + 1_100;

        Replicated<One.Shop> older = group.start(0, one());
        assertThat(failureOf(older.execute(new One.Buy(1)))).hasMessageContaining("does not know Status.PAID");
        assertThat(failureOf(older.execute(new One.Buy(2)))).hasMessageContaining("orders[].cents");
        assertThat(failureOf(older.read(shop -> requireNonNull(shop.orders.get(1)))))
                .isInstanceOf(CommandRejectedException.class);
        until(() -> System.currentTimeMillis() > dueMillis);
        assertThat(older.execute(new One.Buy(3)).join()).isEqualTo(1);
        assertThat(older.pendingEvents(9).join())
                .extracting(Replicated.PendingEvent::type)
                .containsExactly("Paid");

        Replicated<Two.Shop> again = group.start(0, two());
        until(() -> !paid.isEmpty()
                && again.read(shop -> shop.settings.containsKey("reminders")).join());
        assertThat(paid).containsOnly(new Two.Paid(1));
        assertThat(again.read(shop -> requireNonNull(shop.settings.get("reminders")))
                        .join())
                .isEqualTo("x");
        assertThat(again.read(shop -> requireNonNull(shop.orders.get(2L)).cents).join())
                .isEqualTo(1L << 40);
    }

    @Test
    void anEventOfAnUnknownClassKeepsItsIdAndItsOrderUntilItIsDropped() throws IOException {
        List<Long> ids = new CopyOnWriteArrayList<>();
        OutboxListener<Object> listener = (id, event) -> ids.add(id);
        Supplier<Replicated.Builder<One.Shop>> announcing =
                () -> one().commands(Announce.class).onEvent(Announce.class, listener);
        group.start(0, announcing.get()).read(shop -> 0).join();
        Replicated<Two.Shop> newer = group.start(
                0,
                two().commands(Announce.class).onEvent(Announce.class, listener).deliverEventsWhile(() -> false));
        newer.execute(new Two.Pay(1)).join();
        newer.execute(new Announce("first")).join();
        newer.execute(new Two.Pay(5)).join();
        newer.execute(new Announce("second")).join();
        List<Long> emitted = newer.pendingEvents(9).join().stream()
                .map(Replicated.PendingEvent::id)
                .toList();

        Replicated<One.Shop> older = group.start(0, announcing.get());
        assertThat(older.dropEvent(emitted.getFirst()).join()).isTrue();
        until(() -> older.pendingEvents(9).join().size() < 3);

        Replicated<Two.Shop> again = group.start(
                0,
                Replicated.transactional(Two.Shop::new)
                        .commands(Two.Remind.class)
                        .onEvent(Announce.class, listener)
                        .onEvent(Two.Paid.class, listener));
        until(() -> again.pendingEvents(9).join().isEmpty());
        assertThat(ids).isEqualTo(emitted.subList(1, 4));
    }

    @Test
    void anEventThatAnEarlierJangadaHasSetAsideArrives() throws IOException {
        group.start(0, two().deliverEventsWhile(() -> false))
                .execute(new Two.Pay(1))
                .join();
        Replicated<One.Shop> older = group.start(0, one());
        long id = older.pendingEvents(1).join().getFirst().id();
        older.node().propose(OutcomeMachine.numbered((byte) 'A', 0, id)).join();

        group.start(0, two());

        until(() -> paid.contains(new Two.Paid(1)));
    }

    @Test
    void olderLeaderRejectsOnlyWhatItDoesNotKnowInACommand() throws IOException {
        List<String> address = FreePorts.addresses(1);
        group.start(0, one().serve(address.get(0)));
        try (ReplicatedClient<Two.Shop> client = ReplicatedClient.start(address)) {
            assertThat(failureOf(client.execute(new Two.Buy(1, "gift")))).hasMessageContaining("Buy.note");
            assertThat(failureOf(client.execute(new Two.Pay(1)))).hasMessageContaining("does not know the Command Pay");
            assertThat(client.execute(new Two.Buy(1, null)).join()).isEqualTo(1);
        }
    }

    @Test
    void addedFieldDoesNotTurnAScanIntoALargeChange() throws IOException {
        group.start(0, one().commands(Fill.class)).execute(new Fill(0, 4_000)).join();
        Replicated<Two.Shop> newer = group.start(
                0, two().commands(Sum.class).node(node -> node.limits(Limits.DEFAULT.withMaxCommandBytes(256 << 10))));

        assertThat(newer.execute(new Sum()).join()).isEqualTo(1);
        assertThat(newer.execute(new Sum()).join()).isEqualTo(2);
    }

    @Test
    void anotherSubtypeDoesNotReplaceAnObjectWithUnknownValues() throws IOException {
        try (ObjectGroup till = new ObjectGroup(1)) {
            till.start(0, Replicated.transactional(Four.Till::new).commands(Four.Settle.class))
                    .execute(new Four.Settle())
                    .join();
            till.start(
                            0,
                            Replicated.transactional(Five.Till::new)
                                    .commands(Five.Begin.class)
                                    .added("Open.voucher", "")
                                    .added("Settled.voucher", ""))
                    .execute(new Five.Begin())
                    .join();

            Replicated<Four.Till> older =
                    till.start(0, Replicated.transactional(Four.Till::new).commands(Four.Settle.class));
            assertThat(failureOf(older.execute(new Four.Settle()))).hasMessageContaining("Open.voucher");
        }
    }

    @Test
    void newRowInheritsNothingFromARowThatIsRemovedOrKept() throws IOException {
        group.start(0, two()).execute(new Two.Buy(1, null)).join();
        Replicated<One.Shop> older = group.start(0, one().commands(One.Renew.class));

        assertThat(failureOf(older.execute(new One.Renew(true, false)))).hasMessageContaining("Order.channel");
        older.execute(new One.Renew(false, true)).join();

        Two.Shop shop = group.start(0, two()).read(state -> state).join();
        assertThat(shop.orders.values()).extracting(order -> order.channel).containsExactly("web", "phone");
    }

    @Test
    void emptyValueIsNotLostIfAnInitializerWouldReplaceIt() throws IOException {
        group.start(0, two().commands(Two.Anonymize.class))
                .execute(new Two.Anonymize())
                .join();
        Replicated<One.Shop> older = group.start(0, one().commands(One.Renew.class));

        assertThat(failureOf(older.execute(new One.Renew(true, false)))).hasMessageContaining("Order.channel");
    }

    @Test
    void otherTypeOfKeysIsRefused() {
        assertThatThrownBy(() -> group.start(0, Replicated.transactional(Three.Shop::new)))
                .hasMessageContaining("m.convertKeys(\"Shop.orders\", Integer.class");
    }
}
