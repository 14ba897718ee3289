package io.jangada.coordination.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.MemberList;
import io.jangada.coordination.Coordination;
import io.jangada.ports.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A rollout must stop at a voter that has become a client by mistake. */
@Timeout(60)
class UnlistedVoterTest {
    private static final int OFFSET = 4;

    private final int port = FreePorts.takeRange(2 * OFFSET);
    private final List<String> addresses =
            List.of("127.0.0.1:" + port, "127.0.0.1:" + (port + 1), "127.0.0.1:" + (port + 2));
    private final Deque<Coordination> started = new ArrayDeque<>();

    @AfterEach
    void close() {
        started.forEach(Coordination::close);
    }

    private Coordination start(String self, Path folder) throws IOException {
        started.push(Coordination.builder()
                .members(MemberList.of(addresses).self(self))
                .directory(folder.resolve("data" + started.size()))
                .clientPortOffset(OFFSET)
                .newGroupWait(Duration.ZERO)
                .timeToLive(Duration.ofHours(1))
                .requestTimeout(Duration.ofMinutes(1))
                .start());
        return started.getFirst();
    }

    private static void await(BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            Thread.sleep(10);
        }
    }

    @Test
    void anInstanceWithAnotherSpellingOfAVoterIsNotConnectedButAClientIs(@TempDir Path folder) throws Exception {
        for (String address : addresses) {
            start(address, folder);
        }
        await(() -> started.stream().allMatch(member -> member.status().connected()));
        started.getFirst().close();

        Coordination misspelled = start("localhost:" + (port + 2), folder);
        await(() -> misspelled.status().connected()
                || String.valueOf(misspelled.status().problem()).contains("has a voter"));
        assertThat(misspelled.status().connected()).isFalse();
        assertThat(misspelled.status().problem()).contains(addresses.get(2), "MemberList.self");

        Coordination client = start("localhost:" + (port + 3), folder);
        await(() -> client.status().connected());
        assertThat(client.counter("ids").addAndGet(1)).isOne();

        misspelled.close();
        Coordination corrected = start(addresses.get(2), folder);
        await(() -> corrected.status().connected());
        assertThat(corrected.node()).isPresent();
    }
}
