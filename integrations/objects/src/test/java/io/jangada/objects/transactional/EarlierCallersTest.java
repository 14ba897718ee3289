package io.jangada.objects.transactional;

import static io.jangada.objects.transactional.ObjectGroup.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.error.CommandRejectedException;
import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.Replicated;
import io.jangada.objects.ReplicatedClient;
import io.jangada.objects.Table;
import io.jangada.ports.FreePorts;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The caller of a command has an earlier release than the leader, and lacks a field of a row. */
@Timeout(180)
final class EarlierCallersTest {
    static final class One {
        record Item(String name) {}

        static final class Shop {
            final Map<String, One.Item> items = new Table<>();
        }

        record Put(One.Item item) implements Command<Object, Integer> {
            @Override
            public Integer applyTo(Object shop, CommandContext context) {
                return 0;
            }
        }
    }

    record Item(String name, int stock) {}

    static final class Shop {
        final Map<String, Item> items = new Table<>();
    }

    record Put(Item item, int extra) implements Command<Shop, Integer> {
        @Override
        public Integer applyTo(Shop shop, CommandContext context) {
            shop.items.put(item.name, item);
            return item.stock + extra;
        }
    }

    @RegisterExtension
    final ObjectGroup group = new ObjectGroup(1);

    @Test
    void anAbsentFieldOfARowHasItsDefaultOrRejectsTheCommand() throws IOException {
        String address = FreePorts.addresses(1).getFirst();
        Supplier<Replicated.Builder<Shop>> builder =
                () -> Replicated.transactional(Shop::new).commands(Put.class).serve(address);
        One.Put put = new One.Put(new One.Item("pen"));
        try (ReplicatedClient<Shop> client = ReplicatedClient.start(List.of(address))) {
            group.start(0, builder.get());
            assertThat(failureOf(client.execute(put)))
                    .isInstanceOf(CommandRejectedException.class)
                    .hasMessageContaining("Item.stock");

            group.start(0, builder.get().added("Item.stock", 7));
            assertThat(client.execute(put).join()).isEqualTo(7);
            assertThat(client.execute("key", put).join()).isEqualTo(7);
            assertThat(client.execute(new Put(new Item("pen", 0), 0)).join()).isZero();
        }
    }

    @Test
    void theRetryOfASuccessfulCommandIsNotRejectedAfterAMigration() throws IOException {
        String address = FreePorts.addresses(1).getFirst();
        One.Put put = new One.Put(new One.Item("pen"));
        Replicated.Builder<One.Shop> earlier =
                Replicated.transactional(One.Shop::new).commands(One.Put.class);
        group.start(0, earlier).execute("used", put).join();

        group.start(
                0,
                Replicated.transactional(Shop::new)
                        .commands(Put.class)
                        .migration("stock", m -> m.fill("Item.stock", () -> 7))
                        .serve(address));
        try (ReplicatedClient<Shop> client = ReplicatedClient.start(List.of(address))) {
            assertThat(failureOf(client.execute("used", put)))
                    .isInstanceOf(OutcomeUnknownException.class)
                    .hasMessageContaining("has succeeded");
            assertThat(failureOf(client.execute("unused", put))).isInstanceOf(CommandRejectedException.class);
        }
    }
}
