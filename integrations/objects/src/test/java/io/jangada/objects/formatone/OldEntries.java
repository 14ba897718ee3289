package io.jangada.objects.formatone;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.Replicated;
import io.jangada.objects.Table;
import io.jangada.session.SessionCommand;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Writes snapshots and log entries of format 1, for a small state. */
final class OldEntries {
    static final long NOW_MILLIS = 1_800_000_000_000L;
    static final String SCHEMA = """
            Box.bytes: byte[]
            Box.count: int
            Box.notes: Map<String,Integer>
            Shelf.boxes: Map<String,Box>
            Shelf.first: Box
            Shelf.steps: long
            Step.key: String
            Step.verb: String
            class Box
            class Shelf
            class Step
            command Step
            event String
            state Shelf""";

    final List<byte[]> entries = new ArrayList<>(List.of(SessionCommand.open(NOW_MILLIS)));

    static final class Box {
        byte[] bytes = {};
        int count;
        Map<String, Integer> notes = Map.of();
    }

    static final class Shelf {
        final Map<String, Box> boxes = new Table<>();
        Box first = new Box();
        long steps;
    }

    record Step(String verb, String key) implements Command<Shelf, Boolean> {
        @Override
        public Boolean applyTo(Shelf shelf, CommandContext context) {
            shelf.steps++;
            switch (verb) {
                case "count" -> shelf.boxes.computeIfAbsent(key, any -> new Box()).count++;
                case "roll" -> {
                    int count = context.random().nextInt();
                    shelf.boxes.computeIfAbsent(key, any -> new Box()).count = count;
                    context.emit("rolled");
                }
                case "share" -> shelf.boxes.put(key, shelf.first);
                case "emit" -> context.emit(key);
                case "first" -> shelf.first = shelf.boxes.values().iterator().next();
                case "clear" -> shelf.boxes.clear();
                case "sweep" -> shelf.boxes.keySet().forEach(shelf.boxes::remove);
                case "prune" -> shelf.boxes.keySet().removeIf(key::equals);
                case "hash" -> shelf.first.notes = new HashMap<>();
                case "long" -> shelf.boxes.put(key.repeat(5_000), new Box());
                case "fatal" -> throw new LinkageError("a missing class");
                default -> throw new IllegalArgumentException(verb);
            }
            return true;
        }
    }

    static Replicated.Builder<Shelf> builder() {
        return Replicated.transactional(Shelf::new).commands(Step.class).onEvent(String.class, (id, event) -> {});
    }

    static String box(int count) {
        return "{\"bytes\":\"\",\"count\":" + count + ",\"notes\":[\"MAP_OF\"]}";
    }

    /** Returns a log whose snapshot has this state. Each value has its fields in the order of their names. */
    static OldLog logWith(String boxes, String first) {
        OldLog log = new OldLog();
        log.base.schema = SCHEMA;
        log.base.state = ("{\"boxes\":" + boxes + ",\"first\":" + first + ",\"steps\":0}").getBytes(UTF_8);
        return log;
    }

    /** Adds a request of the session that the entry with index 1 opens. */
    OldEntries request(String text) {
        long sequence = entries.size();
        entries.add(SessionCommand.of(1, sequence, 0, NOW_MILLIS, text.getBytes(UTF_8)));
        return this;
    }

    /** Returns the request for a step such as {@code "count a"}. */
    static String command(String step) {
        String[] words = (step + " x").split(" ", -1);
        return "1C[\"Step\",{\"key\":\"" + words[1] + "\",\"verb\":\"" + words[0] + "\"}]";
    }

    OldEntries steps(String... steps) {
        List.of(steps).forEach(step -> request(command(step)));
        return this;
    }

    OldLog appliedTo(OldLog log) {
        for (int i = 0; i < entries.size(); i++) {
            log.sessions.apply(i + 1, 1, entries.get(i));
        }
        return log;
    }
}
