package io.jangada.objects.jvm;

import static io.jangada.rig.Outcomes.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.LocalNetwork;
import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.Query;
import io.jangada.objects.Replicated;
import io.jangada.objects.ReplicatedClient;
import io.jangada.objects.Table;
import io.jangada.ports.FreePorts;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Callbacks and listeners have the context class loader of the application that has started the object. */
@Timeout(120)
final class ContextClassLoaderTest {
    /** Holds each call until its callback is attached. */
    private static final Semaphore ATTACHED = new Semaphore(0);

    record Shop() {}

    record Place() implements Command<Shop, Boolean> {
        @Override
        public Boolean applyTo(Shop shop, CommandContext context) {
            context.emit(this);
            return awaitCallback();
        }
    }

    private static boolean awaitCallback() {
        ATTACHED.acquireUninterruptibly();
        return true;
    }

    private static ClassLoader loaderOfCallback(CompletableFuture<?> call) throws Exception {
        CompletableFuture<ClassLoader> loader =
                call.thenApply(result -> Thread.currentThread().getContextClassLoader());
        ATTACHED.release();
        return loader.get();
    }

    @Test
    void eachApplicationKeepsItsLoader(@TempDir Path folder) throws Exception {
        ClassLoader outer = Thread.currentThread().getContextClassLoader();
        // The second application meets the shared threads that the first has started.
        for (String name : List.of("first", "second")) {
            ClassLoader application = new ClassLoader(name, outer) {};
            CompletableFuture<ClassLoader> ofListener = new CompletableFuture<>();
            String address = "127.0.0.1:" + FreePorts.next();
            Thread.currentThread().setContextClassLoader(application);
            try (Replicated<Shop> shop = Replicated.transactional(Shop::new)
                            .commands(Place.class)
                            .onEvent(
                                    Place.class,
                                    (id, event) -> ofListener.complete(
                                            Thread.currentThread().getContextClassLoader()))
                            .directory(folder.resolve(name))
                            .node(node -> node.self(1, "127.0.0.1:10001").network(new LocalNetwork()))
                            .serve(address)
                            .start();
                    ReplicatedClient<Shop> client = ReplicatedClient.start(List.of(address))) {
                Thread.currentThread().setContextClassLoader(outer);
                assertThat(List.of(
                                loaderOfCallback(shop.execute(new Place())),
                                loaderOfCallback(shop.read(state -> awaitCallback())),
                                loaderOfCallback(client.execute(new Place())),
                                ofListener.get()))
                        .containsOnly(application);
            } finally {
                Thread.currentThread().setContextClassLoader(outer);
            }
        }
    }

    static final class Diary {
        final Map<String, String> loaders = new Table<>();
    }

    /** Stores the name of its class loader. The first one also schedules a command and emits an event. */
    record Note(String place) implements Command<Diary, Boolean> {
        @Override
        public Boolean applyTo(Diary diary, CommandContext context) {
            diary.loaders.put(place, loaderName());
            if (place.equals("command")) {
                context.schedule("later", context.now(), new Note("scheduled command"));
                context.emit(this);
                return awaitCallback();
            }
            return true;
        }
    }

    record Ask() implements Query<Diary, String> {
        @Override
        public String readFrom(Diary diary) {
            return loaderName();
        }
    }

    private static String loaderName() {
        return String.valueOf(Thread.currentThread().getContextClassLoader().getName());
    }

    /** The threads of the node have another loader, so a thread that they start cannot inherit the right one. */
    @Test
    void allCodeOfATransactionalObjectHasTheLoader(@TempDir Path folder) throws Exception {
        ClassLoader outer = Thread.currentThread().getContextClassLoader();
        ExecutorService ofNode = Executors.newCachedThreadPool(task -> {
            Thread thread = new Thread(task);
            thread.setDaemon(true);
            thread.setContextClassLoader(outer);
            return thread;
        });
        for (String name : List.of("first", "second")) {
            Map<String, String> seen = new ConcurrentHashMap<>();
            CompletableFuture<Boolean> end = new CompletableFuture<>();
            String address = "127.0.0.1:" + FreePorts.next();
            Thread.currentThread().setContextClassLoader(new ClassLoader(name, outer) {});
            try (Replicated<Diary> diary = Replicated.transactional(Diary::new)
                            .commands(Note.class)
                            .commandTimeLimit(MINUTE)
                            .queries(Ask.class)
                            .onEvent(Note.class, (id, event) -> seen.put("onEvent", loaderName()))
                            .onChange(state -> {
                                seen.put("onChange", loaderName());
                                end.join(); // Keeps this thread, which the application has started, from other tasks.
                            })
                            .onRowChange(state -> state.loaders, (place, loader) -> {
                                seen.put(place, String.valueOf(loader));
                                seen.put("onRowChange", loaderName());
                            })
                            .directory(folder.resolve(name))
                            .node(node -> node.self(1, "127.0.0.1:10001")
                                    .network(new LocalNetwork())
                                    .executor(ofNode))
                            .serve(address)
                            .start();
                    ReplicatedClient<Diary> client = ReplicatedClient.start(List.of(address))) {
                Thread.currentThread().setContextClassLoader(outer);
                CompletableFuture<Boolean> blocked = diary.execute(new Note("command"));
                seen.put("query", diary.read(new Ask()).get());
                seen.put("remote query", client.read(new Ask()).get());
                seen.put("callback", loaderOfCallback(blocked).getName());
                while (seen.size() < 8) {
                    Thread.sleep(5);
                }
                assertThat(seen)
                        .allSatisfy(
                                (place, loader) -> assertThat(loader).as(place).isEqualTo(name));
            } finally {
                end.complete(true);
                Thread.currentThread().setContextClassLoader(outer);
            }
        }
        ofNode.shutdown();
    }
}
