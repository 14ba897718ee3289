package io.jangada.objects;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Three releases of one shop. The second and the branch both extend the first. */
final class Releases {
    private Releases() {}

    /** The view of the tests on the states of all releases. */
    interface Ledger {
        List<String> lines();
    }

    interface Announced {
        int order();
    }

    static final class First {
        enum Speed {
            SLOW
        }

        record Order(int order, First.Speed speed, Instant at, long code) implements Announced {}

        static final class Shop implements Ledger {
            final List<First.Order> orders = new ArrayList<>();

            @Override
            public List<String> lines() {
                return orders.stream()
                        .map(each -> each.order + " " + each.at + " " + each.code + " null")
                        .toList();
            }
        }

        record Place(int order, First.Speed speed) implements Command<First.Shop, Integer> {
            @Override
            public Integer applyTo(First.Shop shop, CommandContext context) {
                First.Order placed = new First.Order(
                        order, speed, context.now(), context.random().nextLong());
                shop.orders.add(placed);
                context.emit(placed);
                return position(order, shop.orders);
            }
        }

        record Clear() implements Command<First.Shop, Boolean> {
            @Override
            public Boolean applyTo(First.Shop shop, CommandContext context) {
                return shop.orders.removeIf(any -> true);
            }
        }

        private First() {}
    }

    /** Renames a class and a field. Adds a command, an event, an enum value, and a field to each class. */
    static final class Second {
        enum Speed {
            FAST,
            SLOW
        }

        record Order(
                int order,
                Second.Speed speed,
                @StoredName("at") Instant time,
                long code,
                @Nullable String note) implements Announced {}

        record Counted(int order) implements Announced {}

        static final class Shop implements Ledger {
            final List<Second.Order> orders = new ArrayList<>();
            final List<Second.Order> recent = new ArrayList<>();

            @Override
            public List<String> lines() {
                return orders.stream()
                        .map(each -> each.order + " " + each.time + " " + each.code + " " + each.note)
                        .toList();
            }
        }

        @StoredName("Place")
        record Buy(int order, Second.Speed speed, @Nullable String note) implements Command<Second.Shop, Integer> {
            @Override
            public Integer applyTo(Second.Shop shop, CommandContext context) {
                Second.Order placed = new Second.Order(
                        order, speed, context.now(), context.random().nextLong(), note);
                shop.orders.add(placed);
                shop.recent.add(placed);
                context.emit(placed);
                context.emit(new Counted(order));
                return position(order, shop.orders);
            }
        }

        record Gift(int order) implements Command<Second.Shop, Integer> {
            @Override
            public Integer applyTo(Second.Shop shop, CommandContext context) {
                return new Buy(order, Second.Speed.SLOW, null).applyTo(shop, context);
            }
        }

        private Second() {}
    }

    /** Each tenth order fails after its changes. */
    private static int position(int order, List<?> orders) {
        if (order % 10 == 0) {
            throw new NullPointerException("late " + order);
        }
        return orders.size() - 1;
    }

    static Replicated.Builder<First.Shop> first() {
        return builder(First.Shop::new).commands(First.Place.class).onEvent(First.Order.class, (id, event) -> {});
    }

    static Replicated.Builder<First.Shop> branch() {
        return first().commands(First.Clear.class);
    }

    static Replicated.Builder<Second.Shop> second() {
        return builder(Second.Shop::new)
                .commands(Second.Buy.class, Second.Gift.class)
                .onEvent(Second.Order.class, (id, event) -> {})
                .onEvent(Second.Counted.class, (id, event) -> {});
    }

    /** The compiler accepts a deprecated call in a deprecated method, and a call of that method in the same class. */
    @Deprecated
    private static <S> Replicated.Builder<S> builder(Supplier<S> state) {
        return Replicated.builder(state);
    }
}
