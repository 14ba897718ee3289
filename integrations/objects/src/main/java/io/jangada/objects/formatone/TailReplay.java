package io.jangada.objects.formatone;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.jangada.api.StateSnapshot;
import io.jangada.objects.json.Binding;
import io.jangada.objects.json.BindingScope;
import io.jangada.objects.json.UnstorableException;
import io.jangada.objects.outcome.ObjectVersion;
import io.jangada.objects.outcome.StateLimit;
import io.jangada.objects.outcome.TableSet;
import io.jangada.session.SessionLimits;
import io.jangada.session.SessionStateMachine;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.NoSuchElementException;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Converts a snapshot, and runs its tail on the new classes by the rules of format 1. The numbers are its limits. */
final class TailReplay {
    private static final int EVENT_OVERHEAD_BYTES = 100;
    private static final long MAX_BACKLOG_BYTES = 64 << 20;
    private static final long MAX_CHECKED_BYTES = 16 << 20;
    private static final int MIN_CHECK_BYTES = 1 << 10;

    /** The facts that the user must know about the result. */
    final List<String> notes = new ArrayList<>();

    private final NewClasses classes;
    private final NavigableMap<Long, byte[]> events;
    private final Set<String> checkedCommands = new HashSet<>();
    private final OldLog.Base base;
    private OldSchema schema;
    private @Nullable FormatOneState state;
    private long lastEventId;
    private long backlogBytes;
    private long checkedBytes;
    private long freeResultBytes;
    private long commands;

    /** Copies the parts of the log that the replay changes. */
    TailReplay(NewClasses classes, OldLog log) {
        this.classes = classes;
        this.base = log.base;
        this.schema = new OldSchema(base.schema);
        this.events = new TreeMap<>(base.events);
        this.lastEventId = base.lastEventId;
        this.checkedBytes = base.checkedBytes;
        this.freeResultBytes = log.sessions.limits().maxResultBytes() - log.sessions.resultBytes();
        base.checkedCommands.lines().forEach(checkedCommands::add);
        events.values().forEach(event -> backlogBytes += event.length + EVENT_OVERHEAD_BYTES);
    }

    /**
     * Returns the snapshot of format 2. It has no sessions, because their results are unknown.
     *
     * @throws UnstorableException with the remedy, if data would be lost or could differ
     */
    StateSnapshot run(List<OldLog.Request> tail) {
        // The move reads values and runs commands with the classes that a migration only produces afterwards.
        if (!classes.migrations().isEmpty()) {
            throw new UnstorableException("this release has the migrations " + classes.migrations() + ". First start"
                    + " all members with a release that has the old fields and no migration. For a backup, call"
                    + " convertBackup in that release");
        }
        tail.forEach(this::apply);
        if (commands > 0) {
            try {
                state().checks.endTail();
            } catch (UnstorableException e) {
                throw uncertain("the commands after the snapshot", e.getMessage());
            }
        }
        TableSet rows = schema.lines.isEmpty() ? TableSet.EMPTY : state().rows();
        for (byte[] event : events.values()) {
            JsonNode json = schema.resolve("event", BindingScope.parse(event, 0));
            BindingScope scope = new BindingScope(
                    BindingScope.Use.ROW, classes.eventDefaults().apply(json));
            Object value = requireNonNull(scope.readPart(classes.events(), json, ""));
            schema.compare("event", FormatOneState.treeOf(classes.events(), value, ""));
        }
        dropLackingFields();
        StateLimit.requireRoom(rows.bytes() + backlogBytes, classes.maxStateBytes());
        Set<String> copies = state().copies;
        if (!copies.isEmpty()) {
            notes.add("An object that was stored in several places has become a copy in each. The " + copies.size()
                    + " rows with such a copy start with "
                    + copies.stream().limit(20).toList());
        }
        return SessionStateMachine.withoutSessions(
                ObjectVersion.initial(rows, events, lastEventId + 1), SessionLimits.DEFAULT);
    }

    private void dropLackingFields() {
        List<String> unnamed = schema.lacking.stream()
                .filter(field -> classes.discarded().stream().noneMatch(name -> schema.isNamed(field, name)))
                .toList();
        List<String> filled = unnamed.stream().filter(schema.filled::contains).toList();
        if (!filled.isEmpty()) {
            throw new UnstorableException("the data has values in " + filled + ", which these classes lack. After a"
                    + " rename, add @StoredName. To drop a field, pass it to discardFields");
        } else if (commands > 0 && !unnamed.isEmpty()) {
            throw uncertain(
                    "the commands after the snapshot", "they could set " + unnamed + ", which the classes lack");
        }
        schema.lacking.forEach(field -> notes.add("The field " + field + " is dropped"));
    }

    private FormatOneState state() {
        if (state == null) {
            state = new FormatOneState(classes, schema, base.state);
        }
        return state;
    }

    private void apply(OldLog.Request request) {
        String text = request.text();
        if (request.kind() == 'S') {
            OldSchema next = new OldSchema(text);
            if (next.lines.size() > schema.lines.size() && next.lines.containsAll(schema.lines)) {
                if (commands > 0) {
                    throw uncertain("entry " + request.index(), "it enables new classes, which resets their fields");
                }
                schema = next;
                checkedBytes = 0;
            }
        } else if (request.kind() == 'D') {
            // An unknown id can be from before a restore.
            while (events.containsKey(Long.parseLong(text))) {
                backlogBytes -= events.pollFirstEntry().getValue().length + EVENT_OVERHEAD_BYTES;
            }
        } else if (backlogBytes < (request.kind() == 'L' ? 2 : 1) * MAX_BACKLOG_BYTES) {
            byte[] json = text.getBytes(UTF_8);
            String line = "command " + Binding.OfChoice.nameIn(json);
            if (schema.lines.contains(line)) {
                FormatOneState target = state();
                try {
                    execute(request, classes.commands().read(json, 0), line, target);
                } catch (UnstorableException e) {
                    throw uncertain("the " + line + " in entry " + request.index(), e.getMessage());
                }
            }
        }
    }

    private void execute(OldLog.Request request, Object command, String line, FormatOneState target) {
        // The old release has checked the first command of each class, and all until their states had a total size.
        boolean undoable = checkedCommands.add(line) || checkedBytes < MAX_CHECKED_BYTES;
        checkedBytes += MIN_CHECK_BYTES;
        commands++;
        long backlogBefore = backlogBytes;
        Object result = null;
        target.checks.startCommand();
        try {
            Random random = new WideRandom(new SplittableRandom(request.timeMillis()).nextLong() + request.index());
            Instant now = Instant.ofEpochMilli(request.timeMillis());
            result = classes.call().run(command, target.object, now, random, event -> emit(event, request));
        } catch (Throwable e) {
            // A command that throws keeps its changes.
            if (e instanceof VirtualMachineError || e instanceof LinkageError || isFromLibrary(e)) {
                target.checks.doubt("it throws " + e);
            }
        }
        if (backlogBytes - backlogBefore > BindingScope.MAX_MESSAGE_BYTES) {
            target.checks.doubt("its events exceed 16 MiB");
        }
        target.checks.endCommand(undoable);
        try {
            freeResultBytes -= classes.commands().writeResult(command, result).length;
        } catch (UnstorableException e) {
            freeResultBytes -= e.getMessage().length(); // The caller has got this error in place of the result.
        }
        if (freeResultBytes <= 0) {
            throw new UnstorableException("the results so far could have made the sessions reject commands");
        }
    }

    /** Returns whether a table or the context has thrown this. An old collection can accept what a table rejects. */
    private static boolean isFromLibrary(Throwable why) {
        return !(why instanceof NoSuchElementException)
                && Stream.of(why.getStackTrace())
                        .takeWhile(frame -> !frame.getMethodName().equals("applyTo"))
                        .anyMatch(frame ->
                                frame.getClassName().matches("io\\.jangada\\.objects\\.(Table|ReplayContext)(\\$.*)?"));
    }

    private void emit(Object event, OldLog.Request request) {
        BindingScope scope = new BindingScope(BindingScope.Use.RESULT);
        byte[] bytes = FormatOneState.write(
                scope, classes.events(), requireNonNull(event, "event"), "", BindingScope.MAX_MESSAGE_BYTES);
        if (schema.lines.contains("event " + Binding.OfChoice.nameIn(bytes))) {
            lastEventId = Math.max(lastEventId + 1, request.timeMillis() * OldLog.IDS_PER_MILLI);
            events.put(lastEventId, bytes);
            backlogBytes += bytes.length + EVENT_OVERHEAD_BYTES;
        }
    }

    private static UnstorableException uncertain(String what, String why) {
        return new UnstorableException("the replay of " + what + " could differ from the old release: " + why
                + ". Stop the callers, start all members with the old classes under release 0.7.0, wait until each"
                + " answers a read, and close them in an orderly way. Then start this release again");
    }

    /** The generator of format 1, with a seed of 64 bits. */
    private static final class WideRandom extends Random {
        private static final long serialVersionUID = 1L;

        private final transient SplittableRandom source;

        WideRandom(long seed) {
            super(0);
            this.source = new SplittableRandom(seed);
        }

        @Override
        protected int next(int bits) {
            return (int) (source.nextLong() >>> (Long.SIZE - bits));
        }
    }
}
