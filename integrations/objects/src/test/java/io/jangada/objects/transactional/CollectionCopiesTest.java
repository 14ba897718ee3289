package io.jangada.objects.transactional;

import static io.jangada.objects.transactional.ObjectGroup.failureOf;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.error.CommandRejectedException;
import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.Replicated;
import io.jangada.objects.ReplicatedClient;
import io.jangada.objects.Table;
import io.jangada.ports.FreePorts;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The copy of a collection behaves like the original, or the command that stores it is rejected. */
@Timeout(180)
final class CollectionCopiesTest {
    /** An entity, whose {@code equals} ignores its data. */
    static final class Seat {
        String holder = "";

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Seat;
        }

        @Override
        public int hashCode() {
            return 0;
        }
    }

    static final class Show {
        final List<Seat> immutable = List.of(new Seat());
        final List<Seat> fixed = Arrays.asList(new Seat());
        final List<Seat> wrapped = Collections.unmodifiableList(new ArrayList<>(List.of(new Seat())));

        List<Seat> seats() {
            return List.of(immutable.get(0), fixed.get(0), wrapped.get(0));
        }
    }

    /** The names of the fields make the sorted collections come first in the JSON. */
    static final class Ranking {
        boolean reversed;
        final Map<String, Integer> scores = new HashMap<>();
        final Set<Integer> byFlag = new TreeSet<>((a, b) -> reversed ? b - a : a - b);
        final Set<String> byScore = new TreeSet<>(Comparator.comparing(name -> scores.getOrDefault(name, 0)));
    }

    static final class Slots {
        final Set<Integer> hours;

        Slots() {
            this(new HashSet<>());
        }

        Slots(Set<Integer> hours) {
            this.hours = hours;
        }
    }

    record Room(Queue<String> guests) {}

    record Lookup(Map<String, String> values) {}

    static final class Venue {
        final Map<String, Show> shows = new Table<>();
        final Map<String, Ranking> rankings = new Table<>();
        final Map<String, Slots> slots = new Table<>();
        final Map<String, Room> rooms = new Table<>();
        final Map<String, Lookup> lookups = new Table<>();
    }

    record Book(String name) implements Command<Venue, Boolean> {
        @Override
        public Boolean applyTo(Venue venue, CommandContext context) {
            venue.shows.computeIfAbsent("", any -> new Show()).seats().forEach(seat -> seat.holder += name);
            return true;
        }
    }

    record Rank() implements Command<Venue, Ranking> {
        @Override
        public Ranking applyTo(Venue venue, CommandContext context) {
            Ranking ranking = new Ranking();
            ranking.reversed = true;
            ranking.byFlag.addAll(List.of(10, 30, 20));
            ranking.scores.putAll(Map.of("ana", 2, "bo", 1));
            ranking.byScore.addAll(ranking.scores.keySet());
            venue.rankings.put("", ranking);
            return ranking;
        }
    }

    record Header() implements Command<Venue, Mail> {
        @Override
        public Mail applyTo(Venue venue, CommandContext context) {
            Mail mail = new Mail();
            mail.headers.put("Subject", "hello");
            return mail;
        }
    }

    static final class Mail {
        final Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    }

    record Store(String kind) implements Command<Venue, Boolean> {
        @Override
        public Boolean applyTo(Venue venue, CommandContext context) {
            Map<String, String> anyCase = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
            switch (kind) {
                case "sorted" -> venue.slots.put(kind, new Slots(new TreeSet<>()));
                case "bounded" -> venue.rooms.put(kind, new Room(new LinkedBlockingQueue<>(2)));
                case "stack" -> venue.rooms.put(kind, new Room(Collections.asLifoQueue(new ArrayDeque<>())));
                case "unmodifiable" -> venue.lookups.put(kind, new Lookup(Collections.unmodifiableMap(anyCase)));
                case "synchronized" ->
                    venue.lookups.put(kind, new Lookup(Collections.synchronizedMap(new LinkedHashMap<>(4, 1, true))));
                case "concurrent" -> venue.lookups.put(kind, new Lookup(new ConcurrentHashMap<>()));
                default -> venue.lookups.put(kind, new Lookup(Collections.unmodifiableMap(new TreeMap<>())));
            }
            return true;
        }
    }

    @RegisterExtension
    final ObjectGroup group = new ObjectGroup(1);

    private final List<String> served = FreePorts.addresses(1);
    private final Replicated<Venue> venue;

    CollectionCopiesTest() throws IOException {
        venue = group.start(
                0,
                Replicated.transactional(Venue::new)
                        .commands(Book.class, Rank.class, Header.class, Store.class)
                        .serve(served.get(0)));
    }

    @Test
    void initialItemsDoNotReplaceStoredOnesThatAreEqual() {
        venue.execute(new Book("a")).join();
        venue.execute(new Book("b")).join();

        assertThat(venue.read(state -> requireNonNull(state.shows.get("")).seats())
                        .join())
                .extracting(seat -> seat.holder)
                .containsExactly("ab", "ab", "ab");
    }

    @Test
    void comparatorSeesTheStoredFieldsOfItsRow() {
        venue.execute(new Rank()).join();

        Ranking ranking =
                venue.read(state -> requireNonNull(state.rankings.get(""))).join();
        assertThat(List.copyOf(ranking.byFlag)).containsExactly(30, 20, 10);
        assertThat(List.copyOf(ranking.byScore)).containsExactly("bo", "ana");
    }

    @Test
    void collectionWithAHiddenOrderOrCapacityIsRejected() {
        assertThat(List.of("sorted", "bounded", "stack", "unmodifiable", "synchronized"))
                .allSatisfy(kind -> assertThat(failureOf(venue.execute(new Store(kind))))
                        .isInstanceOf(CommandRejectedException.class));
        assertThat(List.of("concurrent", "natural order"))
                .allMatch(kind -> venue.execute(new Store(kind)).join());
    }

    @Test
    void remoteClientGetsTheSameResultAsAMember() throws IOException {
        try (ReplicatedClient<Venue> client = ReplicatedClient.start(served)) {
            assertThat(List.of(venue.execute(new Header()), client.execute(new Header())))
                    .extracting(result -> result.join().headers.get("subject"))
                    .containsExactly("hello", "hello");
        }
    }
}
