package io.jangada.verify.clients;

import static org.junit.jupiter.api.Assumptions.abort;

import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.InteractiveProcess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** A Python program that makes the calls through {@code python3-etcd3} or {@code python3-etcd3gw}. */
final class PythonClient implements TestedClient {
    /** The Python of Debian, which has the packages. */
    private static final String PYTHON = "/usr/bin/python3";

    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final InteractiveProcess process;
    private int answers;

    /** Starts the program. These clients connect to one member only. */
    PythonClient(String library, String endpoint, Path folder) throws IOException {
        Path program = folder.resolve(library + "_commands.py");
        try (InputStream source = Objects.requireNonNull(
                PythonClient.class.getResourceAsStream("/clients/commands.py"), "the program is on the class path")) {
            Files.copy(source, program);
        }
        String[] address = endpoint.split(":", 2);
        process = InteractiveProcess.start(
                command(program.toString(), library, address[0], address[1]), folder, library + ".log");
    }

    /** Skips the test if Python does not find a library. */
    static void require(String library, Path folder) {
        String check = "import importlib.util, sys; sys.exit(importlib.util.find_spec('" + library + "') is None)";
        if (!Files.isExecutable(Path.of(PYTHON))
                || ChildProcess.run(command("-c", check), folder, "", LIMIT).exitCode() != 0) {
            abort("a client is not installed (package python3-" + library + ")");
        }
    }

    /**
     * Returns a command that lets Python use its own Protocol Buffers, which the generated code of the packages needs.
     */
    static List<String> command(String... arguments) {
        List<String> command = new ArrayList<>(List.of("env", "PROTOCOL_BUFFERS_PYTHON_IMPLEMENTATION=python", PYTHON));
        command.addAll(List.of(arguments));
        return command;
    }

    @Override
    public boolean putAtVersion(String key, long version, String value) throws IOException {
        return ask("put " + key + " " + version + " " + value).equals("True");
    }

    @Override
    public String get(String key) throws IOException {
        return ask("get " + key);
    }

    @Override
    public void watch(String key) throws IOException {
        ask("watch " + key);
    }

    @Override
    public List<String> watched() {
        return process.lines("event .*").stream()
                .map(line -> line.substring("event ".length()))
                .toList();
    }

    @Override
    public List<String> hold(String name, int ttlSeconds) throws IOException {
        return List.of(ask("hold " + name + " " + ttlSeconds).split(" ", -1));
    }

    /** Sends a command and returns the answer. */
    private synchronized String ask(String command) throws IOException {
        process.say(command);
        String answer = process.awaitLine(answers, "(answer|error) .*", LIMIT);
        answers++;
        if (answer.startsWith("error ")) {
            throw new IOException(answer);
        }
        return answer.substring("answer ".length());
    }

    @Override
    public void close() {
        process.close();
    }
}
