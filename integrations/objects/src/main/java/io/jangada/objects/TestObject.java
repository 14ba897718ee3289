package io.jangada.objects;

import static java.util.Objects.requireNonNull;

import io.jangada.objects.outcome.ManualLeader;
import io.jangada.objects.outcome.OutcomeMachine;
import io.jangada.objects.outcome.TableSet;
import io.jangada.session.SessionCommand;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A replicated object for unit tests, with a clock that the test moves. It copies, checks and limits the state as a
 * leader does, but needs no members, directory, ports or threads. Thread-safe.
 *
 * <ul>
 *   <li>A call returns when its work and all due scheduled commands are done. It throws the exception with which the
 *       future of {@link Replicated} would fail.
 *   <li>If a scheduled command or a job fails, the call during which it runs throws an {@link AssertionError}.
 *   <li>The time and the random numbers of a {@link CommandContext} are the same in each run of a test.
 *   <li>It calls no listeners, has no time limits, and ignores the settings of the node.
 * </ul>
 *
 * @param <S> the state
 */
public final class TestObject<S> {
    private static final Instant DEFAULT_START = Instant.parse("2030-01-01T00:00:00Z");
    private static final Instant LATEST = Instant.ofEpochMilli(SessionCommand.MAX_NOW_MILLIS);

    private final ObjectModel<S> model;
    private final Duration keyLifetime;
    private final ManualLeader leader;
    private final List<byte[]> events = new ArrayList<>();

    private TestObject(ObjectMember.Setup<S> setup, Duration keyLifetime, Instant start) {
        this.model = setup.model();
        this.keyLifetime = keyLifetime;
        List<TableSet.Change> initial = new ArrayList<>(model.initialChanges(TableSet.EMPTY));
        model.release
                .migrated(new OutcomeMachine().version())
                .table(TableSet.SCHEMA)
                .rows()
                .forEach((key, row) -> initial.add(new TableSet.Change(TableSet.SCHEMA, key, row)));
        Random random = new Random(0);
        this.leader = new ManualLeader(
                (request, call, now) -> CommandRun.run(setup.model(), request, call, now, () -> random, () -> 0),
                setup.bounds(),
                initial,
                events::add,
                start.toEpochMilli());
    }

    /**
     * Returns an object with the initial state, whose clock shows 2030-01-01T00:00:00Z.
     *
     * @throws IllegalArgumentException if a class cannot be stored
     */
    public static <S> TestObject<S> of(Replicated.Builder<S> builder) {
        return of(builder, DEFAULT_START);
    }

    /** Returns an object whose clock shows this time, which must be in the years 1970 to 9999. */
    public static <S> TestObject<S> of(Replicated.Builder<S> builder, Instant start) {
        if (start.isBefore(Instant.EPOCH) || start.isAfter(LATEST)) {
            throw new IllegalArgumentException("The start is " + start + "; it must be in the years 1970 to 9999");
        }
        return new TestObject<>(builder.setup(), builder.keyLifetime, start);
    }

    /** Applies a copy of a command, and returns a copy of its result. */
    public <R extends @Nullable Object> R execute(Command<? super S, R> command) {
        return call(command, json -> json);
    }

    /** Applies a command with an idempotency key, as {@link Replicated#execute(String, Command)} does. */
    public <R extends @Nullable Object> R execute(String key, Command<? super S, R> command) {
        return call(command, KeyedRequest.of(key, keyLifetime)::addTo);
    }

    private synchronized <R extends @Nullable Object> R call(
            Command<? super S, R> command, UnaryOperator<byte[]> frame) {
        ObjectMember.requireOutside(model);
        CompletableFuture<R> result = ObjectModel.call(
                model.commands,
                requireNonNull(command, "command"),
                json -> CompletableFuture.completedFuture(leader.submit(frame.apply(json))),
                Runnable::run);
        try {
            return result.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    /** Runs a query on a copy of the state, and returns its result. */
    public synchronized <R extends @Nullable Object> R read(Query<? super S, R> query) {
        ObjectMember.requireOutside(model);
        requireNonNull(query, "query");
        return leader.query(call -> model.read(query, call));
    }

    /** Returns the time of the clock. */
    public synchronized Instant now() {
        return Instant.ofEpochMilli(leader.nowMillis());
    }

    /**
     * Moves the clock, and runs each scheduled command at its own time.
     *
     * @param duration whole milliseconds, not negative
     * @throws AssertionError if a scheduled command fails. The clock stops at that time, and the retry stays scheduled
     */
    public synchronized void advance(Duration duration) {
        ObjectMember.requireOutside(model);
        if (duration.isNegative()
                || duration.compareTo(Duration.between(now(), LATEST)) > 0
                || !duration.equals(Duration.ofMillis(duration.toMillis()))) {
            throw new IllegalArgumentException("Cannot advance the clock by " + duration
                    + ". Use whole milliseconds that are not negative, and stay before the year 10000");
        }
        leader.advanceTo(leader.nowMillis() + duration.toMillis());
    }

    /** Returns the scheduled commands and jobs, in the order in which they are due. */
    public synchronized List<ScheduledCommand> scheduled() {
        ObjectMember.requireOutside(model);
        return leader.query(call -> ScheduleCalls.list(call, Integer.MAX_VALUE));
    }

    /** Returns copies of the events that were emitted since the previous call, in their order. */
    public synchronized List<Object> takeEvents() {
        List<Object> taken = events.stream().map(model::eventOf).toList();
        events.clear();
        return taken;
    }
}
