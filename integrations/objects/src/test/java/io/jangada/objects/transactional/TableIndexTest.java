package io.jangada.objects.transactional;

import static io.jangada.objects.transactional.ObjectGroup.failureOf;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.error.CommandRejectedException;
import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.CommandFailedException;
import io.jangada.objects.ObjectSchema;
import io.jangada.objects.Replicated;
import io.jangada.objects.StoredName;
import io.jangada.objects.Table;
import io.jangada.objects.TableIndex;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares indexes with scans of their tables, and tests their rules in real groups. */
final class TableIndexTest {
    private static final List<String> CITIES = List.of("", "\0", "a", "a\0", "a\1", "ab", "\uffff");
    private static final AtomicLong CALLS = new AtomicLong();

    static final class User {
        @Nullable
        String email;

        @Nullable
        String city;

        User(@Nullable String email, @Nullable String city) {
            this.email = email;
            this.city = city;
        }
    }

    record Place(String city, int number) {}

    /** The release without indexes. */
    @StoredName("Shop")
    static class Plain {
        final Table<Long, User> users = new Table<>();
        final Table<String, Place> places = new Table<>();
    }

    static final class Shop extends Plain {
        final TableIndex<String, Long, User> byEmail = users.unique(user -> user.email);
        final TableIndex<String, Long, User> byCity = users.index(user -> checked(user.city));
        final TableIndex<Place, String, Place> byPlace = places.index(place -> {
            CALLS.incrementAndGet();
            return place;
        });

        private static @Nullable String checked(@Nullable String city) {
            if ("Atlantis".equals(city)) {
                throw new IllegalArgumentException("no such city");
            }
            return city;
        }
    }

    record Put(long id, @Nullable String email, @Nullable String city) implements Command<Plain, Boolean> {
        @Override
        public Boolean applyTo(Plain shop, CommandContext context) {
            return shop.users.put(id, new User(email, city)) == null;
        }
    }

    record Swap(String one, String other) implements Command<Shop, Boolean> {
        @Override
        public Boolean applyTo(Shop shop, CommandContext context) {
            User first = requireNonNull(shop.byEmail.get(one)).getValue();
            requireNonNull(shop.byEmail.get(other)).getValue().email = one;
            first.email = other;
            return true;
        }
    }

    record Steps(long seed, boolean fails) implements Command<Shop, Boolean> {
        @Override
        public Boolean applyTo(Shop shop, CommandContext context) {
            steps(shop, seed);
            if (fails) {
                throw new UnsupportedOperationException();
            }
            return true;
        }
    }

    record Fill(int rows) implements Command<Shop, Integer> {
        @Override
        public Integer applyTo(Shop shop, CommandContext context) {
            int found = 0;
            for (int i = 0; i < rows; i++) {
                shop.places.put("p" + i, new Place("a", i));
                found += shop.byPlace.count(new Place("a", i));
            }
            return found;
        }
    }

    private static Replicated.Builder<Shop> indexed() {
        return Replicated.transactional(Shop::new).commands(Put.class, Swap.class, Steps.class, Fill.class);
    }

    private static Replicated.Builder<Plain> plain() {
        return Replicated.transactional(Plain::new).commands(Put.class);
    }

    private static <K> List<K> keys(Stream<? extends Map.Entry<K, ?>> rows) {
        return rows.<K>map(Map.Entry::getKey).toList();
    }

    /** Changes rows at random. Lookups are rare, so that they also meet rows that the call has not decoded. */
    private static boolean steps(Shop shop, long seed) {
        Random random = new Random(seed);
        List<User> held = new ArrayList<>();
        for (int step = 0; step < 12; step++) {
            long id = random.nextLong(-15, 15);
            String city = CITIES.get(random.nextInt(CITIES.size()));
            switch (random.nextInt(9)) {
                case 0, 1 -> shop.users.put(id, new User("e" + id, random.nextInt(5) == 0 ? null : city));
                case 2 -> shop.users.keySet().remove(id);
                case 3 -> Stream.ofNullable(shop.users.get(id)).forEach(held::add);
                case 4 -> held.forEach(user -> user.city = random.nextBoolean() ? city : null);
                case 5 -> shop.byCity.find(city).limit(1).forEach(row -> held.add(row.getValue()));
                case 6 -> shop.places.put(city, new Place(CITIES.get(random.nextInt(3)), (int) id));
                case 7 -> shop.places.remove(city);
                default -> compareWithScan(shop, city, CITIES.get(random.nextInt(CITIES.size())), id);
            }
        }
        return compareWithScan(shop, "a", "ab", 0);
    }

    private static boolean compareWithScan(Shop shop, String from, String to, long id) {
        int count = shop.byCity.count(from);
        List<Long> range = keys(shop.byCity.range(from, to));
        List<Long> all = keys(shop.byCity.range(null, null));
        List<String> places = keys(shop.byPlace.range(null, null));
        List<Map.Entry<Long, String>> scan = new ArrayList<>();
        for (Map<Long, User> page : Table.pages(shop.users)) {
            page.forEach((key, user) -> Stream.ofNullable(user.city).forEach(city -> scan.add(Map.entry(key, city))));
        }
        scan.sort(Map.Entry.comparingByValue());
        assertThat(all).isEqualTo(keys(scan.stream()));
        assertThat(range)
                .isEqualTo(keys(scan.stream()
                        .filter(row -> row.getValue().compareTo(from) >= 0
                                && row.getValue().compareTo(to) < 0)));
        assertThat(keys(shop.byCity.descendingRange(from, to))).isEqualTo(range.reversed());
        assertThat(keys(shop.byCity.find(from)))
                .isEqualTo(keys(scan.stream().filter(row -> row.getValue().equals(from))))
                .hasSize(count);
        assertThat(keys(shop.byCity.after(from, id)))
                .isEqualTo(keys(scan.stream()
                        .filter(row -> row.getValue().equals(from)
                                ? row.getKey() > id
                                : row.getValue().compareTo(from) > 0)));
        assertThat(shop.byEmail.get("e" + id) != null).isEqualTo(shop.users.containsKey(id));
        assertThat(places)
                .isEqualTo(keys(shop.places.entrySet().stream()
                        .sorted(Map.Entry.comparingByValue(
                                Comparator.comparing(Place::city).thenComparingInt(Place::number)))));
        return true;
    }

    @Test
    void agreesWithAScanWithoutAGroup() {
        Shop shop = new Shop();
        for (long seed = 0; seed < 200; seed++) {
            assertThat(steps(shop, seed)).isTrue();
        }
    }

    @Test
    void agreesWithAScanInCommandsAndQueriesOnAllMembers() throws IOException {
        try (ObjectGroup group = new ObjectGroup(3)) {
            group.startAll(TableIndexTest::indexed);
            for (int round = 0; round < 2; round++) {
                int leader = group.leader();
                Replicated<Shop> shop = group.member(leader);
                List<CompletableFuture<Boolean>> calls = new ArrayList<>();
                List<CompletableFuture<Boolean>> failing = new ArrayList<>();
                for (int i = 0; i < 150; i++) {
                    long seed = 1_000L * round + i;
                    (i % 4 == 0 ? failing : calls).add(shop.execute(new Steps(seed, i % 4 == 0)));
                    calls.add(group.<Shop>member(i % 3).read(state -> steps(state, -seed)));
                    if (i % 10 == 9) {
                        calls.forEach(call -> assertThat(call.join()).isTrue());
                    }
                }
                failing.forEach(call -> assertThat(failureOf(call))
                        .isInstanceOfSatisfying(
                                CommandFailedException.class,
                                e -> assertThat(e.is(UnsupportedOperationException.class))
                                        .isTrue()));
                group.member(leader).node().takeSnapshot().join();
                group.start(leader, indexed());
            }
        }
    }

    @Test
    void rejectsDuplicatesAndRowsWithoutAValue() throws IOException {
        try (ObjectGroup group = new ObjectGroup(1)) {
            Replicated<Shop> shop = group.start(0, indexed());
            Stream.of(new Put(1, "ana", "a"), new Put(2, "bo", "a"), new Put(3, null, null), new Put(4, null, null))
                    .forEach(put -> shop.execute(put).join());
            assertThat(failureOf(shop.execute(new Put(5, "ana", "b"))))
                    .isInstanceOf(CommandRejectedException.class)
                    .hasMessageContainingAll("Shop.byEmail", "rows 1 and 5", "value ana");
            assertThat(failureOf(shop.execute(new Put(5, "cy", "Atlantis"))))
                    .isInstanceOf(CommandRejectedException.class)
                    .hasMessageContainingAll("Shop.byCity", "row 5", "no such city");
            shop.execute(new Swap("ana", "bo")).join();
            assertThat(shop.read(state -> keys(state.byEmail.range(null, null))).join())
                    .containsExactly(2L, 1L);
            assertThat(shop.read(state -> state.users.size()).join()).isEqualTo(4);
            callsTheFunctionAFewTimesForEachImmutableRow(shop);
        }
    }

    private static void callsTheFunctionAFewTimesForEachImmutableRow(Replicated<Shop> shop) {
        long before = CALLS.get();
        assertThat(shop.execute(new Fill(2_000)).join()).isEqualTo(2_000);
        for (int i = 0; i < 20; i++) {
            shop.execute(new Fill(1)).join();
            assertThat(shop.read(state -> state.byPlace.count(new Place("a", 7)))
                            .join())
                    .isOne();
        }
        assertThat(CALLS.get() - before).isLessThan(8 * 2_000);
    }

    @Test
    void followsTheReleasesOfAGroup(@TempDir Path folder) throws IOException {
        try (ObjectGroup group = new ObjectGroup(1)) {
            aNewIndexRefusesExistingDuplicates(group, folder);
            commandsRepairTheRowsOfARollback(group);
            isBuiltAfterAMigration(group);
        }
    }

    private static void aNewIndexRefusesExistingDuplicates(ObjectGroup group, Path folder) throws IOException {
        Replicated<Plain> earlier = group.start(0, plain());
        earlier.execute(new Put(1, "ana", "a")).join();
        earlier.execute(new Put(2, "ana", "a")).join();
        earlier.node().backup(folder.resolve("backup"));
        assertThatThrownBy(() -> ObjectSchema.of(indexed()).assertOpens(folder.resolve("backup")))
                .isInstanceOf(AssertionError.class)
                .hasMessageContainingAll("Shop.byEmail", "rows 1 and 2");
        assertThatThrownBy(() -> group.start(0, indexed())).hasMessageContainingAll("Shop.byEmail", "rows 1 and 2");

        group.start(0, plain()).execute(new Put(2, "bo", "a")).join();
        assertThat(group.start(0, indexed())
                        .read(state -> keys(state.byCity.find("a")))
                        .join())
                .containsExactly(1L, 2L);
    }

    private static void commandsRepairTheRowsOfARollback(ObjectGroup group) throws IOException {
        group.<Shop>member(0).execute(new Put(1, "ana", "a")).join();
        Replicated<Plain> earlier = group.start(0, plain());
        earlier.execute(new Put(2, "ana", "Atlantis")).join();
        earlier.execute(new Put(3, "ana", "Atlantis")).join();

        Replicated<Shop> shop = group.start(0, indexed());
        assertThat(shop.read(state -> keys(state.byEmail.find("ana"))).join()).containsExactly(1L, 2L, 3L);
        assertThat(failureOf(shop.read(state -> state.byEmail.get("ana") != null)))
                .hasMessageContaining("rows 1 and 2");
        assertThat(failureOf(shop.read(state -> state.byCity.count("a")))).hasMessageContaining("row 2");
        assertThat(failureOf(shop.execute(new Put(4, "ana", "a")))).hasMessageContaining("unique");
        Stream.of(new Put(2, "ana", "a"), new Put(2, "bo", "a"), new Put(3, "cy", "a"))
                .forEach(put -> shop.execute(put).join());
        assertThat(shop.read(state -> state.byCity.count("a") + " " + keys(state.byEmail.find("ana")))
                        .join())
                .isEqualTo("3 [1]");
    }

    private static void isBuiltAfterAMigration(ObjectGroup group) throws IOException {
        Replicated.Builder<Shop> merging =
                indexed().migration("merge", steps -> steps.convert("User.email", String.class, email -> "same"));
        assertThatThrownBy(() -> group.start(0, merging)).hasMessageContaining("rows 1 and 2");

        Replicated<Shop> shop = group.start(
                0, indexed().migration("mark", steps -> steps.convert("User.email", String.class, old -> old + "@")));
        assertThat(shop.read(state -> keys(state.byEmail.find("bo@"))).join()).containsExactly(2L);
        assertThat(failureOf(shop.execute(new Put(4, "ana@", "a")))).hasMessageContaining("rows 1 and 4");
    }

    @Test
    void isNoPartOfASchemaFile(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("schema.json");
        ObjectSchema.of(indexed()).write(file);
        assertThat(Files.readString(file)).doesNotContain("byEmail");
        ObjectSchema.of(plain()).assertRollbackTo(file);
    }

    static final class Misplaced extends Plain {
        String suffix = "";
        final TableIndex<String, Long, User> capturing = users.index(user -> user.city + suffix);
        final TableIndex<Double, String, Place> fractional = places.index(place -> place.number / 2.0);
        final TableIndex<String, Long, String> foreign = new Table<Long, String>().index(Objects::toString);
        final Holder holder = new Holder(users.index(user -> user.city));
    }

    record Holder(TableIndex<String, Long, User> inner) {}

    static final class Unassigned extends Plain {
        Unassigned() {
            Object _ = users.unique(user -> user.email);
        }
    }

    private static <S> void assertRefused(Supplier<S> state, String... parts) {
        assertThatThrownBy(() -> ObjectSchema.of(Replicated.transactional(state)))
                .hasMessageContainingAll(parts);
    }

    @Test
    void refusesWrongDeclarations() {
        assertRefused(
                Misplaced::new,
                "Misplaced.capturing: its function uses the state",
                "Misplaced.fractional: the values of an index",
                "Misplaced.foreign: it has no index of a table",
                "Holder.inner: a TableIndex must be a field of the state itself");
        assertRefused(Unassigned::new, "Unassigned.users: it has an index that is in no field");
    }
}
