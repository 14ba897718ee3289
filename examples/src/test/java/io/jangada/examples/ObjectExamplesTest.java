package io.jangada.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.Jangada;
import io.jangada.MemberList;
import io.jangada.objects.Replicated;
import io.jangada.objects.ReplicatedClient;
import io.jangada.ports.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
final class ObjectExamplesTest {
    @Test
    void aRoundEndsOnRequestOrAtItsClosingTime() throws Exception {
        BlockingQueue<String> display = new LinkedBlockingQueue<>();
        try (Replicated<Raffle> raffle = Raffle.builder((round, winner) -> display.add(round + " " + winner))
                .members(MemberList.of(FreePorts.addresses(1)))
                .node(Jangada::inMemory)
                .start()) {
            Instant closes =
                    raffle.execute(new Raffle.Enter("ana", Duration.ofDays(1))).get();
            assertThat(raffle.execute(new Raffle.Enter("bo", Duration.ZERO)).get())
                    .isEqualTo(closes);
            assertThatThrownBy(raffle.execute(new Raffle.Enter("bo", Duration.ZERO))::get)
                    .hasMessageContaining("bo has already entered");
            String winner = raffle.execute(new Raffle.Draw()).get();
            assertThat(winner).isIn("ana", "bo");
            assertThat(display.take()).isEqualTo("1 " + winner);

            raffle.execute(new Raffle.Enter("cy", Duration.ofMillis(50))).get();
            assertThat(display.take()).isEqualTo("2 cy");
            assertThat(raffle.read(state -> state.entrants.size()).get()).isZero();
        }
    }

    @Test
    void aRemoteOrderReachesTheWarehouse(@TempDir Path folder) throws Exception {
        List<String> addresses = FreePorts.addresses(2);
        BlockingQueue<Orders.Order> warehouse = new LinkedBlockingQueue<>();
        try (Replicated<Orders> member = Orders.start(
                        MemberList.of(addresses.subList(0, 1)),
                        folder,
                        addresses.get(1),
                        (id, order) -> warehouse.add(order));
                ReplicatedClient<Orders> client = ReplicatedClient.start(addresses.subList(1, 2))) {
            Orders.Order order = client.execute(new Orders.Place("tea")).get();
            assertThat(warehouse.take()).isEqualTo(order);
            assertThat(client.read(new Orders.Find("tea")).get()).containsExactly(order);
            assertThat(member.read(new Orders.Find("tea")).get()).containsExactly(order);
        }
    }
}
