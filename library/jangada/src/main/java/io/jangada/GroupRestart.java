package io.jangada;

import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** Starts the stored groups of a host. A group that cannot start does not keep the others from starting. */
final class GroupRestart {
    private static final int MAX_REPORTED = 20;

    private GroupRestart() {}

    /**
     * Starts groups and waits for them. The calling thread creates the builders, and with one thread it does
     * everything.
     */
    static <R> void startEach(
            List<GroupId> groups,
            Function<GroupId, Jangada<R>> builders,
            int threadCount,
            BiConsumer<GroupId, RaftNode<R>> onStart,
            BiConsumer<GroupId, Throwable> onFailure) {
        ExecutorService threads =
                Executors.newFixedThreadPool(threadCount, task -> new Thread(task, "jangada-restart"));
        Map<GroupId, CompletableFuture<RaftNode<R>>> starts = new LinkedHashMap<>();
        try {
            for (GroupId group : groups) {
                CompletableFuture<RaftNode<R>> start = new CompletableFuture<>();
                starts.put(group, start);
                try {
                    Jangada<R> builder = builders.apply(group);
                    Executor executor = threadCount > 1 ? threads : Runnable::run;
                    executor.execute(() -> run(builder, start));
                } catch (Throwable e) {
                    start.completeExceptionally(e);
                }
            }
        } finally {
            threads.shutdown();
        }
        starts.forEach((group, start) -> {
            Throwable failure = start.handle((node, cause) -> cause).join();
            if (failure == null) {
                onStart.accept(group, start.join());
            } else {
                onFailure.accept(group, failure);
            }
        });
    }

    private static <R> void run(Jangada<R> builder, CompletableFuture<RaftNode<R>> start) {
        try {
            start.complete(builder.start());
        } catch (Throwable e) {
            start.completeExceptionally(e);
        }
    }

    static <R> Map<GroupId, RaftNode<R>> startAll(
            List<GroupId> groups, Function<GroupId, Jangada<R>> builders, int threadCount) throws IOException {
        Map<GroupId, RaftNode<R>> started = new LinkedHashMap<>();
        List<GroupId> failed = new ArrayList<>();
        List<Throwable> causes = new ArrayList<>();
        startEach(groups, builders, threadCount, started::put, (group, cause) -> {
            if (failed.size() < MAX_REPORTED) {
                failed.add(group);
                causes.add(cause);
            }
        });
        if (failed.isEmpty()) {
            return Collections.unmodifiableMap(started);
        }
        int count = groups.size() - started.size();
        IOException failure = new IOException(
                "Cannot start " + count + " of " + groups.size() + " groups"
                        + (count > failed.size() ? ", such as " : ": ")
                        + failed + ". The others run. Remove the cause and call startGroups again. The cause in group "
                        + failed.get(0) + " is: " + causes.get(0),
                causes.get(0));
        causes.subList(1, causes.size()).forEach(failure::addSuppressed);
        throw failure;
    }
}
