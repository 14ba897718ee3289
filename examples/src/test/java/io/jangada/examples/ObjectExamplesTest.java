package io.jangada.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.MemberList;
import io.jangada.objects.Replicated;
import io.jangada.objects.ReplicatedClient;
import io.jangada.ports.FreePorts;
import io.jangada.testkit.machine.SimulationSummary;
import io.jangada.testkit.machine.StateMachineSimulator;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
final class ObjectExamplesTest {
    @Test
    void allMembersDrawTheSameWinners() {
        Replicated.Builder<Raffle> raffle = Raffle.builder();
        SimulationSummary summary = StateMachineSimulator.of(
                        raffle::testMachine,
                        random -> raffle.encode(
                                random.nextInt(5) == 0 ? new Raffle.Draw() : new Raffle.Enter("n" + random.nextInt(9))))
                .invariant(machine -> raffle.stateOf(machine).entrants.size() <= 9)
                .run(1, 2);
        assertThat(summary.commands()).isPositive();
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
