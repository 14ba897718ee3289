package io.jangada.verify.stored;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.ports.FreePorts;
import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.HealthProbe;
import io.jangada.verify.process.LocalCommand;
import io.jangada.verify.process.MemberChannels;
import io.jangada.verify.process.MetricsProbe;
import io.jangada.verify.process.ServerCommand;
import io.jangada.verify.process.TreeRemoval;
import io.jangada.verify.process.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One or three server processes. The folders store URLs with names and fixed ports. So that tests can run at once, a
 * hosts file gives these names loopback addresses that contain the number of a claimed port.
 */
final class ServerProgram implements Program {
    private final Fixture fixture;
    private final List<String> names;
    private final int claimed = FreePorts.next();
    private final Path scratch = Files.createTempDirectory("jangada-stored");
    private final List<ChildProcess> processes = new ArrayList<>();
    private final MemberChannels channels;
    private final EtcdData data;

    ServerProgram(Fixture fixture) throws IOException {
        this.fixture = fixture;
        names = fixture.has("three") ? List.of("n1", "n2", "n3") : List.of("n1");
        channels = new MemberChannels(names.stream().map(this::endpoint).toList());
        data = new EtcdData(fixture, channels.channel(0));
        Files.write(
                scratch.resolve("hosts"),
                names.stream().map(name -> address(name) + " " + name + ".test").toList());
        if (fixture.has("encrypted") && !Files.exists(key())) {
            run(List.of("age-keygen", "-o", key().toString()));
        }
        try {
            for (String name : names) {
                start(name);
            }
            String query = fixture.has("alarm") ? "?exclude=NOSPACE" : "";
            await(() -> names.stream().allMatch(name -> HealthProbe.isHealthy(endpoint(name), query)));
        } catch (IOException | RuntimeException | AssertionError failure) {
            kill();
            close();
            throw failure;
        }
    }

    private void start(String name) throws IOException {
        Path folder = fixture.data().resolve(name);
        String cluster = names.stream()
                .map(each -> each + "=http://" + each + ".test:2399")
                .collect(Collectors.joining(","));
        List<String> flags =
                new ArrayList<>(List.of("--name=" + name, "--data-dir=" + folder, "--initial-cluster=" + cluster));
        boolean startsEpoch = fixture.has("restored") && fixture.isBeingWritten();
        if (!Files.exists(folder) && Files.exists(fixture.backup())) {
            List<String> restore = new ArrayList<>(flags);
            if (fixture.release().isEmpty() && !startsEpoch) {
                restore.add("--keep-revision");
            }
            jangada(restore, "snapshot", "restore", fixture.backup().toString());
        } else if (!Files.exists(folder) && Files.exists(archive())) {
            jangada(withKey(flags), "snapshot", "restore", "file:" + archive(), "--keep-revision=" + !startsEpoch);
        } else if (!Files.exists(folder) && !fixture.has("log")) {
            flags.add("--snapshot-count=10");
        }
        flags.add("--listen-peer-urls=http://" + address(name) + ":2399");
        flags.add("--listen-client-urls=http://" + endpoint(name));
        flags.add("--advertise-client-urls=http://" + name + ".test:2398");
        if (fixture.has("archive")) {
            flags.addAll(List.of("--backup-url=file:" + archive(), "--backup-interval=1s"));
        }
        if (fixture.has("encrypted")) {
            flags.add("--backup-public-key=" + Files.readString(key()).replaceAll("(?s).*(age1\\w+).*", "$1"));
        }
        if (fixture.has("etcd")) {
            flags.add("--backup-format=etcd");
        }
        if (fixture.has("owners")) {
            // Unlike simple tokens, these stay valid for as long as the fixture is in use.
            Path secret = Files.writeString(scratch.resolve("jwt"), "the key of the tokens in the fixtures");
            flags.add("--auth-token=jwt,sign-method=HS256,ttl=876000h,priv-key=" + secret);
        }
        if (fixture.has("wal")) {
            flags.add("--wal-dir=" + fixture.data().resolve("wal"));
        }
        List<String> options = List.of("-Djdk.net.hosts.file=hosts", "-Djangada.password.rounds=5000");
        List<String> main = fixture.has("cb6540c")
                ? List.of("io.jangada.server.cli.Main", "server")
                : List.of("io.jangada.server.command.ServerMain");
        List<String> command =
                fixture.release().isEmpty() ? ServerCommand.server(options, flags) : released(options, main, flags);
        processes.add(ChildProcess.start(command, scratch, Map.of(), scratch.resolve(name + ".log")));
    }

    private List<String> released(List<String> options, List<String> main, List<String> arguments) {
        List<String> java = List.of(ServerCommand.java(), ServerCommand.SHORT_RUN, "-cp", fixture.release());
        return Stream.of(java, options, main, arguments).flatMap(List::stream).toList();
    }

    private void jangada(List<String> flags, String... words) {
        List<String> all = Stream.concat(Stream.of(words), flags.stream()).toList();
        if (fixture.release().isEmpty()) {
            succeed(LocalCommand.run(all.toArray(String[]::new)));
        } else {
            run(released(List.of(), List.of("io.jangada.cli.Main"), all));
        }
    }

    private void run(List<String> command) {
        succeed(ChildProcess.run(command, scratch, "", Fixture.LIMIT));
    }

    private static void succeed(ChildProcess.Finished command) {
        assertThat(command.exitCode()).as(command.output()).isZero();
    }

    private List<String> withKey(List<String> flags) {
        return fixture.has("encrypted")
                ? Stream.concat(flags.stream(), Stream.of("--identity=" + key()))
                        .toList()
                : flags;
    }

    private String address(String name) {
        return "127." + (10 + names.indexOf(name)) + "." + claimed / 256 + "." + claimed % 256;
    }

    private String endpoint(String name) {
        return address(name) + ":2398";
    }

    private Path archive() {
        return fixture.folder().resolve("archive");
    }

    private Path key() {
        return fixture.folder().resolve("backup.key");
    }

    @Override
    public void writeStart() throws Exception {
        // Releases choose their newest formats in periodic jobs.
        Thread.sleep(3_000);
        data.writeStart();
    }

    @Override
    public void writeTail() throws Exception {
        data.writeTail();
        if (fixture.has("pruned")) {
            pruneFirstTimeline();
        }
        if (fixture.has("archive") && !fixture.has("killed")) {
            // An idle cluster writes marks.
            Thread.sleep(4_000);
        }
    }

    private void pruneFirstTimeline() throws IOException {
        try (Stream<Path> timelines = Files.list(archive())) {
            Path first = timelines.sorted().findFirst().orElseThrow().getFileName();
            List<String> flags = List.of("--timeline=" + first, "--backup-interval=1s", "--yes");
            jangada(flags, "backup", "prune", "file:" + archive());
        }
    }

    @Override
    public void add(String text) {
        data.add(text);
    }

    @Override
    public List<String> content() throws IOException {
        List<String> content = new ArrayList<>();
        for (String name : names) {
            new EtcdData(fixture, channels.channel(names.indexOf(name)))
                    .content()
                    .forEach(line -> content.add(name + " " + line));
        }
        if (fixture.has("pruned")) {
            // This command fails if a timeline is missing without a record.
            jangada(List.of(), "backup", "list", "file:" + archive());
        }
        return content;
    }

    @Override
    public void backUp(Path file) throws IOException {
        data.backUp(file);
    }

    @Override
    public void kill() {
        processes.forEach(ChildProcess::kill9);
        processes.clear();
    }

    private void await(BooleanSupplier condition) {
        Waiting.until("the servers", Fixture.LIMIT, () -> condition.getAsBoolean() || hasEnded(), this::logs);
        assertThat(hasEnded()).as(this::logs).isFalse();
    }

    private boolean hasEnded() {
        return !processes.stream().allMatch(ChildProcess::isAlive);
    }

    private String logs() {
        return processes.stream().map(ChildProcess::log).collect(Collectors.joining("\n"));
    }

    /** Stops the servers. With an archive, it deletes their folders, so that the next start restores them. */
    @Override
    public void close() {
        boolean archives = fixture.has("archive") && !processes.isEmpty();
        try {
            channels.close();
            await(() -> !archives
                    || Objects.equals(MetricsProbe.read(endpoint("n1")).get("jangada_backup_lag_seconds"), 0.0));
            processes.forEach(ChildProcess::terminate);
            for (ChildProcess process : processes) {
                assertThat(process.awaitExit(Fixture.LIMIT)).as(this::logs).isZero();
            }
            if (archives && fixture.release().isEmpty()) {
                jangada(withKey(List.of()), "backup", "verify", "--all", "file:" + archive());
            }
            if (archives) {
                TreeRemoval.remove(fixture.data());
            }
        } finally {
            kill();
            TreeRemoval.remove(scratch);
        }
    }
}
