package io.jangada.objects.transactional;

import io.jangada.api.RaftNode;
import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.OutboxListener;
import io.jangada.objects.Replicated;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A state of the deprecated mode. Release 0.6.0 has written the resource {@code shop-0.6.0.backup} with this class:
 * {@link #fill} and then {@link #export}, with a listener that accepts only the order of tea.
 */
final class EarlierShop {
    final Map<String, Account> accounts = new LinkedHashMap<>();
    final Map<Day, Double> sales = new TreeMap<>();
    final List<Order> orders = new ArrayList<>();
    final Set<String> items = new TreeSet<>();
    final Map<Speed, Integer> bySpeed = new EnumMap<>(Speed.class);
    long count;

    enum Speed {
        SLOW,
        FAST
    }

    sealed interface Payment {}

    record Cash() implements Payment {}

    record Card(String number) implements Payment {}

    record Order(String user, String item, Speed speed, Payment payment, Optional<String> note) {}

    record Day(LocalDate date, Speed speed) implements Comparable<Day> {
        @Override
        public int compareTo(Day other) {
            return toString().compareTo(other.toString());
        }
    }

    static final class Account {
        BigDecimal spent = BigDecimal.ZERO;
        List<String> bought = new ArrayList<>();
        byte[] picture = {1, 2};
    }

    record Place(Order order) implements Command<EarlierShop, Long> {
        @Override
        public Long applyTo(EarlierShop shop, CommandContext context) {
            Account account = shop.accounts.computeIfAbsent(order.user(), user -> new Account());
            account.spent = account.spent.add(new BigDecimal("1.50"));
            account.bought.add(order.item());
            shop.sales.merge(new Day(LocalDate.of(2020, 2, 29), order.speed()), 0.1, Double::sum);
            shop.orders.add(order);
            shop.items.add(order.item());
            shop.bySpeed.merge(order.speed(), 1, Integer::sum);
            context.emit(order);
            return ++shop.count;
        }
    }

    /** Stores one mutable object in two rows. */
    record Share(String user, String other) implements Command<EarlierShop, Boolean> {
        @Override
        public Boolean applyTo(EarlierShop shop, CommandContext context) {
            return shop.accounts.put(other, shop.accounts.get(user)) == null;
        }
    }

    static final List<Order> ORDERS = List.of(
            new Order("bo", "tea", Speed.SLOW, new Cash(), Optional.empty()),
            new Order("ana", "milk", Speed.FAST, new Card("42"), Optional.of("ring twice")),
            new Order("bo", "p\u00e3o", Speed.SLOW, new Cash(), Optional.empty()));

    @Deprecated
    static Replicated.Builder<EarlierShop> builder(OutboxListener<Order> listener) {
        return Replicated.builder(EarlierShop::new)
                .commands(Place.class, Share.class)
                .onEvent(Order.class, listener);
    }

    static void fill(Replicated<EarlierShop> shop) {
        ORDERS.forEach(order -> shop.execute(new Place(order)).join());
    }

    static void export(RaftNode<?> node, Path backup) throws IOException {
        node.readBarrier().join();
        try (InputStream snapshot = node.exportSnapshot(node.takeSnapshot().join())) {
            Files.copy(snapshot, backup);
        }
    }
}
