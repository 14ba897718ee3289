package io.jangada.objects;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.objects.json.RequestBindings;
import io.jangada.objects.outcome.ObjectVersion;
import io.jangada.objects.outcome.RequestCodec;
import io.jangada.objects.outcome.TableSet;
import io.jangada.objects.outcome.UserCall;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Passes data from one release to the next, without members. Each refusal is followed by its advice. */
final class SchemaRulesTest {
    static final class One {
        enum Size {
            S,
            M,
            XL
        }

        record Seat(String row, One.Size size) {}

        record Email(String text) {}

        record Item(double price, List<String> tags, One.Size size) {}

        static final class Shop {
            long nextId = 7;
            final Map<String, One.Item> items = new Table<>();
            final Map<One.Seat, Long> seats = new Table<>();
            final Map<One.Email, Long> credits = new Table<>();

            Shop() {
                items.put("tea", new One.Item(19.99, List.of("hot", "hot"), One.Size.XL));
                seats.put(new One.Seat("a", One.Size.S), 1L);
                seats.put(new One.Seat("a", One.Size.XL), 2L);
                credits.put(new One.Email("Ana"), 5L);
            }
        }
    }

    static final class Two {
        enum Size {
            S,
            M,
            L
        }

        record Seat(Two.Size size, String line) {}

        record Email(String text) {
            Email {
                text = text.toLowerCase(Locale.ROOT);
            }
        }

        record Item(BigDecimal price, Set<String> tags, Two.Size size, boolean active) {}

        record Credit(long cents) {}

        static final class Shop {
            long nextOrderId;
            final Map<String, Two.Item> stock = new Table<>();
            final Map<Two.Seat, Long> seats = new Table<>();
            final Map<Two.Email, Two.Credit> credits = new Table<>();
        }
    }

    record OldTags(List<String> list) {}

    private static final List<Consumer<Migration>> STEPS = List.of(
            m -> m.rename("Shop.nextId", "nextOrderId"),
            m -> m.rename("Shop.items", "stock"),
            m -> m.convert("Item.price", Double.class, BigDecimal::valueOf),
            m -> m.rename("Item.tags", "list")
                    .fill("Item.tags", OldTags.class, old -> Set.copyOf(old.list))
                    .drop("Item.list"),
            m -> m.rename("Seat.row", "line"),
            m -> m.convertKeys("Shop.credits", One.Email.class, old -> new Two.Email(old.text)),
            m -> m.convert("Shop.credits", Long.class, Two.Credit::new),
            m -> m.rename("Size.XL", "L"));

    private static Replicated.Builder<Two.Shop> two(int without) {
        Replicated.Builder<Two.Shop> builder =
                Replicated.transactional(Two.Shop::new).added("Item.active", true);
        for (int i = 0; i < STEPS.size(); i++) {
            if (i != without) {
                builder.migration("step " + i, STEPS.get(i));
            }
        }
        return builder;
    }

    /** Returns the initial state as release 0.7.0 stores it. */
    private static <S> TableSet withoutSchema(Supplier<S> state) {
        return Replicated.transactional(state).setup().model().dataOf(state.get());
    }

    private static <S> TableSet stored(Supplier<S> state) {
        return opened(Replicated.transactional(state), withoutSchema(state));
    }

    private static TableSet opened(Replicated.Builder<?> release, TableSet data) {
        return release.setup().model().release.migrated(ObjectVersion.initial(data, Map.of(), 1));
    }

    private static <S> S stateOf(Replicated.Builder<S> release, TableSet data) {
        return release.setup().model().copyOf(new UserCall(opened(release, data), 0));
    }

    private static TableSet first(boolean hasSchema) {
        return hasSchema ? stored(One.Shop::new) : withoutSchema(One.Shop::new);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void migrationsReachFieldsRowsAndKeys(boolean hasSchema) {
        Two.Shop shop = stateOf(two(-1), first(hasSchema));

        assertThat(shop.nextOrderId).isEqualTo(7);
        assertThat(shop.stock)
                .isEqualTo(Map.of("tea", new Two.Item(new BigDecimal("19.99"), Set.of("hot"), Two.Size.L, true)));
        assertThat(shop.seats).isEqualTo(Map.of(new Two.Seat(Two.Size.S, "a"), 1L, new Two.Seat(Two.Size.L, "a"), 2L));
        assertThat(shop.credits).isEqualTo(Map.of(new Two.Email("ana"), new Two.Credit(5)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void eachMissingStepIsNamed(boolean hasSchema) {
        List<String> advice = List.of(
                "m.rename(\"Shop.nextId\", \"nextOrderId\")",
                "m.rename(\"Shop.items\", \"stock\")",
                "m.convert(\"Item.price\", Double.class",
                "Item.tags",
                "m.rename(\"Seat.row\", \"line\")",
                "m.convertKeys(\"Shop.credits\"",
                "m.convert(\"Shop.credits\", Long.class",
                "Size.XL");
        TableSet data = first(hasSchema);
        for (int i = 0; i < STEPS.size(); i++) {
            Replicated.Builder<Two.Shop> incomplete = two(i);
            assertThatThrownBy(() -> opened(incomplete, data)).hasMessageContaining(advice.get(i));
        }
    }

    @Test
    void aMigrationRunsOnceAndCannotGainSteps() {
        Consumer<Migration> times100 = m -> m.convert("Shop.nextId", Long.class, id -> 100 * id);
        Replicated.Builder<One.Shop> next =
                Replicated.transactional(One.Shop::new).migration("cents", times100);
        TableSet data = opened(next, first(true));

        assertThat(stateOf(next, data).nextId).isEqualTo(700);
        assertThatThrownBy(() -> opened(Replicated.transactional(One.Shop::new), data))
                .hasMessageContaining("\"cents\", which this release lacks");
        assertThatThrownBy(() -> opened(
                        Replicated.transactional(One.Shop::new)
                                .migration("cents", times100.andThen(m -> m.drop("Shop.seats"))),
                        data))
                .hasMessageContaining("has already run");
    }

    @Test
    void aWrongStepIsRefused() {
        Map<String, Consumer<Migration>> wrong = Map.of(
                "does not exist", m -> m.convert("Item.prise", Double.class, price -> 2 * price),
                "as a String", m -> m.convert("Item.price", String.class, Double::valueOf),
                "/ by zero", m -> m.convert("Shop.nextId", Long.class, id -> id / (id - 7)),
                "nextId: a function", m -> m.convert("Shop.nextId", Long.class, String::valueOf),
                "another row has it", m -> m.rename("Size.XL", "S"),
                "cannot hold null", m -> m.convert("Shop.seats", Long.class, old -> null),
                "has this field", m -> m.fill("Shop.nextId", () -> 1L),
                "is no table", m -> m.convertKeys("Shop.nextId", Long.class, id -> id));
        TableSet data = first(true);

        wrong.forEach((problem, steps) -> assertThatThrownBy(
                        () -> opened(Replicated.transactional(One.Shop::new).migration("wrong", steps), data))
                .hasMessageContainingAll("which is unchanged", problem));
        assertThatThrownBy(() -> opened(Replicated.transactional(One.Shop::new).added("Item.prise", 1), data))
                .hasMessageContaining("names no stored field");
    }

    /** Nothing shows whether the input of the function is a value of that enum. */
    @Test
    void withoutASchemaAnEnumValueIsRenamedAfterAllFunctions() {
        Replicated.Builder<Two.Shop> later =
                two(-1).migration("ids", m -> m.convert("Shop.nextOrderId", Long.class, id -> id + 1));

        assertThatThrownBy(() -> opened(later, first(false))).hasMessageContaining("Size.XL after");
        assertThat(stateOf(later, first(true)).nextOrderId).isEqualTo(8);
    }

    /** The function could return the unit of either release. */
    @Test
    void aConversionInsideTheResultOfAPendingStepIsRefused() {
        Replicated.Builder<Two.Shop> later =
                two(-1).migration("millis", m -> m.convert("Credit.cents", Long.class, cents -> 10 * cents));

        assertThatThrownBy(() -> opened(later, first(true))).hasMessageContaining("First run a release");
        assertThat(stateOf(later, opened(two(-1), first(true))).credits.values())
                .containsExactly(new Two.Credit(50));
    }

    static final class Plain {
        static final class Site {
            String name = "";
        }
    }

    static final class Five {
        static final class Site {
            String name = "";
            int limit = 5;
        }
    }

    static final class Nine {
        static final class Site {
            String name = "";
            int limit = 9;
        }
    }

    static final class Varying {
        static final class Site {
            String name = "";
            long since = System.currentTimeMillis();
            final Map<UUID, String> tokens = new Table<>();

            Site() {
                tokens.put(UUID.randomUUID(), "admin");
            }
        }
    }

    @Test
    void aDefaultIsStoredAndOnlyAnEarlierReleaseMayLackItsField() {
        TableSet added = opened(Replicated.transactional(Five.Site::new), stored(Plain.Site::new));

        assertThat(stateOf(Replicated.transactional(Nine.Site::new), added).limit)
                .isEqualTo(5);
        assertThat(stateOf(Replicated.transactional(Plain.Site::new), added).name)
                .isEmpty();
        assertThatThrownBy(() -> opened(Replicated.transactional(Plain.Site::new), stored(Five.Site::new)))
                .hasMessageContaining("m.drop(\"Site.limit\")");
        assertThatThrownBy(() -> opened(Replicated.transactional(Varying.Site::new), stored(Plain.Site::new)))
                .hasMessageContainingAll("old objects lack Site.since", "other rows into Site.tokens");
    }

    static final class Bounded<K, V> extends LinkedHashMap<K, V> {
        private static final long serialVersionUID = 1L;
        int limit = 4;
    }

    private static Map<String, Long> byIdentity() {
        return new IdentityHashMap<>();
    }

    static final class Room {
        final Map<String, Long> logins = new Bounded<>();
        final Map<String, Long> visits = byIdentity();
        final Map<Long, String> messages = new Table<>();
    }

    static final class Hall {
        final Queue<String> names = new ArrayBlockingQueue<>(2);
    }

    record Login(String text) {
        @Override
        public boolean equals(Object other) {
            return other instanceof Login login && text.equalsIgnoreCase(login.text);
        }

        @Override
        public int hashCode() {
            return text.length();
        }
    }

    static final class Chat {
        final Map<String, Room> rooms = new Table<>();
        final Map<Login, String> owners = new Table<>();
    }

    static final class Club {
        final Map<String, Hall> halls = new Table<>();
    }

    @Test
    void collectionsAndKeysThatWouldNotReadBackAreRefused() {
        assertThatThrownBy(() -> Replicated.transactional(Chat::new).setup())
                .hasMessageContainingAll("Room.logins", "Room.visits", "Room.messages", "declares equals");
        assertThatThrownBy(() -> Replicated.transactional(Club::new).setup()).hasMessageContaining("Hall.names");
    }

    @Test
    void aSchemaFileShowsWhetherAnUpgradeAndARollbackWork(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("1.json");
        ObjectSchema.of(Replicated.transactional(One.Shop::new)).write(file);
        Files.writeString(file, "\uFEFF" + Files.readString(file).replace("\n", "\r\n"));

        ObjectSchema.of(Replicated.transactional(One.Shop::new)).assertRollbackTo(file);
        ObjectSchema.of(two(-1)).assertUpgradeFrom(file);
        assertThatThrownBy(() -> ObjectSchema.of(two(0)).assertUpgradeFrom(file))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("Shop.nextId");
        assertThatThrownBy(() -> ObjectSchema.of(two(-1)).assertRollbackTo(file))
                .hasMessageContaining("step 0");
        Files.writeString(file, "<<<<<<< HEAD");
        assertThatThrownBy(() -> ObjectSchema.of(two(-1)).assertUpgradeFrom(file))
                .hasMessageContaining("ObjectSchema.write");
    }

    static final class Uses {
        record Priced<T>(T item, long price) {}

        static final class Cart {
            record Line(long count) {}
        }

        static final class Order {
            record Line(long count, long tax) {}
        }

        static class Account {
            long balance = 1;
        }

        static final class Savings extends Account {}

        static final class Store {
            Priced<String> named = new Priced<>("tea", 1);
            Priced<Long> numbered = new Priced<>(7L, 2);
            Cart.Line wanted = new Cart.Line(1);
            Order.Line ordered = new Order.Line(2, 3);
            Account account = new Account();
            Savings savings = new Savings();
        }
    }

    private static Replicated.Builder<Uses.Store> times100(String... fields) {
        return Replicated.transactional(Uses.Store::new)
                .migration("cents", m -> List.of(fields).forEach(each -> m.convert(each, Long.class, x -> 100 * x)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aStepReachesAllValuesOfItsFieldOrIsRefused(boolean hasSchema) {
        TableSet data = hasSchema ? stored(Uses.Store::new) : withoutSchema(Uses.Store::new);
        Uses.Store store = stateOf(times100("Priced.price", "Line.tax", "Account.balance", "Savings.balance"), data);

        assertThat(List.of(store.named.price, store.numbered.price, store.ordered.tax, store.savings.balance))
                .containsExactly(100L, 200L, 300L, 100L);
        assertThatThrownBy(() -> opened(times100("Line.count"), data)).hasMessageContaining("several classes");
        assertThatThrownBy(() -> opened(times100("Account.balance"), data)).hasMessageContaining("Savings.balance");
    }

    @Test
    void discardFieldsDoesNotEraseAFieldThatTheClassHas() {
        Replicated.Builder<One.Shop> next =
                Replicated.transactional(One.Shop::new).discardFields("Shop.nextId");

        assertThatThrownBy(() -> opened(next, first(false))).hasMessageContaining("still has Shop.nextId");
    }

    static final class Texts {
        static final class Shop {
            String zip = "01234";
        }
    }

    @Test
    void aNumberIsNotReadFromAStringThatAlreadyHasTheNewType() {
        Replicated.Builder<Texts.Shop> next = Replicated.transactional(Texts.Shop::new)
                .migration("text", m -> m.convert("Shop.zip", Long.class, String::valueOf));

        assertThat(stateOf(next, withoutSchema(Texts.Shop::new)).zip).isEqualTo("01234");
    }

    record Dollars(long price) {}

    record InDollars() implements Command<One.Shop, Dollars> {
        @Override
        public Dollars applyTo(One.Shop shop, CommandContext context) {
            return new Dollars(1);
        }
    }

    @Test
    void aCallerDoesNotReadARenamedFieldOfAResultAsZero() {
        RequestBindings codec = Replicated.transactional(One.Shop::new)
                .commands(InDollars.class)
                .setup()
                .model()
                .commands;
        Function<String, Object> read = json -> requireNonNull(
                ObjectModel.resultOf(codec, new InDollars(), RequestCodec.Reply.RESULT.withJson(json.getBytes(UTF_8))));

        assertThat(read.apply("{\"cents\":100,\"price\":1}")).isEqualTo(new Dollars(1));
        assertThat(read.apply("{}")).isEqualTo(new Dollars(0));
        assertThatThrownBy(() -> read.apply("{\"cents\":100}"))
                .isInstanceOf(ResultLostException.class)
                .hasMessageContaining("Dollars.price");
    }

    static final class Renamed {
        static final class Site {
            String name = "";
            long maximum = 1;
        }
    }

    static final class Indexed {
        static final class Site {
            String name = "";
            final Map<String, Long> index = new Table<>();
        }
    }

    @Test
    void eachRefusalNamesAStepThatHelps() {
        assertThatThrownBy(() -> opened(Replicated.transactional(Renamed.Site::new), stored(Five.Site::new)))
                .hasMessageContaining("m.rename(\"Site.limit\"");
        assertThatThrownBy(() -> opened(
                        Replicated.transactional(Indexed.Site::new)
                                .migration("index", m -> m.fill("Site.index", Map::of)),
                        stored(Plain.Site::new)))
                .hasMessageContaining("put its rows with a command");
        assertThatThrownBy(() -> opened(two(7).migration("drop", m -> m.drop("Size.XL")), first(true)))
                .hasMessageContaining("the data has Size.XL")
                .hasMessageNotContaining("upgrade all members");
        Map<String, Consumer<Migration>> wrong = Map.of(
                "has returned a String, where a Size is needed", m -> m.convert("Item.size", String.class, old -> old),
                "Correct that class", m -> m.convert("Shop.items", OldTags.class, old -> old));
        wrong.forEach((problem, steps) -> assertThatThrownBy(
                        () -> opened(Replicated.transactional(One.Shop::new).migration("wrong", steps), first(true)))
                .hasMessageContaining(problem)
                .hasMessageNotContaining(".migration("));
    }
}
