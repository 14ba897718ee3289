package io.jangada.objects;

import java.time.Instant;
import java.util.Random;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The context of a command in a log of format 1, which has no scheduled commands. */
record ReplayContext(Instant now, Random random, Consumer<Object> events) implements CommandContext {
    static @Nullable Object run(Object command, Object state, Instant now, Random random, Consumer<Object> events)
            throws Exception {
        return ((Command<Object, ?>) command).applyTo(state, new ReplayContext(now, random, events));
    }

    @Override
    public void emit(Object event) {
        events.accept(event);
    }

    @Override
    public void schedule(String name, Instant time, Command<?, ?> command) {
        throw new UnsupportedOperationException("A command of Replicated.builder has no timers");
    }

    @Override
    public boolean cancel(String name) {
        throw new UnsupportedOperationException("A command of Replicated.builder has no timers");
    }
}
