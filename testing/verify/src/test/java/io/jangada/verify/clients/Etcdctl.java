package io.jangada.verify.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.EtcdProcess;
import io.jangada.verify.process.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Runs Debian's etcdctl with fixed endpoints. Without etcdctl, the test is skipped. */
final class Etcdctl {
    private static final Duration CALL_LIMIT = Duration.ofSeconds(60);

    private final Path program;
    private final Path folder;
    private final List<String> endpoints;
    private final List<String> options;

    Etcdctl(Path folder, List<String> endpoints) {
        this(folder, endpoints, List.of());
    }

    private Etcdctl(Path folder, List<String> endpoints, List<String> options) {
        this.program = EtcdProcess.programNamed("etcdctl")
                .orElseGet(() -> abort("etcdctl is not installed (package etcd-client)"));
        this.folder = folder;
        this.endpoints = List.copyOf(endpoints);
        this.options = options;
    }

    /** Returns an etcdctl that waits longer than the default of two seconds for a connection and five for an answer. */
    Etcdctl patient() {
        return new Etcdctl(folder, endpoints, List.of("--dial-timeout=50s", "--command-timeout=50s"));
    }

    /** Returns an etcdctl with other endpoints. */
    Etcdctl at(List<String> others) {
        return new Etcdctl(folder, others, options);
    }

    /** Runs a command, which must succeed, and returns its output. */
    String call(String... arguments) {
        return callWithInput("", arguments);
    }

    String callWithInput(String input, String... arguments) {
        ChildProcess.Finished finished = run(input, CALL_LIMIT, arguments);
        assertThat(finished.exitCode())
                .as("etcdctl %s: %s", String.join(" ", arguments), finished.output())
                .isZero();
        return withoutWarnings(finished.output());
    }

    /** Waits until a member lists this many members, all of them started. They announce themselves after they serve. */
    void awaitStartedMembers(int count) {
        Waiting.until(
                count + " started members",
                CALL_LIMIT,
                () -> call("member", "list").matches("(.*, started, .*\n){" + count + "}"),
                () -> call("member", "list"));
    }

    /** Removes the log lines that etcdctl prints when it repeats a request. */
    static String withoutWarnings(String output) {
        return output.replaceAll("(?m)^\\{\"level\":.*\\R", "");
    }

    /** Runs a command, which must fail, and returns its output. */
    String fail(String... arguments) {
        ChildProcess.Finished finished = run("", CALL_LIMIT, arguments);
        assertThat(finished.exitCode())
                .as("etcdctl %s: %s", String.join(" ", arguments), finished.output())
                .isNotZero();
        return finished.output();
    }

    ChildProcess.Finished run(String input, Duration limit, String... arguments) {
        return ChildProcess.run(command(arguments), folder, input, limit);
    }

    /** Starts a command that runs until it is stopped. */
    ChildProcess start(String logName, String... arguments) {
        return ChildProcess.start(command(arguments), folder, Map.of(), folder.resolve(logName));
    }

    private List<String> command(String... arguments) {
        List<String> command = new ArrayList<>(
                List.of("env", "ETCDCTL_API=3", program.toString(), "--endpoints", String.join(",", endpoints)));
        command.addAll(options);
        command.addAll(List.of(arguments));
        return command;
    }
}
