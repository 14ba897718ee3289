package io.jangada.objects.transactional;

import static io.jangada.rig.Outcomes.until;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.core.model.SnapshotMeta;
import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.OutboxListener;
import io.jangada.objects.Replicated;
import io.jangada.objects.StoredName;
import io.jangada.objects.Table;
import io.jangada.storage.PortableSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Moves a backup of {@code Replicated.builder}. Release 0.6.0 has written it after the three orders, of which only the
 * first was delivered. Its class {@code EarlierShop} has maps, a list and a set in place of the tables.
 */
@Timeout(180)
final class BackupConversionTest {
    private static final List<Order> ORDERS = List.of(
            new Order("bo", "tea", Speed.SLOW, new Cash(), Optional.empty()),
            new Order("ana", "milk", Speed.FAST, new Card("42"), Optional.of("ring twice")),
            new Order("bo", "p\u00e3o", Speed.SLOW, new Cash(), Optional.empty()));

    private final NavigableMap<Long, Order> delivered = new ConcurrentSkipListMap<>();
    private final Path folder;
    private final Path backup;
    private final Path converted;

    BackupConversionTest(@TempDir Path folder) {
        this.folder = folder;
        this.backup = folder.resolve("old.backup");
        this.converted = folder.resolve("new.backup");
    }

    enum Speed {
        SLOW,
        FAST
    }

    sealed interface Payment {}

    record Cash() implements Payment {}

    record Card(String number) implements Payment {}

    record Order(String user, String item, Speed speed, Payment payment, Optional<String> note) {}

    record Day(LocalDate date, Speed speed) {}

    static final class Account {
        BigDecimal spent = BigDecimal.ZERO;
        List<String> bought = new ArrayList<>();
        byte[] picture = {1, 2};
    }

    /** Has tables in place of the collections, a renamed field, a wider number, and an added field and table. */
    static final class Shop {
        @StoredName("accounts")
        final Map<String, Account> customers = new Table<>();

        final Map<Day, Double> sales = new Table<>();
        final NavigableMap<Long, Order> orders = new Table<>();
        final Map<String, Boolean> items = new Table<>();
        final Map<Speed, Long> bySpeed = new EnumMap<>(Speed.class);
        final Map<String, Integer> prices = new Table<>();
        long count;
        String currency = "EUR";

        Shop() {
            items.put("initial", true);
            prices.put("tea", 150);
        }
    }

    record Place(Order order) implements Command<Shop, Long> {
        @Override
        public Long applyTo(Shop shop, CommandContext context) {
            shop.orders.put(shop.orders.isEmpty() ? 0 : shop.orders.lastKey() + 1, order);
            context.emit(order);
            return ++shop.count;
        }
    }

    private Replicated.Builder<Shop> shop() {
        return Replicated.transactional(Shop::new).commands(Place.class).onEvent(Order.class, delivered::put);
    }

    private Replicated<Shop> startConverted(ObjectGroup group) throws IOException {
        return group.startAll(() -> shop().node(node -> node.initialState(converted)));
    }

    private void copyBackupOfRelease() throws IOException {
        try (InputStream in = requireNonNull(getClass().getResourceAsStream("/shop-0.6.0.backup"))) {
            Files.copy(in, backup, StandardCopyOption.REPLACE_EXISTING);
        }
    }

    private static void assertHasAllData(Replicated<Shop> member) {
        Shop shop = member.read(state -> state).join();
        LocalDate date = LocalDate.of(2020, 2, 29);
        assertThat(shop.customers).containsOnlyKeys("ana", "bo");
        assertThat(requireNonNull(shop.customers.get("bo")).spent).hasToString("3.00");
        assertThat(requireNonNull(shop.customers.get("bo")).bought).containsExactly("tea", "p\u00e3o");
        assertThat(requireNonNull(shop.customers.get("ana")).picture).containsExactly(1, 2);
        assertThat(shop.sales).isEqualTo(Map.of(new Day(date, Speed.SLOW), 0.2, new Day(date, Speed.FAST), 0.1));
        assertThat(shop.orders).isEqualTo(Map.of(0L, ORDERS.get(0), 1L, ORDERS.get(1), 2L, ORDERS.get(2)));
        assertThat(shop.items).isEqualTo(Map.of("tea", true, "milk", true, "p\u00e3o", true));
        assertThat(shop.bySpeed).isEqualTo(Map.of(Speed.SLOW, 2L, Speed.FAST, 1L));
        assertThat(shop.prices).isEqualTo(Map.of("tea", 150));
        assertThat(shop.count + shop.currency).isEqualTo("3EUR");
    }

    @Test
    void aGroupStartsFromTheOldBackupAndRejectsARollbackToIt() throws IOException {
        copyBackupOfRelease();
        try (ObjectGroup group = ObjectGroup.listed(3)) {
            assertHasAllData(group.startAll(() -> shop().node(node -> node.initialState(backup))));
            assertThat(group.<Shop>member(2).execute(new Place(ORDERS.get(0))).join())
                    .isEqualTo(4);
            until(() -> delivered.size() == 3);
            assertThat(delivered.firstKey()).isEqualTo(1_799_027_723_149_000L);
            assertThatThrownBy(() -> group.rollBack(Files.readAllBytes(backup)))
                    .hasMessageContaining("start a new group with initialState");
            group.assertEqualReplicas();
            group.stopAll();
            assertThat(group.startAll(() -> shop().node(node -> node.initialState(backup)))
                            .read(shop -> shop.count)
                            .join())
                    .isEqualTo(4);
        }
    }

    @Test
    void aBackupOfRelease060ContinuesWithItsIdsAndIndexes() throws IOException {
        copyBackupOfRelease();
        shop().convertBackup(backup, converted);
        try (ObjectGroup group = ObjectGroup.listed(1);
                InputStream in = Files.newInputStream(backup)) {
            SnapshotMeta old = PortableSnapshot.open(in).meta();
            Replicated<Shop> shop = startConverted(group);
            assertHasAllData(shop);
            assertThat(shop.node().status().appliedIndex()).isGreaterThan(old.index());
            assertThat(shop.node().status().raft().term()).isGreaterThan(old.term());
            shop.execute(new Place(ORDERS.get(0))).join();
            until(() -> delivered.size() == 3);
            assertThat(delivered.firstKey()).isEqualTo(1_799_027_723_149_000L);
            assertThat(delivered.values()).containsExactly(ORDERS.get(1), ORDERS.get(2), ORDERS.get(0));
        }
    }

    private void assertRefused(Replicated.Builder<?> builder, String... message) {
        assertThatThrownBy(() -> builder.convertBackup(backup, converted))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll(message);
        assertThat(folder).isDirectoryNotContaining("glob:**/new.backup*");
    }

    private static Replicated.Builder<?> withOnly(Supplier<?> state) {
        OutboxListener<Order> ignored = (id, event) -> {};
        return Replicated.transactional(state).onEvent(Order.class, ignored);
    }

    record Count(long count) {}

    record WrongTable(Map<String, Order> orders) {}

    @Test
    void noDataIsLostSilently() throws IOException {
        copyBackupOfRelease();
        assertRefused(withOnly(() -> new Count(0)), "EarlierShop.accounts", "@StoredName", "discardFields");
        assertRefused(withOnly(() -> new WrongTable(new Table<>())), "WrongTable.orders", "Map<Long, E>");
        assertRefused(Replicated.transactional(Shop::new), "does not know the event Order");
        withOnly(() -> new Count(0))
                .discardFields("Count.accounts", "Count.sales", "Count.orders", "Count.items", "Count.bySpeed")
                .convertBackup(backup, converted);
        assertThat(converted).isNotEmptyFile();
    }

    @Test
    void wrongFilesAreRefusedAndNoFileIsReplaced() throws IOException {
        assertRefused(shop(), "NoSuchFileException", backup.toString());
        copyBackupOfRelease();
        byte[] original = Files.readAllBytes(backup);
        assertThatThrownBy(() -> shop().convertBackup(backup, backup)).hasMessageContaining("with other content");
        assertThat(backup).hasBinaryContent(original);

        Files.write(backup, Arrays.copyOf(original, original.length - 1));
        assertRefused(shop(), "damaged");
        original[original.length - 5]++;
        Files.write(backup, original);
        assertRefused(shop(), "checksum");

        copyBackupOfRelease();
        shop().convertBackup(backup, converted);
        Files.move(converted, backup, StandardCopyOption.REPLACE_EXISTING);
        assertRefused(shop(), "not written with Replicated.builder");
    }
}
