package io.jangada.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.ports.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/**
 * Three processes of one example, started as a user starts them: with the addresses of all nodes as arguments. They use
 * free ports of the loopback address and a temporary folder.
 */
final class ExampleGroup implements AutoCloseable {
    private static final int NODES = 3;

    private final Class<?> program;
    private final Path folder;
    private final List<String> addresses;
    private final IntFunction<List<String>> arguments;
    private final List<Node> nodes = new ArrayList<>();

    /** A process, and the lines that it has printed. */
    private record Node(Process process, BlockingQueue<String> lines) {}

    ExampleGroup(Class<?> program, Path folder) throws IOException {
        this(program, folder, id -> List.of());
    }

    /** Starts a program that has further arguments, which depend on the number of the node. */
    ExampleGroup(Class<?> program, Path folder, IntFunction<List<String>> arguments) throws IOException {
        this.arguments = arguments;
        this.program = program;
        this.folder = folder;
        this.addresses = FreePorts.addresses(NODES);
        for (int id = 1; id <= NODES; id++) {
            nodes.add(start(id));
        }
    }

    private Node start(int id) throws IOException {
        // Surefire passes the class path in a jar and keeps the real one in a property.
        String classPath = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx128m",
                "-Djava.io.tmpdir=" + folder,
                "-XX:+UseSerialGC",
                "@" + Path.of("../config/short-runs.options").toAbsolutePath(),
                "-cp",
                classPath,
                program.getName(),
                addresses.get(id - 1)));
        command.add(String.join(",", addresses));
        command.addAll(arguments.apply(id));
        Process process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectError(ProcessBuilder.Redirect.appendTo(log(id).toFile()))
                .start();
        BlockingQueue<String> lines = new LinkedBlockingQueue<>();
        Thread reader = new Thread(
                () -> process.inputReader(StandardCharsets.UTF_8).lines().forEach(lines::add));
        reader.setDaemon(true);
        reader.start();
        return new Node(process, lines);
    }

    private Path log(int id) {
        return folder.resolve("log-" + id);
    }

    /** Types a line into a node, from 1 to 3, and returns the line that it prints. */
    String type(int id, String line) throws Exception {
        Node node = nodes.get(id - 1);
        node.process()
                .outputWriter(StandardCharsets.UTF_8)
                .append(line)
                .append('\n')
                .flush();
        return nextLine(id, "answer to " + line);
    }

    /** Waits for the next line that a node prints. The subject describes it in a failure. */
    String nextLine(int id, String subject) throws InterruptedException {
        String answer = nodes.get(id - 1).lines().poll(60, TimeUnit.SECONDS);
        assertThat(answer)
                .as(() -> subject + " of node " + id + "; its log: " + read(log(id)))
                .isNotNull();
        return String.valueOf(answer);
    }

    /** Kills a node without warning. */
    void kill(int id) {
        nodes.get(id - 1).process().destroyForcibly().onExit().join();
    }

    /** Returns the data folder of a node whose program uses this prefix. */
    Path folderOf(String prefix, int id) {
        return folder.resolve(prefix + addresses.get(id - 1).replace(':', '-'));
    }

    /** Starts a killed node with its previous data. */
    void restart(int id) throws IOException {
        nodes.set(id - 1, start(id));
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        for (int id = 1; id <= nodes.size(); id++) {
            kill(id);
        }
    }
}
