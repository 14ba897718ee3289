package io.jangada.objects.transactional;

import static io.jangada.rig.Outcomes.bytes;
import static io.jangada.rig.Outcomes.failure;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.error.CommandRejectedException;
import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.Query;
import io.jangada.objects.Replicated;
import io.jangada.objects.ReplicatedClient;
import io.jangada.remote.RemoteClient;
import io.jangada.session.ResultCodec;
import io.jangada.ports.FreePorts;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(120)
final class RemoteRequestsTest {
    private static final CountDownLatch STARTED = new CountDownLatch(1);
    private static final CountDownLatch STOPPED = new CountDownLatch(1);

    static final class Counter {
        int count;
    }

    record Add() implements Command<Counter, Integer> {
        @Override
        public Integer applyTo(Counter counter, CommandContext context) {
            return ++counter.count;
        }
    }

    record Count() implements Query<Counter, Integer> {
        @Override
        public Integer readFrom(Counter counter) {
            return counter.count;
        }
    }

    record Endless() implements Query<Counter, Integer> {
        @Override
        public Integer readFrom(Counter counter) throws Exception {
            STARTED.countDown();
            try {
                return new CompletableFuture<Integer>().get();
            } finally {
                STOPPED.countDown();
            }
        }
    }

    @RegisterExtension
    final ObjectGroup one = new ObjectGroup(1);

    private final List<String> address = FreePorts.addresses(1);

    private void serve() throws IOException {
        one.start(
                0,
                Replicated.transactional(Counter::new)
                        .commands(Add.class)
                        .queries(Count.class, Endless.class)
                        .options(options -> options.withDeadline(Duration.ofMinutes(10)))
                        .serve(address.get(0)));
    }

    @Test
    void aClientCanSendTheLettersOfBothReleasesAndNoneOfAMember() throws IOException {
        serve();
        RemoteClient<byte[]> client =
                one.own(RemoteClient.builder(address, ResultCodec.BYTES).connect());

        for (String header : List.of("1L", "2L", "2C", "2D", "1D", "2O", "1Q")) {
            assertThat(failure(client.propose(bytes(header + "[\"Add\",{}]"))))
                    .isInstanceOf(CommandRejectedException.class);
        }
        assertThat(failure(client.propose(bytes("1")))).isInstanceOf(CommandRejectedException.class);
        assertThat(client.read(bytes("1C[\"Count\",{}]")).join()).asString(UTF_8).startsWith("1X");
        assertThat(client.propose(bytes("1C[\"Add\",{}]")).join()).isEqualTo(bytes("1R 1"));
        assertThat(client.propose(bytes("1T[\"Add\",{}]")).join()).isEqualTo(bytes("1R 2"));
        assertThat(client.read(bytes("1Q[\"Count\",{}]")).join()).isEqualTo(bytes("1R 2"));
        assertThat(client.read(bytes("1V[\"Count\",{}]")).join()).isEqualTo(bytes("1R 2"));
    }

    @Test
    void aMemberStopsTheQueryOfAClosedClient() throws Exception {
        serve();
        CompletableFuture<Integer> result;
        try (ReplicatedClient<Counter> client = ReplicatedClient.start(address)) {
            result = client.read(new Endless());
            STARTED.await();
        }

        STOPPED.await();
        assertThat(failure(result)).hasMessageContaining("closed");
    }
}
