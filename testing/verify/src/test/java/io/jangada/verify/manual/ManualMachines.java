package io.jangada.verify.manual;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.ports.FreePorts;
import io.jangada.server.JangadaServer;
import io.jangada.server.cluster.ServerEvents;
import io.jangada.server.config.ConfigReader;
import io.jangada.server.config.Setting;
import io.jangada.server.config.Settings;
import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.LocalCommand;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The machines of the manual on loopback. Each printed address stands for a free port, and each printed path for one in
 * a temporary folder. The servers and the commands of {@code jangada} run in this JVM, so exported variables reach them
 * as flags.
 */
final class ManualMachines implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final Pattern ADDRESS = Pattern.compile("10\\.0\\.\\d\\.\\d(:\\d+)?");
    private static final Pattern FILE =
            Pattern.compile("(?<=[ =])((certs|new|rescue)(/\\S+|(?= |$))|n\\d\\.yaml|backup-\\w+|"
                    + "both\\.crt|\\w+\\.db|passwords\\.txt)");
    private static final Set<String> CLIENT_COMMANDS =
            Set.of("status", "put", "get", "member", "transfer", "usage", "user", "auth");

    final Map<String, String> environment = new TreeMap<>();
    /** The answer to questions for a password. */
    String password = "PASSWORD";

    private final Path folder;
    private final Map<String, Integer> ports = new HashMap<>();
    private final Map<Integer, Running> servers = new TreeMap<>();

    private record Running(JangadaServer server, CompletableFuture<Boolean> serving) {}

    private record Events(CompletableFuture<Boolean> ready) implements ServerEvents {
        @Override
        public void serving() {
            ready.complete(true);
        }

        @Override
        public void leader(String leader, long term) {}

        @Override
        public void removed() {}

        @Override
        public void failed(Throwable cause) {
            ready.completeExceptionally(cause);
        }
    }

    ManualMachines(Path folder) {
        this.folder = folder;
    }

    Path dataOf(int machine) {
        return folder.resolve("data-" + machine);
    }

    /** Returns a printed text with the real addresses and paths of a machine. */
    String real(int machine, String printed) {
        String text = ADDRESS.matcher(printed)
                .replaceAll(address -> address.group(1) == null
                        ? "127.0.0.1"
                        : "127.0.0.1:"
                                + ports.computeIfAbsent(
                                        address.group(),
                                        any -> FreePorts.take(1).get(0)));
        return FILE.matcher(text.replace("jangada certs", "jangada\tcerts"))
                .replaceAll(file -> Matcher.quoteReplacement(folder + "/" + file.group()))
                .replace("/var/lib/jangada", dataOf(machine).toString())
                .replace("/var/lib/etcd-new", folder.resolve("etcd-" + machine).toString());
    }

    /** Lets a printed host stand for the ports of another one. */
    void rename(String host, String other) {
        for (String port : List.of(":2379", ":2380")) {
            ports.put(host + port, requireNonNull(ports.get(other + port)));
        }
    }

    void configure(int machine, String yaml) throws IOException {
        Files.writeString(folder.resolve("n" + machine + ".yaml"), real(machine, yaml));
    }

    /** Runs a printed command on a machine, requires its success, and returns its output. */
    String run(int machine, String printed) throws IOException {
        ChildProcess.Finished finished = tryTo(machine, printed);
        assertThat(finished.exitCode()).as("%s%n%s", printed, finished.output()).isZero();
        return finished.output();
    }

    ChildProcess.Finished tryTo(int machine, String printed) {
        String line = real(machine, printed);
        List<String> words = new ArrayList<>(Arrays.asList(line.strip().split("\\s+", -1)));
        words.replaceAll(word -> word.equals("\"\"") ? "" : word);
        String program = words.remove(0);
        if (program.equals("export")) {
            words.forEach(word -> environment.put(word.split("=", 2)[0], word.split("=", 2)[1]));
            return shell("true");
        } else if (!program.equals("jangada")) {
            String options = program.equals("etcdctl") ? " --dial-timeout 60s --command-timeout 60s" : "";
            return shell(line + options);
        } else if (words.get(0).equals("server")) {
            start(machine, words.subList(1, words.size()));
            return shell("true");
        }
        if (words.get(0).equals("certs") && !words.contains("--dir")) {
            words.addAll(List.of("--dir", folder.resolve("certs").toString()));
        }
        if (CLIENT_COMMANDS.contains(words.get(0)) || words.contains("save")) {
            addVariables(words);
        }
        return line.matches("jangada user (add|passwd) .*")
                ? runWithPassword(words)
                : LocalCommand.run(words.toArray(String[]::new));
    }

    private ChildProcess.Finished runWithPassword(List<String> words) {
        words.add("--interactive=false");
        InputStream original = System.in;
        System.setIn(new ByteArrayInputStream(password.getBytes(StandardCharsets.UTF_8)));
        try {
            return LocalCommand.run(words.toArray(String[]::new));
        } finally {
            System.setIn(original);
        }
    }

    private void addVariables(List<String> words) {
        for (String name : List.of("ENDPOINTS", "CACERT", "CERT", "KEY", "USER")) {
            String flag = "--" + name.toLowerCase(Locale.ROOT);
            String value = environment.get("JANGADA_" + name);
            if (value != null && !words.contains(flag)) {
                words.add(flag + "=" + value + (name.equals("USER") ? ":" + environment.get("JANGADA_PASSWORD") : ""));
            }
        }
        words.add("--timeout=60000");
    }

    private ChildProcess.Finished shell(String line) {
        List<String> command = new ArrayList<>(List.of("env"));
        environment.forEach((name, value) -> command.add(name + "=" + value));
        command.addAll(List.of("sh", "-c", line));
        return ChildProcess.run(command, folder, "", LIMIT);
    }

    private void start(int machine, List<String> words) {
        Settings flags = new Settings();
        flags.put(Setting.REQUEST_TIMEOUT, "60000", "test");
        for (Setting setting : Setting.values()) {
            int at = words.indexOf(setting.flag());
            if (at >= 0) {
                flags.put(setting, setting.isSwitch() ? "true" : words.get(at + 1), "test");
            }
        }
        assertThat(words)
                .filteredOn(word -> word.startsWith("--") && !word.equals("--config"))
                .isSubsetOf(Arrays.stream(Setting.values()).map(Setting::flag).toList());
        int config = words.indexOf("--config");
        Path file = config < 0 ? null : Path.of(words.get(config + 1));
        CompletableFuture<Boolean> serving = new CompletableFuture<>();
        JangadaServer server = JangadaServer.start(ConfigReader.read(file, flags, Map.of()), new Events(serving));
        assertThat(servers.put(machine, new Running(server, serving))).isNull();
    }

    /** Waits until all running servers have served. */
    void awaitServing() {
        servers.forEach((machine, running) ->
                assertThat(running.serving()).as("n" + machine).succeedsWithin(LIMIT.toSeconds(), TimeUnit.SECONDS));
    }

    void stop(int... machines) {
        for (int machine : machines) {
            requireNonNull(servers.remove(machine)).server().close();
        }
    }

    @Override
    public void close() {
        servers.values().forEach(running -> running.server().close());
    }
}
