package io.jangada.objects.transactional;

import static io.jangada.objects.transactional.ObjectGroup.failureOf;
import static io.jangada.rig.Outcomes.until;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.CommandFailedException;
import io.jangada.objects.Replicated;
import io.jangada.objects.Table;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Currency;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Three services in ordinary Java, with hash tables, views and classes that are not final. */
@Timeout(180)
final class DraftServicesTest {
    @RegisterExtension
    final ObjectGroup group = new ObjectGroup(1);

    static class FirstDraft {
        record Mail(Pattern pattern) {}

        static class Task {
            Map<String, Object> payload = new HashMap<>();

            @Nullable
            Runnable action;

            @Nullable
            Table<String, String> inner;
        }

        interface Shape {}

        record Draw(Shape shape) implements Command<FirstDraft, Thread> {
            @Override
            public Thread applyTo(FirstDraft state, CommandContext context) {
                return Thread.currentThread();
            }
        }

        final Map<UUID, Task> tasks = new Table<>();
        final Map<Double, FirstDraft.Mail> rules = new Table<>();
        final Map<String, String> names = new ConcurrentHashMap<>();
        final Deque<String> audit = new ArrayDeque<>();
        final AtomicLong ids = new AtomicLong();
        transient List<Consumer<String>> listeners = new CopyOnWriteArrayList<>();
    }

    @Test
    void oneStartListsAllProblemsWithRemedies() {
        assertThatThrownBy(Replicated.transactional(FirstDraft::new).commands(FirstDraft.Draw.class, Take.class)::start)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll(
                        "Task.payload: java.lang.Object cannot be stored. Use a String",
                        "Task.action: java.lang.Runnable cannot be stored",
                        "Task.inner: a Table must be a field of the state",
                        "Mail.pattern: java.util.regex.Pattern cannot be stored. Store its text",
                        "FirstDraft.rules: java.lang.Double cannot be the key",
                        "FirstDraft.names: each command would copy this whole collection. Initialize the field with",
                        "FirstDraft.audit: each command would copy",
                        "FirstDraft.ids: java.util.concurrent.atomic.AtomicLong cannot be stored. Use a plain field",
                        "FirstDraft.listeners: a transient",
                        "Shape has unknown subtypes. Declare it sealed",
                        "the result of Draw: java.lang.Thread",
                        "Take: it is registered for another purpose or state");
    }

    enum Status {
        READY,
        RUNNING,
        DEAD
    }

    static class Job {
        UUID id = UUID.randomUUID();
        Map<String, String> payload = Map.of();
        int priority;
        int attempts;
        Status status = Status.READY;
        Instant notBefore = Instant.EPOCH;
        String worker = "";
        final Queue<String> errors = new PriorityQueue<>(Comparator.comparingInt(String::length));
        final Collection<String> shownErrors = Collections.unmodifiableCollection(errors);
    }

    record Rank(int negativePriority, Instant notBefore, UUID id) {}

    static class Jobs {
        final Map<UUID, Job> jobs = new Table<>();
        final NavigableMap<Rank, UUID> ready = new Table<>();
        final Map<String, Set<UUID>> byWorker = new Table<>();
        final EnumMap<Status, Integer> finished = new EnumMap<>(Status.class);

        void enqueue(Job job) {
            ready.put(new Rank(-job.priority, job.notBefore, job.id), job.id);
        }
    }

    record Submit(Map<String, String> payload, int priority) implements Command<Jobs, UUID> {
        @Override
        public UUID applyTo(Jobs queue, CommandContext context) {
            Job job = new Job();
            job.payload = payload;
            job.priority = priority;
            job.notBefore = context.now();
            queue.jobs.put(job.id, job);
            queue.enqueue(job);
            return job.id;
        }
    }

    record Take(String worker) implements Command<Jobs, Optional<Job>> {
        @Override
        public Optional<Job> applyTo(Jobs queue, CommandContext context) {
            return Optional.ofNullable(queue.ready.pollFirstEntry()).map(first -> {
                Job job = requireNonNull(queue.jobs.get(first.getValue()));
                job.status = Status.RUNNING;
                job.worker = worker;
                job.attempts++;
                queue.byWorker.computeIfAbsent(worker, any -> new HashSet<>()).add(job.id);
                return job;
            });
        }
    }

    record Fail(UUID id, String error) implements Command<Jobs, Void> {
        @Override
        public Void applyTo(Jobs queue, CommandContext context) {
            Job job = requireNonNull(queue.jobs.get(id));
            requireNonNull(queue.byWorker.get(job.worker)).remove(id);
            job.errors.add(error);
            job.status = job.attempts >= 3 ? Status.DEAD : Status.READY;
            if (job.status == Status.DEAD) {
                queue.finished.merge(Status.DEAD, 1, Integer::sum);
            } else {
                job.notBefore = context.now().plusSeconds(1L << job.attempts);
                queue.enqueue(job);
            }
            return null;
        }
    }

    @Test
    void jobQueue() throws IOException {
        Replicated<Jobs> jobs =
                group.start(0, Replicated.transactional(Jobs::new).commands(Submit.class, Take.class, Fail.class));
        jobs.execute(new Submit(Map.of(), 1)).join();
        UUID urgent = jobs.execute(new Submit(Map.of("to", "ana", "n", "3"), 5)).join();
        for (String error : List.of("aaa", "z", "bb")) {
            assertThat(jobs.execute(new Take("w1")).join().orElseThrow().id).isEqualTo(urgent);
            jobs.execute(new Fail(urgent, error)).join();
        }

        Jobs state = jobs.read(all -> all).join();
        assertThat(state.jobs.values().stream()
                        .collect(Collectors.groupingBy(job -> job.status, Collectors.counting())))
                .isEqualTo(Map.of(Status.READY, 1L, Status.DEAD, 1L));
        assertThat(state.finished).isEqualTo(Map.of(Status.DEAD, 1));
        Job dead = requireNonNull(state.jobs.get(urgent));
        assertThat(dead.payload).isEqualTo(Map.of("to", "ana", "n", "3"));
        assertThat(dead.errors.poll()).isEqualTo("z");
        assertThat(dead.shownErrors).containsExactlyInAnyOrder("aaa", "bb");
    }

    record Seat(String row, int number) {}

    record Money(BigDecimal amount, Currency currency) {}

    abstract static class Entity {
        protected long id;
    }

    static class Hold extends Entity {
        String show = "";
        Set<Seat> seats = Set.of();

        @Nullable
        Money price;
    }

    static class Show {
        final LocalDate day;
        final ZoneId zone;
        Map<Seat, Long> taken = new HashMap<>();

        Show(LocalDate day, ZoneId zone) {
            this.day = day;
            this.zone = zone;
        }
    }

    static class Seats {
        final Map<String, Show> shows = new Table<>();
        final Map<Long, Hold> holds = new Table<>();
        long ids;
    }

    static class SeatTakenException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    record AddShow(String title, LocalDate day, ZoneId zone) implements Command<Seats, Boolean> {
        @Override
        public Boolean applyTo(Seats state, CommandContext context) {
            return state.shows.putIfAbsent(title, new Show(day, zone)) == null;
        }
    }

    record Reserve(String show, Set<Seat> seats, Duration time) implements Command<Seats, Hold> {
        Reserve {
            seats = Set.copyOf(seats);
        }

        @Override
        public Hold applyTo(Seats state, CommandContext context) {
            Hold hold = new Hold();
            hold.id = ++state.ids;
            hold.show = show;
            hold.seats = seats;
            hold.price = new Money(
                    new BigDecimal("12.50").multiply(BigDecimal.valueOf(seats.size())), Currency.getInstance("EUR"));
            for (Seat seat : seats) {
                if (requireNonNull(state.shows.get(show)).taken.putIfAbsent(seat, hold.id) != null) {
                    throw new SeatTakenException();
                }
            }
            state.holds.put(hold.id, hold);
            context.schedule("hold " + hold.id, context.now().plus(time), new Expire(hold.id));
            return hold;
        }
    }

    record Expire(long hold) implements Command<Seats, Boolean> {
        @Override
        public Boolean applyTo(Seats state, CommandContext context) {
            Hold ended = requireNonNull(state.holds.remove(hold));
            return requireNonNull(state.shows.get(ended.show)).taken.keySet().removeAll(ended.seats);
        }
    }

    @Test
    void seatReservations() throws IOException {
        Replicated<Seats> seats = group.start(
                0, Replicated.transactional(Seats::new).commands(AddShow.class, Reserve.class, Expire.class));
        seats.execute(new AddShow("Hamlet", LocalDate.of(2027, 2, 1), ZoneId.of("Europe/Lisbon")))
                .join();
        Set<Seat> two = Set.of(new Seat("A", 2), new Seat("A", 3));
        assertThat(seats.execute(new Reserve("Hamlet", two, Duration.ofHours(1)))
                        .join()
                        .price)
                .isEqualTo(new Money(new BigDecimal("25.00"), Currency.getInstance("EUR")));

        Set<Seat> overlapping = new LinkedHashSet<>(List.of(new Seat("A", 1), new Seat("A", 2), new Seat("A", 4)));
        Throwable failure = failureOf(seats.execute(new Reserve("Hamlet", overlapping, Duration.ofHours(1))));
        assertThat(((CommandFailedException) failure).is(SeatTakenException.class))
                .isTrue();
        seats.execute(new Reserve("Hamlet", Set.of(new Seat("B", 1)), Duration.ofMillis(50)))
                .join();

        until(() -> seats.read(state -> state.holds.size()).join() == 1);
        Show show =
                seats.read(state -> requireNonNull(state.shows.get("Hamlet"))).join();
        assertThat(show.taken.keySet()).isEqualTo(two);
        assertThat(show.day + " " + show.zone).isEqualTo("2027-02-01 Europe/Lisbon");
    }

    sealed interface Rule {
        boolean matches(String user);
    }

    record Users(Set<String> names) implements Rule {
        @Override
        public boolean matches(String user) {
            return names.contains(user);
        }
    }

    record Mail(String pattern) implements Rule {
        @Override
        public boolean matches(String user) {
            return user.matches(pattern);
        }
    }

    record Flag(List<Rule> rules, Map<String, String> labels, Optional<String> owner, long version) {}

    record Changed(String key, long version) {}

    static class Flags {
        final Map<String, Flag> flags = new Table<>();
        final NavigableMap<Long, Flag> audit = new Table<>();
    }

    record Put(String key, List<Rule> rules, List<String> labels) implements Command<Flags, Flag> {
        @Override
        public Flag applyTo(Flags state, CommandContext context) {
            Map<String, String> parsed = labels.stream()
                    .map(label -> label.split("="))
                    .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1]));
            Flag old = state.flags.get(key);
            long version = old == null ? 1 : old.version + 1;
            Flag flag = new Flag(List.copyOf(rules), Collections.unmodifiableMap(parsed), Optional.empty(), version);
            state.flags.put(key, flag);
            state.audit.put(state.audit.isEmpty() ? 0 : state.audit.lastKey() + 1, flag);
            context.emit(new Changed(key, version));
            return flag;
        }
    }

    @Test
    void featureFlags() throws IOException {
        Map<String, Flag> cache = new ConcurrentHashMap<>();
        List<Changed> events = new CopyOnWriteArrayList<>();
        Replicated<Flags> flags = group.start(
                0,
                Replicated.transactional(Flags::new)
                        .commands(Put.class)
                        .onEvent(Changed.class, (id, event) -> events.add(event))
                        .onRowChange(state -> state.flags, (key, flag) -> cache.compute(key, (any, old) -> flag)));
        List<Rule> rules = new ArrayList<>(List.of(new Users(Set.of("ana", "bo")), new Mail(".*@x")));

        Flag flag = flags.execute(new Put("dark", rules, List.of("team=ui", "tier=1")))
                .join();

        assertThat(flag.labels).isEqualTo(Map.of("team", "ui", "tier", "1"));
        until(() -> flag.equals(cache.get("dark")) && events.contains(new Changed("dark", 1)));
        assertThat(requireNonNull(cache.get("dark")).rules)
                .allMatch(rule -> rule.matches("ana") || rule.matches("a@x"));
    }
}
