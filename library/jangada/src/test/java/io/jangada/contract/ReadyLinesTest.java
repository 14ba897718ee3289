package io.jangada.contract;

import static io.jangada.rig.Outcomes.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.RaftHost;
import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(120)
class ReadyLinesTest {
    @RegisterExtension
    final ReadyGroup group = new ReadyGroup();

    /** Has no digest in version 0, and fails to read it in version 9. */
    private record Release(int stateMachineVersion) implements StateMachine<String> {
        @Override
        public String apply(long index, long term, byte[] command) {
            return "";
        }

        @Override
        public Optional<StateSnapshot> stateForDigest() {
            assertThat(stateMachineVersion).isNotEqualTo(9);
            return stateMachineVersion == 0 ? Optional.empty() : Optional.of(StateSnapshot.of(new byte[1]));
        }
    }

    @ParameterizedTest
    @CsvSource({"0,0,", "1,0,", "1,1,", "1,2,another digestFormat()", "0,1,no digest", "0,9,its own digest"})
    void aRestartedMemberSaysWhetherItWasCompared(int others, int own, String reason) throws Exception {
        group.restart(1, new Release(others), "");
        group.restart(2, new Release(others), "");
        group.send(1, "a");
        group.restart(3, new Release(own), "");
        String line = group.awaitLine(3, "is ready");
        if (reason == null) {
            assertThat(line).startsWith("INFO").endsWith("is ready");
        } else {
            assertThat(line).startsWith("WARN").contains("not compared", reason);
        }
    }

    private RaftHost host(int member, int version, List<RaftNode<String>> nodes) throws IOException {
        RaftHost host = group.host(group.id(member).value()).start();
        for (int id = 1; id <= 5; id++) {
            nodes.add(host.group(new GroupId(id), new Release(version))
                    .peer(
                            group.id(3 - member).value(),
                            group.address(group.id(3 - member).value()))
                    .requestTimeout(Duration.ofMinutes(1))
                    .start());
        }
        return host;
    }

    @Test
    void aHostLogsOneWarningForAllItsGroups() throws Exception {
        List<RaftNode<String>> nodes = new ArrayList<>();
        RaftHost one = host(1, 1, nodes);
        try (one) {
            RaftHost two = host(2, 1, new ArrayList<>());
            try (two) {
                nodes.forEach(node -> node.propose(new byte[1]).join());
            }
            group.clearLines();
            nodes.clear();
            RaftHost upgraded = host(2, 2, nodes);
            try (upgraded) {
                until(() -> nodes.stream().allMatch(node -> node.status().ready()));
                until(() -> !group.lines("this host is ready in all its 5 running groups")
                        .isEmpty());
                group.awaitLine(2, "not compared");
                assertThat(group.linesOf(2, "not compared"))
                        .singleElement()
                        .asString()
                        .startsWith("WARN");
            }
        }
    }
}
