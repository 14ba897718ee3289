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
import io.jangada.objects.Table;
import io.jangada.ports.FreePorts;
import io.jangada.remote.RemoteClient;
import io.jangada.session.ResultCodec;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(120)
final class RemoteRequestsTest {
    private static final CountDownLatch STARTED = new CountDownLatch(1);
    private static final CountDownLatch STOPPED = new CountDownLatch(1);

    static final class Counter {
        int count;
        final NavigableMap<Long, String> titles = new Table<>();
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

    record Fill() implements Command<Counter, Integer> {
        @Override
        public Integer applyTo(Counter counter, CommandContext context) {
            LongStream.rangeClosed(1, 12).forEach(id -> counter.titles.put(id, "title"));
            return counter.titles.size();
        }
    }

    /** The pattern of the manual. */
    record TitlesAfter(long id) implements Query<Counter, NavigableMap<Long, String>> {
        @Override
        public NavigableMap<Long, String> readFrom(Counter counter) {
            NavigableMap<Long, String> next = new TreeMap<>();
            counter.titles.tailMap(id, false).entrySet().stream()
                    .limit(5)
                    .forEach(row -> next.put(row.getKey(), row.getValue()));
            return next;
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
                        .commands(Add.class, Fill.class)
                        .queries(Count.class, TitlesAfter.class, Endless.class)
                        .options(options -> options.withDeadline(Duration.ofMinutes(10)))
                        .serve(address.get(0)));
    }

    @Test
    void aClientCanSendOnlyTheLettersOfAClient() throws IOException {
        serve();
        RemoteClient<byte[]> client =
                one.own(RemoteClient.builder(address, ResultCodec.BYTES).connect());

        for (String header : List.of("1L", "2L", "2C", "2D", "1D", "2O", "1C", "1V")) {
            assertThat(failure(client.propose(bytes(header + "[\"Add\",{}]"))))
                    .isInstanceOf(CommandRejectedException.class);
        }
        assertThat(failure(client.propose(bytes("1")))).isInstanceOf(CommandRejectedException.class);
        assertThat(client.read(bytes("1Q[\"Count\",{}]")).join())
                .asString(UTF_8)
                .startsWith("1X");
        assertThat(client.propose(bytes("1T[\"Add\",{}]")).join()).isEqualTo(bytes("1R 1"));
        assertThat(client.read(bytes("1V[\"Count\",{}]")).join()).isEqualTo(bytes("1R 1"));
    }

    @Test
    void aClientFetchesRangesOfKeysAndItsCloseStopsAQuery() throws Exception {
        serve();
        CompletableFuture<Integer> result;
        try (ReplicatedClient<Counter> client = ReplicatedClient.start(address)) {
            client.execute(new Fill()).join();
            List<Long> ids = new ArrayList<>();
            for (var next = client.read(new TitlesAfter(0)).join();
                    !next.isEmpty();
                    next = client.read(new TitlesAfter(next.lastKey())).join()) {
                ids.addAll(next.keySet());
            }
            assertThat(ids).isEqualTo(LongStream.rangeClosed(1, 12).boxed().toList());
            result = client.read(new Endless());
            STARTED.await();
        }

        STOPPED.await();
        assertThat(failure(result)).hasMessageContaining("closed");
    }
}
