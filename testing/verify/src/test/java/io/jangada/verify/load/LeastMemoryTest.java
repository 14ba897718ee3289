package io.jangada.verify.load;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.jangada.etcd.rpc.DeleteRangeRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.ports.FreePorts;
import io.jangada.seeds.Seeds;
import io.jangada.verify.load.IndexFiller.Shape;
import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.HealthProbe;
import io.jangada.verify.process.LocalCommand;
import io.jangada.verify.process.MemberChannels;
import io.jangada.verify.process.StartScript;
import io.jangada.verify.process.TreeRemoval;
import io.jangada.verify.process.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Fills three servers with the least memory to their alarm, follows its advice, and fills them again. One member misses
 * the second part, so it replaces a full index by another one. No server may end. The seed chooses the shapes of the
 * data and the fault, but not the timing.
 */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("process")
final class LeastMemoryTest {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final Duration CALL_LIMIT = Duration.ofSeconds(30);
    private static final List<Integer> ALL = List.of(0, 1, 2);
    private static final int CLIENTS = 8;

    private final Path folder;
    private final List<Integer> ports = FreePorts.take(6);
    private final List<String> endpoints =
            ALL.stream().map(member -> "127.0.0.1:" + ports.get(member)).toList();
    private final Map<Integer, ChildProcess> servers = new HashMap<>();
    private final MemberChannels channels = new MemberChannels(endpoints);
    private final ExecutorService clients = Executors.newFixedThreadPool(CLIENTS);
    private final Random random = new Random();
    private List<String> snapshotFlags = List.of();

    private enum Fault {
        KILL,
        PAUSE,
        REPLACE
    }

    LeastMemoryTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @AfterEach
    void close() {
        clients.shutdownNow();
        channels.close();
        servers.values().forEach(ChildProcess::close);
    }

    @Test
    void oneSeed() {
        run(0);
    }

    /** {@code -Djangada.firstSeed} and {@code -Djangada.seeds} select other seeds. */
    static LongStream seeds() {
        long first = Long.getLong("jangada.firstSeed", 1);
        return LongStream.range(first, first + Long.getLong("jangada.seeds", Seeds.count(50)));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("long")
    void manySeeds(long seed) {
        run(seed);
    }

    private void run(long seed) {
        random.setSeed(new SplittableRandom(seed).nextLong());
        Fault fault = Fault.values()[random.nextInt(3)];
        int victim = random.nextInt(3);
        boolean bySnapshot = random.nextInt(3) > 0;
        snapshotFlags = bySnapshot ? List.of("--snapshot-count=100", "--snapshot-catchup-entries=10") : List.of();
        System.out.println("seed " + seed + ": " + fault + " n" + victim + " " + snapshotFlags);
        ALL.forEach(member -> start(member, "--initial-cluster=" + cluster()));
        awaitHealth(ALL);
        fill(ALL);
        List<Integer> others = ALL.stream().filter(member -> member != victim).toList();
        awaitCurrent(victim);
        if (fault == Fault.PAUSE) {
            server(victim).pause();
        } else {
            server(victim).kill9();
            servers.remove(victim);
        }
        followAdvice(others);
        fill(others);
        recover(fault, victim, others);
        awaitCurrent(victim);
        int restarted = random.nextInt(3);
        server(restarted).kill9();
        start(restarted, "--initial-cluster=" + cluster());
        awaitCurrent(restarted);
        followAdvice(ALL);
        awaitCommand(ALL, "put", "after", "the alarm");
        assertThat(logs()).doesNotContain("MemoryError", " ERROR ");
    }

    private void recover(Fault fault, int victim, List<Integer> others) {
        switch (fault) {
            case PAUSE -> server(victim).resume();
            case KILL -> start(victim, "--initial-cluster=" + cluster());
            case REPLACE -> {
                TreeRemoval.remove(folder.resolve("n" + victim));
                awaitCommand(others, "member", "remove", "n" + victim);
                awaitCommand(others, "member", "add", "n" + victim, "--peer-url", peerUrl(victim));
                start(victim, "--initial-cluster=" + cluster(), "--initial-cluster-state=existing");
            }
        }
    }

    private void fill(List<Integer> members) {
        List<Shape> all = new ArrayList<>(List.of(Shape.values()));
        Collections.shuffle(all, random);
        List<Shape> shapes = all.subList(0, 1 + random.nextInt(3));
        System.out.println("filling with " + shapes);
        CompletableFuture<?> full = CompletableFuture.allOf(IntStream.range(0, CLIENTS)
                .mapToObj(client -> new IndexFiller(channels, members, shapes, new Random(random.nextLong())))
                .map(filler -> CompletableFuture.runAsync(filler::run, clients))
                .toArray(CompletableFuture<?>[]::new));
        await("a full index", full::isDone);
        full.join();
        await(
                "the alarm",
                () -> channels.status(members.get(0), CALL_LIMIT).getErrorsList().stream()
                        .anyMatch(error -> error.contains("NOSPACE") && error.contains("jangada del")));
    }

    /** Deletes all keys or half of them. */
    private void followAdvice(List<Integer> members) {
        DeleteRangeRequest deletion = DeleteRangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("k"))
                .setRangeEnd(ByteString.copyFrom(random.nextInt(4) > 0 ? new byte[] {'l'} : new byte[] {'k', -128}))
                .build();
        await(
                "the deletion",
                () -> channels.kv(members.get(0), CALL_LIMIT)
                        .deleteRange(deletion)
                        .hasHeader());
        awaitHealth(members);
    }

    private void start(int member, String... membership) {
        List<String> command = new ArrayList<>(StartScript.command(
                "server",
                "--name=n" + member,
                "--data-dir=" + folder.resolve("n" + member),
                "--listen-client-urls=http://" + endpoints.get(member),
                "--listen-peer-urls=" + peerUrl(member),
                "--election-timeout=1000"));
        command.addAll(List.of(membership));
        command.addAll(snapshotFlags);
        Path log = folder.resolve("n" + member + ".log");
        String options = Boolean.getBoolean("jangada.long") ? "" : "-XX:TieredStopAtLevel=1";
        servers.put(
                member,
                ChildProcess.start(
                        command, folder, Map.of("JANGADA_MEMORY", "256m", "JANGADA_JAVA_OPTS", options), log));
    }

    private ChildProcess server(int member) {
        return Objects.requireNonNull(servers.get(member));
    }

    private String cluster() {
        return ALL.stream().map(member -> "n" + member + "=" + peerUrl(member)).collect(Collectors.joining(","));
    }

    private String peerUrl(int member) {
        return "http://127.0.0.1:" + ports.get(3 + member);
    }

    private ChildProcess.Finished command(List<Integer> members, String... words) {
        List<String> all = new ArrayList<>(List.of(words));
        all.add("--endpoints=" + members.stream().map(endpoints::get).collect(Collectors.joining(",")));
        all.add("--timeout=60000");
        return LocalCommand.run(all.toArray(String[]::new));
    }

    private void awaitCommand(List<Integer> members, String... words) {
        await(String.join(" ", words), () -> command(members, words).exitCode() == 0);
    }

    private void awaitHealth(List<Integer> members) {
        await("healthy members", () -> members.stream().map(endpoints::get).allMatch(HealthProbe::isHealthy));
    }

    private void awaitCurrent(int member) {
        RangeRequest read =
                RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
        await("n" + member + " has caught up", () -> {
            channels.connectAgain(member);
            return channels.kv(member, CALL_LIMIT).range(read).hasHeader();
        });
    }

    /** Waits for a condition, whose calls may fail meanwhile. Fails as soon as a server has ended. */
    private void await(String what, BooleanSupplier condition) {
        BooleanSupplier checked = () -> {
            assertThat(servers.values()).as(this::logs).allMatch(ChildProcess::isAlive);
            try {
                return condition.getAsBoolean();
            } catch (StatusRuntimeException e) {
                return false;
            }
        };
        Waiting.until(what, LIMIT, checked, this::logs);
    }

    private String logs() {
        return servers.values().stream().map(ChildProcess::log).collect(Collectors.joining("\n----\n"));
    }
}
