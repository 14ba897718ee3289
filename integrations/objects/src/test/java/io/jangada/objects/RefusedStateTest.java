package io.jangada.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Currency;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** States that would come back different are refused at the start, with their path. */
@Deprecated
final class RefusedStateTest {
    record Maps(Map<String, Set<String>> tags) {}

    static class Animal {}

    record Zoo(List<Animal> animals) {}

    record Untyped(Map<String, Object> values) {}

    static final class Cached {
        transient long sum;
    }

    static final class Numbered {
        static long next;
        long id;
    }

    static final class Linked {
        final Linked next = this;
    }

    static final class Account {
        final Set<String> owners = new HashSet<>();
    }

    record Accounts(List<Account> all) {}

    record Doubled(int cents) {
        Doubled {
            cents *= 2;
        }
    }

    record Keys(Set<List<String>> keys) {}

    record Started(UUID id) {}

    private static void refused(Supplier<?> state, String message) {
        assertThatThrownBy(() -> Replicated.builder(state).start())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message);
    }

    @Test
    void collectionsWithAnOrderThatIsNotStored() {
        refused(() -> new Maps(new HashMap<>()), "Maps.tags: this java.util.HashMap");
        refused(() -> new Maps(Map.of("tea", Set.of("a", "b"))), "Maps.tags[tea]: this");
        refused(() -> new Maps(new TreeMap<>(String.CASE_INSENSITIVE_ORDER)), "Maps.tags: this java.util.TreeMap");
        refused(() -> new Maps(new LinkedHashMap<>(1, 1, true)), "Maps.tags: this java.util.LinkedHashMap");
        refused(() -> new Maps(Collections.unmodifiableMap(new TreeMap<>())), "Maps.tags: this");
        refused(() -> new Accounts(List.of()), "Accounts.all[].owners: this java.util.HashSet");
        refused(
                () -> {
                    Keys state = new Keys(new LinkedHashSet<>(List.of(new ArrayList<>())));
                    state.keys.iterator().next().add("changed");
                    return state;
                },
                "Keys.keys[0]: a key");
    }

    @Test
    void fieldsThatWouldBeLost() {
        refused(() -> new Zoo(List.of()), "Zoo.animals: " + Animal.class.getName() + " can have subclasses");
        refused(() -> new Untyped(Map.of()), "Untyped.values: java.lang.Object");
        refused(Cached::new, "Cached.sum: a transient");
        refused(Numbered::new, "Numbered.next: a static");
        refused(() -> new Registered(Registry.INSTANCE), "Registered.registry.NAMES: a static");
        refused(Linked::new, "cycle");
        refused(() -> new Doubled(1), "Doubled.cents: the constructor changes");
    }

    @Test
    void suppliersThatMakeReplicasDiffer() {
        Maps shared = new Maps(new TreeMap<>());
        refused(() -> shared, "a new, equal object");
        refused(() -> new Started(UUID.randomUUID()), "a new, equal object");
    }

    record Calendar(Map<ZoneId, List<ZonedDateTime>> days, ZoneId home, ZoneOffset offset, Instant created) {}

    record Pay(Currency currency) implements Command<Calendar, ZoneId> {
        @Override
        public ZoneId applyTo(Calendar calendar, CommandContext context) {
            return calendar.home;
        }
    }

    record Greeted(Character.UnicodeScript script) {}

    @Test
    void typesThatDependOnTheDataOfTheJdkGiveAWarning() {
        ObjectModel<Calendar> model = Replicated.builder(
                        () -> new Calendar(Map.of(), ZoneOffset.UTC, ZoneOffset.UTC, Instant.EPOCH))
                .commands(Pay.class)
                .onEvent(Greeted.class, (id, event) -> {})
                .model();
        assertThat(model.jdkDataWarning().orElseThrow())
                .contains("Calendar.days[] (ZoneId", "Calendar.days[][] (ZonedDateTime", "Calendar.home (ZoneId")
                .contains("Pay.currency (Currency", "Greeted.script", "stop or diverge", "Replicated.transactional")
                .doesNotContain("Calendar.offset", "Calendar.created");
        assertThat(model.schema).contains("Calendar.offset: ZoneId");
        assertThat(Releases.first().model().jdkDataWarning()).isEmpty();
    }

    record Crew(List<String> names) {
        Crew {
            Objects.checkIndex(0, names.size());
        }
    }

    record Leave(boolean emits) implements Command<Crew, Boolean> {
        @Override
        public Boolean applyTo(Crew crew, CommandContext context) {
            if (emits) {
                context.emit(new Doubled(1));
            }
            return crew.names.remove("ana");
        }
    }

    @Test
    void statesAndEventsThatCanBeWrittenButNotRead() {
        var builder = Replicated.builder(() -> new Crew(new ArrayList<>(List.of("ana"))))
                .commands(Leave.class)
                .onEvent(Doubled.class, (id, event) -> {});
        ObjectMachine<Crew> machine = new ObjectMachine<>(builder.model());
        machine.apply(1, 1, machine.model.enableCommand());
        assertThat(machine.apply(2, 1, builder.encode(new Leave(true))))
                .asString()
                .contains("Doubled.cents");
        assertThat(machine.apply(3, 1, builder.encode(new Leave(false))))
                .asString()
                .contains("undone", "constructor");
        assertThat(machine.state.names).containsExactly("ana");
    }

    static final class Item {
        final Queue<Integer> offers = new PriorityQueue<>();

        Item(int offer) {
            offers.add(offer);
        }
    }

    record Stock(Item item, int limit) {}

    static final class Aliased {
        final List<String> names = new ArrayList<>();
        final List<List<String>> groups = List.of(names);
    }

    static final class Ticket {
        final UUID token = UUID.randomUUID();
    }

    record Tickets(List<Ticket> all) {}

    static final class Registry {
        static final Registry INSTANCE = new Registry();
        static final List<String> NAMES = new ArrayList<>();
    }

    record Registered(Registry registry) {}

    sealed interface Payment {}

    record Cash() implements Payment {}

    record Payments(List<Payment> all) {}

    private static void refusedAfter(String earlierSchema, Supplier<?> state, String message) {
        assertThatThrownBy(() -> Replicated.builder(state).model().parseSchema(earlierSchema))
                .hasMessageContaining(message);
    }

    @Test
    void changesThatOldObjectsCannotFollowAreRefusedWithoutSuchAnObject() {
        refusedAfter("class Item", () -> new Stock(new Item(1), 1), "Item.offers: old objects");
        refusedAfter("class Aliased\nAliased.names: List<String>", Aliased::new, "Aliased.groups: its initial value");
        refusedAfter("class Ticket", () -> new Tickets(List.of()), "Ticket.token: its initial value");
        refusedAfter("class Payment", () -> new Payments(List.of()), "[class Payment]");
    }

    @Test
    void aStateThatIsARecordGetsAddedFieldsFromItsSupplier() {
        ObjectModel<Stock> model =
                Replicated.builder(() -> new Stock(new Item(1), 100)).model();
        assertThat(model.read("{}".getBytes(StandardCharsets.UTF_8)).limit).isEqualTo(100);
    }
}
