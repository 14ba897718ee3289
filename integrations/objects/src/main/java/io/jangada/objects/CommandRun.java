package io.jangada.objects;

import static java.util.Objects.requireNonNull;

import io.jangada.objects.json.ChoiceShape;
import io.jangada.objects.json.JsonIn;
import io.jangada.objects.json.JsonOut;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The context of one command. It collects the events, because the command can still be undone. */
final class CommandRun implements CommandContext {
    final List<byte[]> events = new ArrayList<>();
    final long nowMillis;
    final long index;
    private final ChoiceShape eventShape;
    private final Predicate<String> schema;
    private @Nullable Random random;
    private int freeBytes = JsonOut.MAX_MESSAGE_BYTES;

    CommandRun(long index, long nowMillis, ChoiceShape eventShape, Predicate<String> schema) {
        this.index = index;
        this.nowMillis = nowMillis;
        this.eventShape = eventShape;
        this.schema = schema;
    }

    @Override
    public Instant now() {
        return Instant.ofEpochMilli(nowMillis);
    }

    @Override
    public Random random() {
        if (random == null) {
            random = new WideRandom(new SplittableRandom(nowMillis).nextLong() + index);
        }
        return random;
    }

    @Override
    public void emit(Object event) {
        // The previous release does not emit a new class, and a replay must not emit it for old commands.
        if (schema.test(eventShape.lineOf(requireNonNull(event, "event")))) {
            byte[] bytes = JsonOut.write(eventShape, event, JsonOut.Mode.RESULT, schema, JsonOut.MAX_MESSAGE_BYTES);
            if (EventBacklog.costOf(bytes) > freeBytes) {
                throw new IllegalArgumentException(
                        "The events of this command exceed 16 MiB. Emit fewer or smaller ones");
            }
            // An unreadable event would block all later ones.
            Object unused = JsonIn.read(eventShape, bytes, 0, JsonOut.Mode.RESULT, JsonOut.ALL);
            freeBytes -= EventBacklog.costOf(bytes);
            events.add(bytes);
        }
    }

    /** Has a seed of 64 bits. With the usual 48, two of 20 million commands would probably draw the same ids. */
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
