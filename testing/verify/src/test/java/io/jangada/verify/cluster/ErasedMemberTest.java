package io.jangada.verify.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.ports.FreePorts;
import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.MemberChannels;
import io.jangada.verify.process.RealCluster;
import io.jangada.verify.process.ServerCommand;
import io.jangada.verify.process.ServerNode;
import io.jangada.verify.process.TreeRemoval;
import io.jangada.verify.process.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the advice for a member whose data folder was erased. */
@Tag("process")
final class ErasedMemberTest {

    private static final Duration LIMIT = Duration.ofMinutes(2);

    @TempDir
    Path folder = Path.of("");

    @Test
    void theCommandInTheLogReplacesTheMember() throws IOException {
        try (RealCluster cluster = RealCluster.start(3, folder);
                MemberChannels channels = new MemberChannels(cluster.endpoints())) {
            Operator operator = new Operator(cluster, channels);
            operator.await(
                    "all members are announced",
                    0,
                    state -> state.getMembership().getMembersList().stream()
                            .allMatch(member -> member.getClientUrlsCount() > 0));
            operator.put(0, "key", "value");
            ServerNode erased = cluster.nodes().get(2);
            erased.kill9();
            TreeRemoval.remove(cluster.dataOf(2));
            erased.start();
            assertThat(erased.awaitEnd(LIMIT)).isEqualTo(6);

            assertThat(erased.log()).doesNotContain("join()", "member remove", "Remove the member");
            List<String> commands = Pattern.compile("'jangada (member replace .*?)'")
                    .matcher(erased.log())
                    .results()
                    .map(found -> found.group(1))
                    .distinct()
                    .toList();
            assertThat(commands).hasSize(1);
            TreeRemoval.remove(cluster.dataOf(2));
            Path config = operator.saveNewMember(commands.get(0), folder.resolve("new.yaml"));
            List<String> flags = List.of("--config=" + config, "--data-dir=" + cluster.dataOf(2));
            try (ChildProcess server = ChildProcess.start(
                    ServerCommand.server(List.of(), flags), folder, Map.of(), folder.resolve("new.log"))) {
                Waiting.until(
                        "the new member serves", LIMIT, () -> server.log().contains("ready to serve"), server::log);
                operator.awaitVoter(2);
                assertThat(operator.get(2, "key")).isEqualTo("value");
            }
        }
    }

    @Test
    @Tag("release")
    void aLocalClusterStartsAgainWithTheOptionInTheError() throws IOException {
        List<String> dev = new ArrayList<>(ServerCommand.jangada("dev", "--base-port=" + FreePorts.takeRange(30)));
        runUntilReady(dev, "first.log");
        TreeRemoval.remove(folder.resolve("jangada-data/n3/data"));

        assertThat(ChildProcess.run(dev, folder, "", LIMIT).output())
                .contains("n3", "--fresh")
                .doesNotContain("jangada member");

        dev.add("--fresh");
        runUntilReady(dev, "fresh.log");
    }

    private void runUntilReady(List<String> command, String log) {
        try (ChildProcess dev = ChildProcess.start(command, folder, Map.of(), folder.resolve(log))) {
            Waiting.until("the cluster runs", LIMIT, () -> dev.log().contains("/console"), dev::log);
            dev.terminate();
            int _ = dev.awaitExit(LIMIT);
        }
    }
}
