package io.jangada.contract;

import static io.jangada.rig.Outcomes.bytes;
import static io.jangada.rig.Outcomes.until;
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
import io.jangada.rig.RealRig;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.helpers.MessageFormatter;

/** Three members and their log lines. Their ids are unique in the process, because tests run concurrently. */
final class ReadyGroup extends RealRig {
    static final Timing TIMING = Timing.ofMillis(30, 150, 300);
    private static final AtomicLong IDS = new AtomicLong(0x7ead000);

    private final long base = IDS.addAndGet(16);
    private final Map<Integer, RaftNode<String>> nodes = new TreeMap<>();
    private final Queue<String> lines = new ConcurrentLinkedQueue<>();
    private final LoggerContext context;
    private boolean founded;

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

    ReadyGroup() {
        super(new LocalNetwork());
        // SLF4J returns substitutes while another thread initializes it.
        while (!(LoggerFactory.getLogger("io.jangada") instanceof Logger)) {
            Thread.onSpinWait();
        }
        context = ((Logger) LoggerFactory.getLogger("io.jangada")).getLoggerContext();
        recorder.start();
        context.addTurboFilter(recorder);
    }

    NodeId id(int member) {
        return NodeId.of(base + member);
    }

    RaftNode<String> node(int member) {
        return requireNonNull(nodes.get(member));
    }

    RaftNode<String> restart(int member, StateMachine<String> machine, String skipEntries) throws IOException {
        if (!founded) {
            found();
        }
        stop(member);
        Jangada<String> builder = node(base + member, machine).timing(TIMING).skipEntries(skipEntries);
        for (int peer = 1; peer <= 3; peer++) {
            if (peer != member) {
                builder.peer(base + peer, address(base + peer));
            }
        }
        nodes.put(member, start(member > 3 ? builder.join() : builder));
        return node(member);
    }

    /** Runs all members once, so that a test can continue with a majority. */
    private void found() throws IOException {
        founded = true;
        for (int member = 1; member <= 3; member++) {
            restart(member, (index, term, command) -> "", "");
        }
        until(() -> nodes.values().stream().allMatch(node -> node.status().ready()));
        stopAll();
        nodes.clear();
        clearLines();
    }

    void stop(int member) {
        RaftNode<String> node = nodes.remove(member);
        if (node != null) {
            node.close();
        }
    }

    String send(int member, String command) {
        return node(member).propose(bytes(command)).join();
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

    String awaitLine(int member, String text) {
        until(() -> !linesOf(member, text).isEmpty());
        return linesOf(member, text).get(0);
    }

    boolean hasFile(int member, String prefix) {
        return Stream.of(requireNonNull(path("n" + (base + member)).toFile().list()))
                .anyMatch(name -> name.startsWith(prefix));
    }

    void clearLines() {
        lines.clear();
    }

    @Override
    public void close() throws IOException {
        super.close();
        context.getTurboFilterList().remove(recorder);
    }
}
