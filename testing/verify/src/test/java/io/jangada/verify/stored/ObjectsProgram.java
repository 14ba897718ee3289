package io.jangada.verify.stored;

import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.Replicated;
import io.jangada.objects.Table;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A replicated object. The fixtures contain the names of these classes and of their fields. Those with the word
 * {@code deprecated} are from {@code Replicated.builder}, with a {@code TreeMap} and without timers. Those with
 * {@code open} are from 0.7.0, and end with a request that has no outcome.
 */
final class ObjectsProgram implements Program {
    private static volatile boolean kills;

    private final Fixture fixture;
    private final Replicated<Shop> shop;
    private final CompletableFuture<Replicated<Shop>> started = new CompletableFuture<>();
    private final CompletableFuture<String> undelivered = new CompletableFuture<>();

    static final class Shop {
        final Map<String, Order> orders;
        long commands;

        Shop(Map<String, Order> orders) {
            this.orders = orders;
        }
    }

    record Order(Instant time, long random, List<String> notes) {}

    record Ordered(String name) {}

    /** Stores an order. Its name selects a further effect. */
    record Add(String name) implements Command<Shop, Boolean> {
        @Override
        public Boolean applyTo(Shop state, CommandContext context) {
            state.commands++;
            state.orders.put(name, new Order(context.now(), context.random().nextLong(), List.of("é", name)));
            switch (name) {
                case "delivered", "undelivered" -> context.emit(new Ordered(name));
                case "schedule" -> schedule(context);
                case "open" -> killIfWriting();
                case "fail" -> throw new IllegalStateException("Only format 1 keeps this order");
                default -> {}
            }
            return true;
        }
    }

    /** Returns whether the timer exists, and keeps it. */
    record HasTimer() implements Command<Shop, Boolean> {
        @Override
        public Boolean applyTo(Shop state, CommandContext context) {
            boolean exists = context.cancel("timer");
            if (exists) {
                schedule(context);
            }
            return exists;
        }
    }

    /** Leaves its request open in the log of a release that has the request before it runs the command. */
    private static void killIfWriting() {
        try {
            if (kills) {
                Fixture.killThisProcess();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void schedule(CommandContext context) {
        context.schedule("timer", Instant.parse("2200-01-01T00:00:00Z"), new Add("late"));
    }

    ObjectsProgram(Fixture fixture) throws IOException {
        this.fixture = fixture;
        shop = Replicated.transactional(() -> new Shop(new Table<>()))
                .commands(Add.class, HasTimer.class)
                .onEvent(Ordered.class, this::deliver)
                .directory(fixture.data())
                .node(fixture::alone)
                .start();
        started.complete(shop);
    }

    private void deliver(long id, Ordered event) {
        if (event.name.equals("undelivered")) {
            undelivered.complete("event " + id + ": " + event.name);
            throw new IllegalStateException("This event stays in the queue");
        }
        started.join().execute(new Add("listener")).join();
    }

    @Override
    public void writeStart() {
        add("first");
        add("schedule");
        fixture.snapshot(shop.node());
    }

    @Override
    public void writeTail() throws Exception {
        add("delivered");
        add("undelivered");
        undelivered.get(Fixture.LIMIT.toSeconds(), TimeUnit.SECONDS);
        shop.execute(new Add("fail")).exceptionally(failure -> false).join();
        add("last");
    }

    @Override
    public void add(String text) {
        shop.execute(new Add(text)).join();
    }

    @Override
    public List<String> content() throws Exception {
        List<String> content = new ArrayList<>();
        content.add(undelivered.get(Fixture.LIMIT.toSeconds(), TimeUnit.SECONDS));
        content.addAll(shop.read(ObjectsProgram::linesOf).join());
        if (!fixture.has("deprecated")) {
            content.add("timer " + shop.execute(new HasTimer()).join());
        }
        return content;
    }

    private static List<String> linesOf(Shop state) {
        List<String> lines = new ArrayList<>(List.of("repeated commands " + (state.commands - state.orders.size())));
        state.orders.forEach(
                (name, order) -> lines.add(name + " " + order.time + " " + order.random + " " + order.notes));
        return lines;
    }

    @Override
    public void backUp(Path file) throws IOException {
        Fixture.export(shop.node(), file);
    }

    @Override
    public void kill() throws IOException {
        if (fixture.has("open")) {
            kills = true;
            add("open");
        }
        Fixture.killThisProcess();
    }

    @Override
    public void close() {
        shop.close();
    }
}
