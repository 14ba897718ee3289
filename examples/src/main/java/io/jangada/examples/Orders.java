package io.jangada.examples;

import io.jangada.MemberList;
import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.OutboxListener;
import io.jangada.objects.Query;
import io.jangada.objects.Replicated;
import io.jangada.objects.Table;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** An order service with an outbox and remote clients. */
public final class Orders {
    private final Map<Integer, Order> orders = new Table<>();

    /** A part of the state, a result and an event. */
    public record Order(int number, String item, Instant placed) {}

    /** Stores an order, and announces it. */
    public record Place(String item) implements Command<Orders, Order> {
        @Override
        public Order applyTo(Orders shop, CommandContext context) {
            Order order = new Order(shop.orders.size() + 1, item, context.now());
            shop.orders.put(order.number, order);
            context.emit(order);
            return order;
        }
    }

    /** Returns the orders of an item. */
    public record Find(String item) implements Query<Orders, List<Order>> {
        @Override
        public List<Order> readFrom(Orders shop) {
            return shop.orders.values().stream()
                    .filter(order -> order.item.equals(item))
                    .toList();
        }
    }

    /** Starts a member. The leader passes each order to the warehouse. */
    public static Replicated<Orders> start(
            MemberList members, Path folder, String clientAddress, OutboxListener<Order> warehouse) throws IOException {
        return Replicated.transactional(Orders::new)
                .commands(Place.class)
                .queries(Find.class)
                .onEvent(Order.class, warehouse)
                .members(members)
                .directory(folder)
                .serve(clientAddress)
                .start();
    }
}
