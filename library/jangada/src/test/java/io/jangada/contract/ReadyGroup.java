package io.jangada.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.jangada.Jangada;
import io.jangada.LocalNetwork;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.core.config.Timing;
import io.jangada.core.model.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.helpers.MessageFormatter;

/** Three members and their log lines. Their ids are unique in the process, because tests run concurrently. */
final class ReadyGroup implements AutoCloseable {
    static final Timing TIMING = Timing.ofMillis(30, 150, 300);
    private static final AtomicLong IDS = new AtomicLong(0x7ead000);

    final LocalNetwork network = new LocalNetwork();
    private final long base = IDS.addAndGet(16);
    private final Path folder;
    private final Map<Integer, RaftNode<String>> nodes = new TreeMap<>();
    private final Queue<String> lines = new ConcurrentLinkedQueue<>();
    private final LoggerContext context;

    /** A filter sees all lines, although concurrent tests change the levels of the loggers. */
    private final TurboFilter recorder = new TurboFilter() {
        @Override
        public FilterReply decide(
                Marker marker, Logger source, Level level, String format, Object[] values, Throwable cause) {
            if (format != null && level.isGreaterOrEqual(Level.INFO)) {
                lines.add(level + " "
                        + MessageFormatter.arrayFormat(format, values).getMessage());
            }
            return FilterReply.NEUTRAL;
        }
    };

    ReadyGroup(Path folder) {
        this.folder = folder;
        // SLF4J returns substitutes while another thread initializes it.
        while (!(LoggerFactory.getLogger("io.jangada") instanceof Logger)) {
            Thread.onSpinWait();
        }
        context = ((Logger) LoggerFactory.getLogger("io.jangada")).getLoggerContext();
        recorder.start();
        context.addTurboFilter(recorder);
    }

    static void await(BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            Thread.sleep(5);
        }
    }

    NodeId id(int member) {
        return NodeId.of(base + member);
    }

    RaftNode<String> node(int member) {
        return requireNonNull(nodes.get(member));
    }

    RaftNode<String> restart(int member, StateMachine<String> machine, String skipEntries) throws IOException {
        stop(member);
        Jangada<String> builder = Jangada.builder(machine)
                .network(network)
                .self(id(member).value(), "n" + member + ":1")
                .directory(folder.resolve("n" + member))
                .timing(TIMING)
                .requestTimeout(Duration.ofMinutes(1))
                .skipEntries(skipEntries);
        for (int peer = 1; peer <= 3; peer++) {
            if (peer != member) {
                builder.peer(id(peer).value(), "n" + peer + ":1");
            }
        }
        nodes.put(member, (member > 3 ? builder.join() : builder).start());
        return node(member);
    }

    void stop(int member) {
        RaftNode<String> node = nodes.remove(member);
        if (node != null) {
            node.close();
        }
    }

    void stopAll() {
        List.copyOf(nodes.keySet()).forEach(this::stop);
    }

    String send(int member, String command) {
        return node(member).propose(command.getBytes(UTF_8)).join();
    }

    /** Returns the lines that contain the text. Each starts with its level. */
    List<String> lines(String text) {
        return lines.stream().filter(line -> line.contains(text)).toList();
    }

    List<String> linesOf(int member, String text) {
        return lines(text).stream()
                .filter(line -> line.contains("node " + id(member)))
                .toList();
    }

    String awaitLine(int member, String text) throws InterruptedException {
        await(() -> !linesOf(member, text).isEmpty());
        return linesOf(member, text).get(0);
    }

    boolean hasFile(int member, String prefix) {
        return Stream.of(requireNonNull(folder.resolve("n" + member).toFile().list()))
                .anyMatch(name -> name.startsWith(prefix));
    }

    void clearLines() {
        lines.clear();
    }

    @Override
    public void close() {
        stopAll();
        context.getTurboFilterList().remove(recorder);
    }
}
