package io.jangada.coordination.state;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The held queries of one member, by topic. Thread-safe. */
public final class Wakeups {
    private record Wait(CompletableFuture<Void> change) {}

    private final Map<Object, Set<Wait>> waiting = new LinkedHashMap<>();

    /** Returns a future that completes at the next change of a topic. Complete it to stop waiting. */
    public CompletableFuture<Void> next(Object topic) {
        Wait wait = new Wait(new CompletableFuture<>());
        synchronized (this) {
            waiting.computeIfAbsent(topic, key -> new LinkedHashSet<>()).add(wait);
        }
        wait.change.thenRun(() -> remove(topic, wait));
        return wait.change;
    }

    private synchronized void remove(Object topic, Wait wait) {
        waiting.computeIfPresent(topic, (key, all) -> all.remove(wait) && all.isEmpty() ? null : all);
    }

    void wake(Object topic) {
        Set<Wait> woken;
        synchronized (this) {
            woken = waiting.remove(topic);
        }
        if (woken != null) {
            woken.forEach(wait -> wait.change.complete(null));
        }
    }

    void wakeAll() {
        List<Object> topics;
        synchronized (this) {
            topics = List.copyOf(waiting.keySet());
        }
        topics.forEach(this::wake);
    }
}
