package io.jangada.verify.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.jangada.etcd.admin.MemberState;
import io.jangada.etcd.admin.StateResponse;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.LocalCommand;
import io.jangada.verify.process.MemberChannels;
import io.jangada.verify.process.RealCluster;
import io.jangada.verify.process.ServerNode;
import io.jangada.verify.process.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Runs {@code jangada} commands against a cluster and observes the result. */
final class Operator {
    private static final Duration COMMAND_LIMIT = Duration.ofSeconds(60);
    private static final Duration LOOK_LIMIT = Duration.ofSeconds(5);
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final RealCluster cluster;
    private final MemberChannels channels;

    Operator(RealCluster cluster, MemberChannels channels) {
        this.cluster = cluster;
        this.channels = channels;
    }

    /** Runs a command with the endpoints of all running nodes. Requires success and returns the output. */
    String run(String... words) {
        ChildProcess.Finished finished = tryTo(words);
        assertThat(finished.exitCode())
                .as("%s: %s%n%s", String.join(" ", words), finished.output(), cluster.logs())
                .isZero();
        return finished.output();
    }

    /** Runs a command that adds a member, and saves the configuration that it prints in this file. */
    Path saveNewMember(String command, Path file) throws IOException {
        String printed = run(command.split(" ", -1));
        return Files.writeString(file, printed.replaceAll("(?s).*on its machine:(.*)Check the paths.*", "$1"));
    }

    ChildProcess.Finished tryTo(String... words) {
        List<String> all = new ArrayList<>(List.of(words));
        String endpoints = String.join(
                ",",
                cluster.nodes().stream()
                        .filter(ServerNode::isRunning)
                        .map(ServerNode::endpoint)
                        .toList());
        all.addAll(List.of("--endpoints", endpoints, "--timeout", "60000"));
        return LocalCommand.run(all.toArray(String[]::new));
    }

    void put(int node, String key, String value) {
        long revision = channels.kv(node, COMMAND_LIMIT)
                .put(PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setValue(ByteString.copyFromUtf8(value))
                        .build())
                .getHeader()
                .getRevision();
        assertThat(revision).isPositive();
    }

    String get(int node, String key) {
        return channels.kv(node, COMMAND_LIMIT)
                .range(RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .build())
                .getKvs(0)
                .getValue()
                .toStringUtf8();
    }

    /** Returns the state of a node and its view of the membership, or empty if it does not answer. */
    Optional<StateResponse> look(int node) {
        try {
            return Optional.of(channels.state(node, LOOK_LIMIT));
        } catch (StatusRuntimeException e) {
            channels.connectAgain(node);
            return Optional.empty();
        }
    }

    /** Waits until the state of a node meets a condition. */
    void await(String what, int node, Predicate<StateResponse> expected) {
        Waiting.until(what, LIMIT, () -> look(node).filter(expected).isPresent(), cluster::logs);
    }

    /** Waits until a node reports that it is a voter and that no membership change is in progress. */
    void awaitVoter(int node) {
        await(
                nameOf(node) + " is a voter",
                node,
                state -> !state.getMembership().getJoint()
                        && state.getMembership().getMembersList().stream()
                                .anyMatch(member ->
                                        member.getId() == state.getHeader().getMemberId() && member.getVoter()));
    }

    String nameOf(int node) {
        return cluster.nodes().get(node).name();
    }

    static List<String> names(StateResponse state) {
        return state.getMembership().getMembersList().stream()
                .map(MemberState::getName)
                .sorted()
                .toList();
    }
}
