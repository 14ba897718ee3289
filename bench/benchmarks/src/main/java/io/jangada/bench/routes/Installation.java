package io.jangada.bench.routes;

import io.jangada.bench.etcd.EtcdCluster;
import io.jangada.bench.etcd.ServerProgram;
import io.jangada.bench.run.Contender;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The programs of a measured system, and the folder for their files. */
record Installation(Contender contender, Path folder) {
    /** Returns the launcher of an installation. That of the source tree first looks for changed files. */
    List<String> jangada(String... arguments) throws IOException {
        return concat(
                List.of(
                        "env",
                        "JANGADA_SERVER_JAR=" + contender.jar("server/server"),
                        "JANGADA_CLI_JAR=" + contender.jar("server/cli"),
                        contender
                                .checkout()
                                .resolve("deploy/archive/bin/jangada")
                                .toString()),
                arguments);
    }

    /** Returns {@code jangada} or {@code etcdctl}. Both start through {@code env}, so that its time counts for both. */
    List<String> commandLine(String... arguments) throws IOException {
        return contender.isJangada() ? jangada(arguments) : concat(List.of("env", "etcdctl"), arguments);
    }

    List<String> server(String... flags) throws IOException {
        List<String> program = contender.isJangada() ? jangada("etcd") : List.of("env", "etcd");
        return concat(concat(program, "--quota-backend-bytes=" + ServerProgram.QUOTA_BYTES), flags);
    }

    EtcdCluster startCluster() throws IOException {
        return EtcdCluster.start(server(), folder);
    }

    /** Runs a command to its end. It must succeed, and its output must contain the expected string. */
    static void run(List<String> command, String expected) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        // Settings for other clusters.
        builder.environment().keySet().removeIf(name -> name.matches("ETCD(CTL)?_.*|JANGADA_ENDPOINTS"));
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0 || !output.contains(expected)) {
            throw new IOException("'" + String.join(" ", command) + "' has failed: " + output);
        }
    }

    static List<String> concat(List<String> first, String... rest) {
        return Stream.concat(first.stream(), Stream.of(rest)).toList();
    }
}
