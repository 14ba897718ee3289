package io.jangada.verify.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.verify.SourceTree;
import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.LocalCommand;
import io.jangada.verify.process.MemberChannels;
import io.jangada.verify.process.RealCluster;
import io.jangada.verify.process.ServerCommand;
import io.jangada.verify.process.ServerNode;
import io.jangada.verify.process.TreeRemoval;
import io.jangada.verify.process.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Makes the member n3 stop for a reason that no restart removes, and follows the advice in its log. */
@Tag("release")
final class FinalStopTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private final Path folder;
    private final RealCluster cluster;
    private final MemberChannels channels;
    private final Operator operator;
    private final ServerNode third;
    private int logged;

    FinalStopTest(@TempDir Path folder) {
        this.folder = folder;
        cluster = RealCluster.start(3, folder);
        channels = new MemberChannels(cluster.endpoints());
        operator = new Operator(cluster, channels);
        third = cluster.nodes().get(2);
        operator.await(
                "all members are announced",
                2,
                state -> state.getMembership().getMembersList().stream()
                        .allMatch(member -> member.getClientUrlsCount() > 0));
        operator.put(0, "key", "value");
    }

    @AfterEach
    void close() {
        channels.close();
        cluster.close();
    }

    @Test
    void aRemovedMember() throws IOException {
        operator.run("member", "remove", "n3");
        advice(6);
        startThird();
        follow(advice(6));
    }

    @Test
    void anErasedFolder() throws IOException {
        third.kill9();
        TreeRemoval.remove(cluster.dataOf(2));
        startThird();
        advice(6);
        startThird();
        follow(advice(6));
    }

    @ParameterizedTest
    @ValueSource(strings = {"MEMBER", "raft/IDENTITY"})
    void aDamagedFile(String file) throws IOException {
        third.kill9();
        Path damaged = cluster.dataOf(2).resolve(file);
        byte[] bytes = Files.readAllBytes(damaged);
        for (int at = 20; at < bytes.length; at += 4096) {
            bytes[at] ^= 1;
        }
        Files.write(damaged, bytes);
        startThird();
        follow(advice(5));
    }

    @Test
    void aClusterThatWasRecoveredWithoutTheMember() throws IOException {
        cluster.nodes().forEach(node -> node.stop(LIMIT));
        String data = "--data-dir=" + cluster.dataOf(0);
        assertThat(LocalCommand.run("recover", data, "--member=n1", "--yes").exitCode())
                .isZero();
        startFirst(1);
        startThird();
        advice(6);
        startThird();
        follow(advice(6));
    }

    @Test
    void aMajorityWithOlderCopiesOfItsFolders() throws IOException {
        cluster.nodes().forEach(node -> node.stop(LIMIT));
        for (int node = 0; node < 2; node++) {
            copy(cluster.dataOf(node), folder.resolve("copy" + node));
        }
        third.start();
        startFirst(2);
        for (int write = 0; write < 10; write++) {
            operator.run("put", "lost", "value");
        }
        cluster.nodes().forEach(node -> node.stop(LIMIT));
        for (int node = 0; node < 2; node++) {
            TreeRemoval.remove(cluster.dataOf(node));
            Files.move(folder.resolve("copy" + node), cluster.dataOf(node));
        }
        // The terms of these two must pass that of n3, or it would become the leader.
        for (int restart = 0; restart < 3; restart++) {
            cluster.nodes().stream().filter(ServerNode::isRunning).forEach(ServerNode::kill9);
            startFirst(2);
        }
        startThird();
        follow(advice(6));
    }

    private void startFirst(int count) {
        List<ServerNode> first = cluster.nodes().subList(0, count);
        first.forEach(ServerNode::start);
        Waiting.until("the members serve", LIMIT, () -> first.stream().allMatch(ServerNode::isServing), cluster::logs);
    }

    private void startThird() {
        logged = third.log().length();
        third.start();
    }

    /** Waits until n3 has stopped, and returns the only line of its last run that has advice. */
    private String advice(int exitCode) throws IOException {
        int code = third.awaitEnd(LIMIT);
        String log = third.log().substring(logged);
        assertThat(code).as(log).isEqualTo(exitCode);
        assertThat(Files.readString(SourceTree.root().resolve("deploy/debian/jangada.service")))
                .containsPattern("(?m)^RestartPreventExitStatus=.*\\b" + code + "\\b");
        List<String> advice = log.lines()
                .filter(Pattern.compile(" ERROR |^jangada: |^\\s+at |new (node|one|member)")
                        .asPredicate())
                .toList();
        assertThat(advice).as(log).hasSize(1);
        assertThat(advice.get(0)).doesNotContain("join()", "Remove the", "remove this", "new one");
        return advice.get(0);
    }

    private void follow(String advice) throws IOException {
        List<String> commands = Pattern.compile("'jangada (member .*?)'")
                .matcher(advice)
                .results()
                .map(found -> found.group(1))
                .toList();
        assertThat(commands).as(advice).hasSize(1);
        assertThat(advice).containsIgnoringCase("move the folder " + cluster.dataOf(2) + " away");
        Files.move(cluster.dataOf(2), folder.resolve("moved"));
        Path config = operator.saveNewMember(commands.get(0), folder.resolve("new.yaml"));
        List<String> flags = List.of(
                "--config=" + config,
                "--data-dir=" + cluster.dataOf(2),
                "--listen-client-urls=http://" + third.endpoint());
        try (ChildProcess server = ChildProcess.start(
                ServerCommand.server(List.of(), flags), folder, Map.of(), folder.resolve("new.log"))) {
            Waiting.until("the new member serves", LIMIT, () -> server.log().contains("ready to serve"), server::log);
            operator.awaitVoter(2);
            assertThat(operator.get(2, "key")).isEqualTo("value");
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file).toString()));
            }
        }
    }
}
