package io.jangada.verify.hosts;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.ports.FreePorts;
import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.ServerCommand;
import io.jangada.verify.process.Waiting;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Four processes that run a {@link TallyHost}, with the ids 1 to 4. Thread-safe. */
final class HostProcesses implements AutoCloseable {
    static final List<Integer> IDS = List.of(1, 2, 3, 4);
    static final Duration PATIENCE = Duration.ofMinutes(3);

    private final Path folder;
    private final List<Integer> ports =
            Stream.generate(() -> FreePorts.takeRange(TallyHost.PORTS)).limit(4).toList();
    private final Map<Integer, ChildProcess> processes = new ConcurrentHashMap<>();
    private volatile boolean closed;

    /** The resources that a host uses at one moment. The heap is measured after a collection. */
    record Usage(long heapBytes, long openFiles, long threads, long diskBytes) {}

    HostProcesses(Path folder) {
        this.folder = folder;
    }

    void start(int id) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                ServerCommand.java(),
                "-Xms128m",
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:+ExitOnOutOfMemoryError",
                ServerCommand.SHORT_RUN,
                "-Dlogback.configurationFile=io/jangada/server/logback.xml",
                "-Djangada.log.level=WARN",
                "-cp",
                ServerCommand.classPath().stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator)),
                TallyHost.class.getName(),
                Integer.toString(id)));
        ports.forEach(port -> command.add(port.toString()));
        Path own = Files.createDirectories(folderOf(id));
        processes.put(id, ChildProcess.start(command, own, Map.of(), folder.resolve("host-" + id + ".log")));
    }

    void kill9(int id) {
        ChildProcess process = processes.remove(id);
        if (process != null) {
            process.kill9();
        }
    }

    List<String> clientAddresses() {
        return ports.stream()
                .map(port -> "127.0.0.1:" + (port + TallyHost.CLIENT_PORT))
                .toList();
    }

    /** Repeats an order, as an operator does while hosts are down, until it succeeds. Returns the answer. */
    String order(int id, String order) {
        AtomicReference<String> last = new AtomicReference<>("");
        Waiting.until(
                "host " + id + " to execute \"" + order + "\"",
                PATIENCE,
                () -> {
                    requireAlive();
                    String answer = send(id, order);
                    last.set(answer);
                    return answer.startsWith("ok ");
                },
                () -> last.get() + logs());
        return String.valueOf(last.get()).substring("ok ".length());
    }

    private String send(int id, String order) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), ports.get(id - 1) + TallyHost.ORDER_PORT)) {
            socket.setSoTimeout((int) PATIENCE.toMillis());
            socket.getOutputStream().write((order + "\n").getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        } catch (IOException e) {
            return e.toString();
        }
    }

    /** Fails if a process has ended without being killed. */
    void requireAlive() {
        if (closed) {
            throw new IllegalStateException("The hosts are closed");
        }
        processes.forEach((id, process) -> {
            if (!process.isAlive() && process.equals(processes.get(id))) {
                throw new AssertionError("Host " + id + " has ended" + logs());
            }
        });
    }

    Usage usage(int id) {
        long heapBytes = Long.parseLong(order(id, "heap"));
        File proc =
                new File("/proc/" + Objects.requireNonNull(processes.get(id)).pid());
        return new Usage(
                heapBytes,
                children(new File(proc, "fd")).size(),
                children(new File(proc, "task")).size(),
                diskBytes(id));
    }

    long diskBytes(int id) {
        return sizeOf(folderOf(id).toFile());
    }

    /** Uses {@link File}, which tolerates that the host deletes files meanwhile. */
    private static long sizeOf(File file) {
        return file.length()
                + children(file).stream().mapToLong(HostProcesses::sizeOf).sum();
    }

    private static List<File> children(File folder) {
        File[] children = folder.listFiles();
        return children == null ? List.of() : List.of(children);
    }

    private Path folderOf(int id) {
        return folder.resolve("host-" + id);
    }

    /** Returns the lines with the level ERROR of all starts of the running hosts. */
    List<String> errors() {
        return processes.values().stream()
                .flatMap(process -> process.log().lines())
                .filter(line -> line.contains(" ERROR ") || line.startsWith("Exception in thread"))
                .toList();
    }

    /** Returns the end of the log of each running host. */
    String logs() {
        StringBuilder text = new StringBuilder();
        processes.forEach((id, process) -> {
            String log = process.log();
            text.append("\n--- host ").append(id).append('\n').append(log.substring(Math.max(0, log.length() - 2_500)));
        });
        return text.toString();
    }

    @Override
    public void close() {
        closed = true;
        IDS.forEach(this::kill9);
    }
}
