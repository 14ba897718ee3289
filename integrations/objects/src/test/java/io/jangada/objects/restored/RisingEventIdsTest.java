package io.jangada.objects.restored;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.Jangada;
import io.jangada.LocalNetwork;
import io.jangada.api.RaftNode;
import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.Replicated;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A listener that skips each id that is not higher loses no event after a restore. */
@Timeout(120)
class RisingEventIdsTest {
    private final Map<Integer, CompletableFuture<Long>> delivered = new ConcurrentHashMap<>();
    private final List<Long> ids = new ArrayList<>();

    static final class Shop {
        int orders;
    }

    record Placed(int number) {}

    record Place(int number) implements Command<Shop, Integer> {
        @Override
        public Integer applyTo(Shop shop, CommandContext context) {
            context.emit(new Placed(number));
            return ++shop.orders;
        }
    }

    @Test
    void idsRiseAfterARestoreAndInNewGroups(@TempDir Path folder) throws Exception {
        Path backup = folder.resolve("backup");
        try (Replicated<Shop> shop = start(folder.resolve("old"), node -> {})) {
            place(shop);
            RaftNode<?> node = shop.node();
            try (InputStream in = node.openBackup().join()) {
                Files.copy(in, backup);
            }
            place(shop);
            place(shop);
            try (InputStream in = Files.newInputStream(backup)) {
                node.rollBack(in, Duration.ofMinutes(1));
            }
            assertThat(place(shop)).isEqualTo(2);
        }
        try (Replicated<Shop> shop = start(folder.resolve("new"), node -> node.initialState(backup))) {
            assertThat(place(shop)).isEqualTo(2);
        }
        try (Replicated<Shop> shop = start(folder.resolve("empty"), node -> {})) {
            assertThat(place(shop)).isEqualTo(1);
        }
        assertThat(ids).isSorted().doesNotHaveDuplicates();
    }

    private Replicated<Shop> start(Path folder, Consumer<Jangada<?>> settings) throws IOException {
        return Replicated.transactional(Shop::new)
                .commands(Place.class)
                .onEvent(Placed.class, (id, event) -> idOf(event.number()).complete(id))
                .directory(folder)
                .node(settings.andThen(node -> node.self(1, "n1:1").network(new LocalNetwork())))
                .start();
    }

    private CompletableFuture<Long> idOf(int number) {
        return delivered.computeIfAbsent(number, key -> new CompletableFuture<>());
    }

    private int place(Replicated<Shop> shop) throws InterruptedException {
        int orders = shop.execute(new Place(ids.size())).join();
        ids.add(idOf(ids.size()).join());
        Thread.sleep(2); // Ids follow the clock in milliseconds.
        return orders;
    }
}
