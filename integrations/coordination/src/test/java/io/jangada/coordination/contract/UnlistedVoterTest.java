package io.jangada.coordination.contract;

import static io.jangada.rig.Outcomes.MINUTE;
import static io.jangada.rig.Outcomes.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.MemberList;
import io.jangada.coordination.Coordination;
import io.jangada.ports.FreePorts;
import io.jangada.rig.RealRig;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A rollout must stop at a voter that has become a client by mistake. */
@Timeout(60)
class UnlistedVoterTest {
    private static final int OFFSET = 4;

    private final int port = FreePorts.takeRange(2 * OFFSET);
    private final List<String> addresses =
            List.of("127.0.0.1:" + port, "127.0.0.1:" + (port + 1), "127.0.0.1:" + (port + 2));

    @RegisterExtension
    final RealRig rig = RealRig.overTcp();

    private final Deque<Coordination> started = new ArrayDeque<>();

    private Coordination start(String self) throws IOException {
        started.push(rig.own(Coordination.builder()
                .members(MemberList.of(addresses).self(self))
                .directory(rig.path("data" + started.size()))
                .clientPortOffset(OFFSET)
                .newGroupWait(Duration.ZERO)
                .timeToLive(Duration.ofHours(1))
                .requestTimeout(MINUTE)
                .node(rig::connect)
                .start()));
        return started.getFirst();
    }

    @Test
    void anInstanceWithAnotherSpellingOfAVoterIsNotConnectedButAClientIs() throws Exception {
        for (String address : addresses) {
            start(address);
        }
        until(() -> started.stream().allMatch(member -> member.status().connected()));
        started.getFirst().close();

        Coordination misspelled = start("localhost:" + (port + 2));
        until(() -> misspelled.status().connected()
                || String.valueOf(misspelled.status().problem()).contains("has a voter"));
        assertThat(misspelled.status().connected()).isFalse();
        assertThat(misspelled.status().problem()).contains(addresses.get(2), "MemberList.self");

        Coordination client = start("localhost:" + (port + 3));
        until(() -> client.status().connected());
        assertThat(client.counter("ids").addAndGet(1)).isOne();

        misspelled.close();
        Coordination corrected = start(addresses.get(2));
        until(() -> corrected.status().connected());
        assertThat(corrected.node()).isPresent();
    }
}
