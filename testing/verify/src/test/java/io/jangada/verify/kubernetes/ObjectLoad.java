package io.jangada.verify.kubernetes;

import com.google.gson.JsonObject;
import io.jangada.verify.process.Waiting;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;

/** Creates objects in a collection of the API server, one after the other, and records each answer. */
final class ObjectLoad implements AutoCloseable {
    private static final long PAUSE_NANOS = 20_000_000;

    private final Map<String, String> created = new ConcurrentHashMap<>();
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> writer;
    private volatile boolean closed;

    ObjectLoad(KubeApiServer api, String collection) {
        writer = CompletableFuture.runAsync(() -> write(api, collection), task -> new Thread(task, "load").start());
    }

    private void write(KubeApiServer api, String collection) {
        for (int number = 0; !closed; number++) {
            String name = "load-" + number;
            KubeApiServer.Answer answer = api.post(collection, "{'metadata':{'name':'" + name + "'}}");
            if (answer.status() == 201) {
                JsonObject object = answer.json();
                created.put(name, KubeApiServer.metadata(object, "resourceVersion"));
            } else {
                failures.add(answer.status() + " " + answer.body());
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    /** Waits until 20 more objects have been created. */
    void awaitProgress() {
        int target = created.size() + 20;
        Waiting.until(
                "more objects are created", Duration.ofMinutes(2), () -> created.size() >= target, failures::toString);
    }

    /** Returns the names of the objects whose creation was acknowledged, with their resource versions. */
    Map<String, String> created() {
        return created;
    }

    List<String> failures() {
        return failures;
    }

    @Override
    public void close() {
        closed = true;
        writer.join();
    }
}
