package io.jangada.objects;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import io.jangada.objects.json.Binding;
import io.jangada.objects.json.BindingScope;
import io.jangada.objects.json.UnstorableException;
import io.jangada.objects.outcome.CommandEffect;
import io.jangada.objects.outcome.OutcomeMachine;
import io.jangada.objects.outcome.RequestCodec;
import io.jangada.objects.outcome.RowMap;
import io.jangada.objects.outcome.TableSet;
import io.jangada.objects.outcome.TimerRows;
import io.jangada.objects.outcome.UserCall;
import io.jangada.objects.schema.Fit;
import io.jangada.objects.schema.SchemaOffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One run of a command on a copy of the state, and the context of that command. */
final class CommandRun<S> implements CommandContext {
    private static final int MAX_TIMER_NAME_CHARS = 1_024;
    private static final Instant LATEST_TIMER = Instant.parse("9999-12-31T00:00:00Z");
    private static final ThreadLocal<@Nullable Object> RUNNING = new ThreadLocal<>();

    private final List<byte[]> emitted = new ArrayList<>();
    private final List<TableSet.Change> timerChanges = new ArrayList<>();
    private final Set<String> scheduled = new HashSet<>();
    private final ObjectModel<S> model;
    private final WorkingCopy<S> copy;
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

    /** Runs a request. Any failure leaves only a reply. */
    static <S> CommandEffect run(
            ObjectModel<S> model, byte[] request, UserCall call, long nowMillis, Supplier<Random> random) {
        RUNNING.set(model);
        try {
            List<TableSet.Change> offered = SchemaOffer.changesOf(request, call.data);
            if (offered != null) {
                return new CommandEffect(RequestCodec.Reply.RESULT.withText(""), offered, List.of());
            } else if (RowImport.isImport(request)) {
                return RowImport.run(model, request, call);
            }
            Fit fit = model.release.forReading(call.data);
            JsonNode json = BindingScope.parse(request, RequestCodec.HEADER_BYTES);
            // A client of 0.7.0 omits empty fields, so only a stored command gets the defaults.
            Command<S, ?> command =
                    (Command<S, ?>) model.commands.read(json, call.isScheduled ? fit.ofCommand(json) : null);
            return new CommandRun<>(model, call, nowMillis, random).apply(command, fit);
        } catch (UnstorableException e) {
            return CommandEffect.rejected(e.getMessage());
        } catch (Throwable e) {
            return CommandEffect.thrown(ObjectReplies.failed(e), e);
        } finally {
            RUNNING.set(null);
        }
    }

    private CommandEffect apply(Command<S, ?> command, Fit fit) throws Exception {
        byte[] result = model.commands.writeResult(command, command.applyTo(copy.state, this));
        List<TableSet.Change> changes = copy.changes(true);
        changes.addAll(timerChanges);
        changes.addAll(model.release.scheduling(fit, scheduled));
        return new CommandEffect(RequestCodec.Reply.RESULT.withJson(result), changes, emitted);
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
        if (name.length() > MAX_TIMER_NAME_CHARS || time.isAfter(LATEST_TIMER)) {
            throw new IllegalArgumentException("Cannot schedule a command for " + time + " with a name of "
                    + name.length() + " characters. Use a time before the year 10000, and at most "
                    + MAX_TIMER_NAME_CHARS + " characters");
        }
        byte[] json = model.commands.write(requireNonNull(command, "command"));
        Object _ = model.commands.read(json, 0);
        scheduled.add(Binding.OfChoice.nameIn(json));
        // Rounds up, so that the command never sees an earlier time.
        long dueMillis =
                time.isBefore(now()) ? nowMillis : time.plusNanos(999_999).toEpochMilli();
        change(TimerRows.schedule(
                timers, name, dueMillis, dueMillis, RequestCodec.forLog(OutcomeMachine.COMMAND, json)));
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
