import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.Jangada;
import io.jangada.MemberList;
import io.jangada.api.*;
import io.jangada.coordination.*;
import io.jangada.core.config.Timing;
import io.jangada.embedded.EmbeddedJangada;
import io.jangada.examples.Counter;
import io.jangada.rocksdb.*;
import java.io.*;
import java.net.URLConnection;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.*;

/**
 * Uses the library, locks and the embedded server in the current folder. The arguments are the number of earlier runs,
 * whose data must still exist, and the first of five free ports. The first run ends as a crash does.
 */
public final class LibraryCheck {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Deque<AutoCloseable> OPEN = new ArrayDeque<>();
    private static long runs;
    private static int port;

    public static void main(String[] args) {
        runs = Long.parseLong(args[0]);
        port = Integer.parseInt(args[1]);
        try {
            counter();
            rocksDb();
            locks();
            embedded();
            while (runs > 0 && !OPEN.isEmpty()) {
                OPEN.pop().close();
            }
        } catch (Throwable e) {
            e.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
        if (runs == 0) {
            Runtime.getRuntime().halt(0);
        }
    }

    private static void counter() throws Exception {
        List<String> all = List.of(address(0), address(1), address(2));
        List<RaftNode<Long>> nodes = new ArrayList<>();
        for (String self : all) {
            nodes.add(start(Jangada.builder(new SnapshotCounter()), all, self));
        }
        // The third snapshot deletes the first one.
        for (int i = 1; i <= 12; i++) {
            RaftNode<Long> node = nodes.get(i % 3);
            check("counter", runs * 12 + i, node.propose(bytes(1)).get());
            node.takeSnapshot().get();
        }
    }

    private static void rocksDb() throws Exception {
        RocksLogic<Long> logic = (command, data) -> {
            long sum = Long.parseLong(Objects.requireNonNullElse(data.get("sum"), "0")) + 1;
            data.put("sum", Long.toString(sum));
            return sum;
        };
        RocksStateMachine<Long> machine = open(RocksStore.open(Path.of("rocks"))).open(GroupId.FIRST, logic);
        RaftNode<Long> node = start(Jangada.builder(machine).closeStateMachine(true), List.of(address(3)), address(3));
        for (int i = 1; i <= 6; i++) {
            check("RocksDB", runs * 6 + i, node.propose(bytes(1)).get());
            node.takeSnapshot().get();
        }
    }

    private static void locks() throws Exception {
        Coordination coordination = open(Coordination.builder()
                .members(address(4))
                .directory(Path.of("locks"))
                .timeToLive(TIMEOUT)
                .newGroupWait(Duration.ZERO)
                .requestTimeout(TIMEOUT)
                .start());
        FencedLock lock = coordination.lock("orders");
        lock.lock();
        check("claims", 1, coordination.claims("").size());
        check("shared counter", runs + 1, coordination.counter("runs").addAndGet(1));
        lock.unlock();
    }

    private static void embedded() throws Exception {
        try (EmbeddedJangada server = EmbeddedJangada.start()) {
            check("revision in memory", 2, put(server));
        }
        EmbeddedJangada server = open(EmbeddedJangada.builder().dataFolder(Path.of("embedded")).start());
        check("revision on disk", runs + 2, put(server));
    }

    /** Puts a key and returns the revision. */
    private static long put(EmbeddedJangada server) throws IOException {
        URLConnection call = server.endpoint().resolve("/v3/kv/put").toURL().openConnection();
        call.setDoOutput(true);
        call.getOutputStream().write("{\"key\":\"YQ==\"}".getBytes(UTF_8));
        String response = new String(call.getInputStream().readAllBytes(), UTF_8);
        return Long.parseLong(response.replaceFirst("(?s).*\"revision\":\"(\\d+)\".*", "$1"));
    }

    private static RaftNode<Long> start(Jangada<Long> builder, List<String> all, String self) throws IOException {
        return open(builder.members(MemberList.of(all).self(self))
                .directory(Path.of(self.replace(':', '-')))
                .timing(Timing.ofMillis(200, 3_000, 6_000))
                .requestTimeout(TIMEOUT)
                .start());
    }

    private static <T extends AutoCloseable> T open(T resource) {
        OPEN.push(resource);
        return resource;
    }

    private static String address(int offset) {
        return "127.0.0.1:" + (port + offset);
    }

    private static byte[] bytes(long number) {
        return ByteBuffer.allocate(8).putLong(number).array();
    }

    private static void check(String name, long expected, long actual) {
        if (actual != expected) {
            throw new AssertionError(name + ": expected " + expected + ", but got " + actual);
        }
    }

    /** Adds snapshots to the counter of the README. */
    private static final class SnapshotCounter implements StateMachine<Long> {
        private Counter counter = new Counter();

        @Override
        public Long apply(long index, long term, byte[] command) {
            return counter.apply(index, term, command);
        }

        @Override
        public Optional<StateSnapshot> snapshot() {
            return Optional.of(StateSnapshot.of(bytes(counter.apply(0, 0, bytes(0)))));
        }

        @Override
        public void restore(long index, long term, InputStream state) throws IOException {
            counter = new Counter();
            counter.apply(index, term, state.readAllBytes());
        }
    }
}
