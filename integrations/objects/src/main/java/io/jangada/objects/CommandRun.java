package io.jangada.objects;

import static java.util.Objects.requireNonNull;

import io.jangada.objects.json.Binding;
import io.jangada.objects.json.BindingScope;
import io.jangada.objects.json.Defaults;
import io.jangada.objects.json.UnstorableException;
import io.jangada.objects.outcome.CommandEffect;
import io.jangada.objects.outcome.RequestCodec;
import io.jangada.objects.outcome.RowMap;
import io.jangada.objects.outcome.TableSet;
import io.jangada.objects.outcome.TimerRows;
import io.jangada.objects.outcome.UserCall;
import io.jangada.objects.schema.SchemaOffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** One run of a command on a copy of the state, and the context of that command. */
final class CommandRun<S> implements CommandContext {
    private static final int MAX_TIMER_NAME_CHARS = 1_024;
    private static final Instant LATEST_TIMER = Instant.parse("9999-12-31T00:00:00Z");
    private static final ThreadLocal<@Nullable Object> RUNNING = new ThreadLocal<>();

    private final List<byte[]> emitted = new ArrayList<>();
    private final List<TableSet.Change> timerChanges = new ArrayList<>();
    private final Set<String> scheduled = new HashSet<>();
    final ObjectModel<S> model;
    final WorkingCopy<S> copy;
    private final long nowMillis;
    private final Supplier<Random> generators;
    private TableSet timers;
    private @Nullable Random random;

    private CommandRun(ObjectModel<S> model, UserCall call, long nowMillis, Supplier<Random> generators) {
        this.model = model;
        this.copy = model.copyToChange(call);
        this.timers = call.data;
        this.nowMillis = nowMillis;
        this.generators = generators;
    }

    /** Returns whether the current thread runs a command of this model. */
    static boolean isInCommand(ObjectModel<?> model) {
        return model.equals(RUNNING.get());
    }

    /**
     * Runs a request. Any failure leaves only a reply.
     *
     * @param nanoTime limits the steps of a job
     */
    static <S> CommandEffect run(
            ObjectModel<S> model,
            byte[] request,
            UserCall call,
            long nowMillis,
            Supplier<Random> random,
            LongSupplier nanoTime) {
        RUNNING.set(model);
        try {
            if (call.isScheduled) {
                // The expiry of keys has an empty request.
                return request.length == RequestCodec.HEADER_BYTES
                        ? CommandEffect.none(RequestCodec.Reply.RESULT.withText(""))
                        : new CommandRun<>(model, call, nowMillis, random).runScheduled(request, call.data, nanoTime);
            }
            List<TableSet.Change> offered = SchemaOffer.changesOf(request, call.data);
            if (offered != null) {
                return new CommandEffect(RequestCodec.Reply.RESULT.withText(""), offered, List.of());
            } else if (RowImport.isImport(request)) {
                return RowImport.run(model, request, call);
            } else if (ScheduleCalls.isCall(request)) {
                return ScheduleCalls.run(request, call.data, nowMillis);
            }
            JsonNode json = BindingScope.parse(request, RequestCodec.HEADER_BYTES);
            KeyedRequest keyed = KeyedRequest.takeFrom(json);
            Defaults ofRows = RequestCodec.isComplete(request)
                    ? model.release.forReading(call.data).ofState()
                    : null;
            Command<S, ?> command;
            try {
                command = (Command<S, ?>) model.commands.read(json, ofRows);
            } catch (UnstorableException e) {
                if (keyed == null || !keyed.isUsed(call.data, nowMillis)) {
                    throw e;
                }
                // A rejection would report that the first call had no effect either.
                return CommandEffect.none(keyed.incomparable("with other classes"));
            }
            if (keyed == null) {
                CommandRun<S> run = new CommandRun<>(model, call, nowMillis, random);
                return run.effect(run.apply(command), run.changes(call.data));
            }
            byte[] digest = CommandDigest.of(model.commands.requests, json);
            byte[] earlier = keyed.earlierReply(digest, call.data, nowMillis);
            if (earlier != null) {
                return CommandEffect.none(earlier);
            }
            CommandRun<S> run = new CommandRun<>(model, call, nowMillis, random);
            byte[] reply = run.apply(command);
            List<TableSet.Change> changes = run.changes(call.data);
            changes.addAll(keyed.store(digest, reply, call.data, nowMillis));
            return run.effect(reply, changes);
        } catch (UnstorableException e) {
            return CommandEffect.rejected(e.getMessage());
        } catch (Throwable e) {
            return CommandEffect.thrown(ObjectReplies.failed(e), e);
        } finally {
            RUNNING.set(null);
        }
    }

    private CommandEffect runScheduled(byte[] request, TableSet data, LongSupplier nanoTime) throws Exception {
        byte[] stored = TimerRows.jsonAt(request, RequestCodec.HEADER_BYTES);
        JsonNode json = BindingScope.parse(stored, 0);
        Object command =
                model.commands.read(json, model.release.forReading(data).ofCommand(json));
        ObjectNode notes = TimerRows.notesOf(request);
        if (JobStep.isJob(notes)) {
            return new JobStep<>(this, (RowJob<S, ?, ?>) command, data).run(stored, notes, nanoTime);
        }
        Repetition repetition = Repetition.in(notes);
        if (repetition != null) {
            // The next run exists before this one starts, so that the command can cancel or replace it.
            String name = notes.path(TimerRows.NAME).asString("");
            put(name, repetition.notBefore(nowMillis + 1), stored, repetition.notes(name));
        }
        return effect(apply((Command<S, ?>) command), changes(data));
    }

    /** Runs a command, and returns its reply. */
    private byte[] apply(Command<S, ?> command) throws Exception {
        return RequestCodec.Reply.RESULT.withJson(
                model.commands.writeResult(command, command.applyTo(copy.state, this)));
    }

    /** Returns the changes of the state and the schema. */
    List<TableSet.Change> changes(TableSet data) {
        List<TableSet.Change> changes = copy.changes(true);
        if (!scheduled.isEmpty()) {
            changes.addAll(model.release.scheduling(model.release.forReading(data), scheduled));
        }
        return changes;
    }

    /** Returns the effect with these changes, and with those of the timers and the events. */
    CommandEffect effect(byte[] reply, List<TableSet.Change> changes) {
        changes.addAll(timerChanges);
        return new CommandEffect(reply, changes, emitted);
    }

    long eventBytes() {
        return emitted.stream().mapToLong(event -> event.length).sum();
    }

    @Override
    public Instant now() {
        return Instant.ofEpochMilli(nowMillis);
    }

    @Override
    public Random random() {
        if (random == null) {
            random = generators.get();
        }
        return random;
    }

    @Override
    public synchronized void emit(Object event) {
        byte[] bytes = new BindingScope(BindingScope.Use.RESULT)
                .write(model.events, requireNonNull(event, "event"), "", BindingScope.MAX_MESSAGE_BYTES);
        Object _ = model.eventOf(bytes); // An unreadable event would block all later ones.
        copy.charge(RowMap.costOf("", bytes));
        emitted.add(bytes);
    }

    @Override
    public synchronized void schedule(String name, Instant time, Command<?, ?> command) {
        byte[] json = toSchedule(name, time, command);
        put(name, time.isBefore(now()) ? nowMillis : millisOf(time), json, BindingScope.TREES.createObjectNode());
    }

    @Override
    public synchronized void every(String name, Duration period, Command<?, ?> command) {
        long periodMillis = Repetition.millisOf(period);
        Repetition current = repetitionOf(name);
        boolean continues = current != null && current.periodMillis() == periodMillis;
        long firstMillis = continues ? requireNonNull(current).firstMillis() : nowMillis + periodMillis;
        every(name, Instant.ofEpochMilli(firstMillis), period, command);
    }

    @Override
    public synchronized void every(String name, Instant first, Duration period, Command<?, ?> command) {
        byte[] json = toSchedule(name, first, command);
        Repetition repetition = new Repetition(millisOf(first), Repetition.millisOf(period));
        byte[] row = timer(name);
        if (row != null && repetition.equals(repetitionOf(name))) {
            // A run that is overdue or has failed must not be lost.
            byte[] request = TimerRows.request(json, TimerRows.notesOf(row));
            change(TimerRows.move(timers, name, row, TimerRows.dueMillisOf(row), request));
        } else {
            put(name, repetition.notBefore(nowMillis), json, repetition.notes(name));
        }
    }

    private @Nullable Repetition repetitionOf(String name) {
        byte[] row = timer(name);
        return row == null ? null : Repetition.in(TimerRows.notesOf(row));
    }

    @Override
    public synchronized void forEachRow(String name, RowJob<?, ?, ?> job) {
        if (timer(name) != null) {
            throw new IllegalStateException("Cannot start the job \"" + name + "\": a job or a scheduled command has"
                    + " that name. Wait for its end, cancel it, or use another name");
        }
        byte[] json = toSchedule(name, now(), job);
        put(name, nowMillis, json, new JobStep<>(this, (RowJob<S, ?, ?>) job, timers).firstNotes(name));
    }

    /** Checks the arguments of a timer, and returns the JSON of its command. */
    private byte[] toSchedule(String name, Instant time, Command<?, ?> command) {
        if (name.length() > MAX_TIMER_NAME_CHARS || time.isAfter(LATEST_TIMER)) {
            throw new IllegalArgumentException("Cannot schedule a command for " + time + " with a name of "
                    + name.length() + " characters. Use a time before the year 10000, and at most "
                    + MAX_TIMER_NAME_CHARS + " characters");
        }
        byte[] json = model.commands.write(requireNonNull(command, "command"));
        Object _ = model.commands.read(json, 0);
        scheduled.add(Binding.OfChoice.nameIn(json));
        return json;
    }

    /** Rounds up, so that the command never sees an earlier time. */
    private static long millisOf(Instant time) {
        return time.plusNanos(999_999).toEpochMilli();
    }

    synchronized byte @Nullable [] timer(String name) {
        return timers.table(TimerRows.BY_NAME).rows().get(requireNonNull(name, "name"));
    }

    synchronized void put(String name, long dueMillis, byte[] json, ObjectNode notes) {
        change(TimerRows.schedule(timers, name, dueMillis, dueMillis, TimerRows.request(json, notes)));
    }

    @Override
    public synchronized boolean cancel(String name) {
        List<TableSet.Change> changes = TimerRows.cancel(timers, requireNonNull(name, "name"));
        change(changes);
        return !changes.isEmpty();
    }

    private void change(List<TableSet.Change> changes) {
        changes.forEach(each -> copy.charge(each.size()));
        timers = timers.with(changes);
        timerChanges.addAll(changes);
    }
}
