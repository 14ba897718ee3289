package io.jangada.verify.library;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.admin.GroupAdmin;
import io.jangada.examples.Ledger;
import io.jangada.examples.LedgerClient;
import io.jangada.examples.LedgerHost;
import io.jangada.ports.FreePorts;
import io.jangada.remote.RemoteClient;
import io.jangada.remote.RemoteHosts;
import io.jangada.session.ResultCodec;
import io.jangada.verify.SourceTree;
import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.ExtractedLibrary;
import io.jangada.verify.process.ServerCommand;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Grows, splits and shrinks the sharded ledger under load, while hosts and commands are killed. */
@Timeout(900)
@Tag("release")
final class LedgerTest {
    private static final List<String> ACCOUNTS = List.of("ann", "bob", "eve", "ida", "max", "oda", "sam", "zoe");
    private static final Duration LIMIT = Duration.ofMinutes(4);

    private final Random random = new Random(Long.getLong("ledger.seed", 49));
    private final List<String> peers = FreePorts.addresses(4);
    private final List<String> clients = FreePorts.addresses(4);
    private final List<String> admins = FreePorts.addresses(4);
    private final List<ChildProcess> hosts = new ArrayList<>();
    private final AtomicBoolean adding = new AtomicBoolean(true);
    private final Path folder;

    LedgerTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @AfterEach
    void stop() {
        adding.set(false);
        hosts.forEach(ChildProcess::kill9);
    }

    @Test
    void noCommandIsLostOrDoubled() throws IOException {
        for (int id = 1; id <= 3; id++) {
            hosts.add(startHost(id));
        }
        finish(jangada("group", "create", "1", "--on", "1,2,3"));
        try (RemoteHosts<String> remote =
                RemoteClient.builder(clients, ResultCodec.TEXT).startForHosts()) {
            LedgerClient ledger = new LedgerClient(remote, new ConcurrentSkipListSet<>());
            List<CompletableFuture<Long>> writers = ACCOUNTS.stream()
                    .map(account ->
                            CompletableFuture.supplyAsync(() -> add(ledger, account), task -> new Thread(task).start()))
                    .toList();
            disturb(split("m", "1,2,3"));
            disturb(split("f", "1,2,3"));
            hosts.add(startHost(4));
            disturb(jangada("host", "balance"));
            assertThat(replicas()).containsExactlyInAnyOrder(2, 2, 2, 3);
            disturb(split("r", "1,3,4"));
            disturb(jangada("host", "evacuate", "1"));
            assertThat(replicas()).containsExactly(0, 4, 4, 4);
            assertThat(folder.resolve("ledger-1/raft/groups")).isEmptyDirectory();
            assertThat(folder.resolve("ledger-1/state")).isDirectoryNotContaining(Files::isDirectory);
            hosts.get(0).kill9();

            adding.set(false);
            for (int i = 0; i < ACCOUNTS.size(); i++) {
                long added = writers.get(i).join();
                assertThat(added).isPositive();
                assertThat(ledger.send("add", ACCOUNTS.get(i), "0")).isEqualTo(Long.toString(added));
            }
        }
    }

    /** Each result shows that all earlier commands have taken effect exactly once. */
    private long add(LedgerClient ledger, String account) {
        long added = 0;
        while (adding.get()) {
            assertThat(ledger.send("add", account, "1")).isEqualTo(Long.toString(++added));
            LockSupport.parkNanos(200_000_000);
        }
        return added;
    }

    private List<Integer> replicas() {
        finish(jangada("group", "list"));
        return GroupAdmin.of(admins).hosts(failure -> {}).stream()
                .map(host -> host.replicas().size())
                .toList();
    }

    /** Runs a command three times. The first time, it is killed, and the second time, a host is. */
    private void disturb(List<String> command) {
        try (ChildProcess killed = start(command, "command")) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(700 + random.nextInt(1_500)));
            killed.kill9();
        }
        try (ChildProcess running = start(command, "command")) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(700 + random.nextInt(1_500)));
            int victim = random.nextInt(hosts.size());
            hosts.get(victim).kill9();
            hosts.set(victim, startHost(victim + 1));
            running.awaitExit(LIMIT);
        }
        finish(command);
    }

    /** Repeats a command after a failure, as the manual says. A host may still be starting. */
    private void finish(List<String> command) {
        long begin = System.nanoTime();
        while (true) {
            ChildProcess.Finished run = ChildProcess.run(command, folder, "", LIMIT);
            if (run.exitCode() == 0) {
                return;
            }
            assertThat(Duration.ofNanos(System.nanoTime() - begin))
                    .as(run.output())
                    .isLessThan(LIMIT);
            assertThat(hosts).allMatch(ChildProcess::isAlive);
        }
    }

    private String adminAddresses() {
        return String.join(",", admins.subList(0, hosts.size()));
    }

    private List<String> jangada(String... words) {
        return ServerCommand.jangada(Stream.concat(Stream.of(words), Stream.of("--admin", adminAddresses()))
                .toArray(String[]::new));
    }

    private List<String> split(String name, String members) {
        return java(Ledger.class, String.join(",", clients), "split", name, members, adminAddresses());
    }

    private ChildProcess startHost(int id) {
        return start(
                java(LedgerHost.class, "" + id, peers.get(id - 1), clients.get(id - 1), admins.get(id - 1)),
                "host-" + id);
    }

    private ChildProcess start(List<String> command, String log) {
        return ChildProcess.start(command, folder, Map.of(), folder.resolve(log + ".log"));
    }

    private List<String> java(Class<?> main, String... arguments) {
        // The other libraries of the tests would delay each start.
        Path libraries = SourceTree.root().resolve("examples/target/lib");
        String path = ServerCommand.classPath().stream()
                .filter(jar -> jar.startsWith(libraries.resolveSibling(""))
                        || Files.exists(libraries.resolve(jar.getFileName())))
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator));
        return Stream.concat(
                        Stream.of(
                                ServerCommand.java(),
                                "-Xmx128m",
                                "-XX:+UseSerialGC",
                                ServerCommand.SHORT_RUN,
                                ExtractedLibrary.OPTION,
                                "-Djava.io.tmpdir=" + folder,
                                "-cp",
                                path,
                                main.getName()),
                        Stream.of(arguments))
                .toList();
    }
}
