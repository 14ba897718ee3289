package io.jangada.verify.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.LocalCommand;
import io.jangada.verify.process.MetricsProbe;
import io.jangada.verify.process.RealCluster;
import io.jangada.verify.process.ServerCommand;
import io.jangada.verify.process.StartScript;
import io.jangada.verify.process.Waiting;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands for an archive in a folder, as the manual shows them. */
@Timeout(600)
@Tag("process")
final class ArchiveCommandsTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    @TempDir
    Path folder = Path.of("");

    private String url() {
        return "file:" + folder.resolve("archive");
    }

    private List<String> archiveFlags() {
        return List.of("--backup-url=" + url(), "--backup-interval=200ms");
    }

    static String jangada(RealCluster cluster, String... words) {
        return succeed(Stream.concat(
                        Stream.of(words),
                        Stream.of(
                                "--timeout=60000",
                                "--endpoints=" + cluster.endpoints().get(0)))
                .toArray(String[]::new));
    }

    static String succeed(String... words) {
        ChildProcess.Finished finished = LocalCommand.run(words);
        assertThat(finished.exitCode()).as(finished.output()).isZero();
        return finished.output();
    }

    static void awaitArchived(RealCluster cluster) {
        Waiting.until(
                "the archive",
                LIMIT,
                () -> Objects.equals(
                        MetricsProbe.read(cluster.endpoints().get(0)).get("jangada_backup_lag_seconds"), 0.0),
                cluster::logs);
    }

    @Test
    void recoverUndoesADeletionAndOverwritesNoLaterChange() throws IOException {
        try (RealCluster cluster = RealCluster.start(1, 0, folder, archiveFlags())) {
            awaitArchived(cluster);
            for (String key : List.of("/a/1", "/a/2", "/a/3", "/a/same", "/b/1")) {
                jangada(cluster, "put", key, "old");
            }
            String lease = jangada(cluster, "lease", "grant", "600").replaceAll("(?s).*?([0-9a-f]{16}).*", "$1");
            jangada(cluster, "put", "/a/lock", "old", "--lease=" + lease);
            jangada(cluster, "lease", "revoke", lease);
            jangada(cluster, "del", "/a/1", "/a/3");
            jangada(cluster, "put", "/a/3", "wrong");
            jangada(cluster, "put", "/a/new", "new");
            jangada(cluster, "del", "/b/1");
            awaitArchived(cluster);

            assertThat(jangada(cluster, "status")).contains("continuous backup, seen by n1: up to date, revision 12");
            assertThat(succeed("backup", "list", url())).contains("1 to 12");
            assertThat(succeed("backup", "history", url(), "/a/", "--prefix"))
                    .containsSubsequence(
                            "revision 2  /a/1  created, 3 B",
                            "revision 8  /a/lock  deleted with its lease",
                            "revision 9  /a/2  deleted",
                            "revision 10  /a/3  changed")
                    .doesNotContain("/b/1");

            String[] recover = {
                "backup",
                "recover",
                url(),
                "--prefix=/a/",
                "--revision=7",
                "--endpoints=" + cluster.endpoints().get(0),
                "--timeout=60000"
            };
            assertThat(ChildProcess.run(StartScript.command(recover), folder, "", LIMIT)
                            .output())
                    .containsSubsequence(
                            "recreate  /a/1",
                            "overwrite  /a/3",
                            "skip (its lease has ended)  /a/lock",
                            "keep (new)  /a/new",
                            "Nothing was changed")
                    .doesNotContain("/a/same");
            answerAfterAChange(cluster, recover);

            assertThat(jangada(cluster, "get", "/", "--prefix").replace('\n', ' '))
                    .isEqualTo("/a/1 old /a/2 meanwhile /a/3 old /a/new new /a/same old ");
            ChildProcess.Finished partial = recover(cluster, "--revision=7", "--delete-new");
            assertThat(partial.exitCode()).isOne();
            assertThat(partial.output()).contains("their lease has ended: 1. Add --without-lease");
            assertThat(jangada(cluster, "get", "/", "--prefix").replace('\n', ' '))
                    .isEqualTo("/a/1 old /a/2 old /a/3 old /a/same old ");
            assertThat(recover(cluster, "--revision=7").exitCode()).isOne();
            assertThat(recover(cluster, "--revision=7", "--without-lease").exitCode())
                    .isZero();
            assertThat(jangada(cluster, "get", "/a/lock")).contains("old");
            assertThat(recover(cluster, "--revision=7").output()).contains("no differences");
        }
    }

    @Test
    void mistakesGetAdviceThatFits() throws IOException {
        SoftAssertions all = new SoftAssertions();
        try (RealCluster cluster = RealCluster.start(1, 0, folder, archiveFlags())) {
            awaitArchived(cluster);
            jangada(cluster, "put", "/b/1", "old");
            awaitArchived(cluster);
            all.assertThat(recover(cluster, "--revision=2").output()).contains("Check --prefix");
            all.assertThat(jangada(cluster, "backup", "recover", url(), "--prefix=/b/", "--revision=2"))
                    .doesNotContain("Check --prefix");
        }
        all.assertThat(succeed("backup", "history", url(), "/b/")).contains("add --prefix");
        all.assertThat(succeed("backup", "history", url(), "/a/", "--prefix"))
                .contains("no such change")
                .doesNotContain("add --prefix");
        all.assertThat(LocalCommand.run("snapshot", "status", url()).output()).contains("jangada backup verify");
        all.assertThat(succeed("server", "--help")).doesNotContainPattern("Default:\\s+--backup");
        String data = "--data-dir=" + folder.resolve("early");
        all.assertThat(LocalCommand.run("snapshot", "restore", url(), "--time=1 week ago", data)
                        .output())
                .contains("use --revision 1.");
        succeed("snapshot", "restore", url(), "--revision=1", data);
        all.assertAll();
    }

    private ChildProcess.Finished recover(RealCluster cluster, String... options) {
        String endpoint = "--endpoints=" + cluster.endpoints().get(0);
        Stream<String> words =
                Stream.of("backup", "recover", url(), "--prefix=/a/", "--yes", "--timeout=60000", endpoint);
        return LocalCommand.run(Stream.concat(words, Stream.of(options)).toArray(String[]::new));
    }

    @Test
    void recoverWritesEachValueThatAPutAcceptsAndNamesTheOthers() throws IOException {
        int limit = 100_000;
        String largest = "x".repeat(limit);
        List<String> limits = List.of("--max-request-bytes=" + limit, "--max-txn-ops=2");
        try (RealCluster source = RealCluster.start(1, 0, folder, archiveFlags());
                RealCluster target = RealCluster.start(1, 0, Files.createDirectory(folder.resolve("target")), limits)) {
            String endpoint = "--endpoints=" + target.endpoints().get(0);
            while (LocalCommand.run("put", "/b/2", largest, endpoint, "--timeout=60000")
                    .output()
                    .contains("too large")) {
                largest = largest.substring(1);
            }
            awaitArchived(source);
            jangada(source, "put", "/a/1", largest + "x");
            jangada(source, "put", "/a/2", largest);
            jangada(source, "put", "/a/3", "small");
            awaitArchived(source);

            ChildProcess.Finished result = recover(target, "--revision=4");
            assertThat(result.output())
                    .containsPattern("not written .*--max-request-bytes.*  /a/1")
                    .contains("Wrote 2 of 3");
            assertThat(result.exitCode()).isOne();
            assertThat(jangada(target, "get", "/a/", "--prefix")).isEqualTo("/a/2\n" + largest + "\n/a/3\nsmall\n");
        }
    }

    private void answerAfterAChange(RealCluster cluster, String... words) throws IOException {
        Path log = folder.resolve("recover.log");
        try (ChildProcess command = ChildProcess.start(StartScript.command(words), folder, Map.of(), log)) {
            Waiting.until("the question", LIMIT, () -> command.log().contains("Answer yes or no"), command::log);
            jangada(cluster, "put", "/a/2", "meanwhile");
            try (BufferedWriter input = command.input()) {
                input.write("yes\n");
            }
            assertThat(command.awaitExit(LIMIT)).isOne();
            assertThat(command.log()).contains("not written (changed meanwhile)  /a/2", "Wrote 2 of 3 keys");
        }
    }

    @Test
    void allMembersGetTheSameStateWhileTheArchiveGrows() throws IOException {
        try (RealCluster old = RealCluster.start(1, 0, folder, archiveFlags())) {
            jangada(old, "put", "key", "first");
            awaitArchived(old);
            List<String> printed = new ArrayList<>();
            Consumer<List<String>> restore = flags -> {
                String output = succeed(Stream.of(List.of("snapshot", "restore", url()), printed, flags)
                        .flatMap(List::stream)
                        .toArray(String[]::new));
                if (printed.isEmpty()) {
                    printed.addAll(List.of(output.replaceAll("(?s).*others with: (.*?)\\R.*", "$1")
                            .split(" ")));
                }
                jangada(old, "put", "key", "later");
                awaitArchived(old);
            };
            try (RealCluster copy = RealCluster.startPrepared(
                    3, Files.createDirectory(folder.resolve("copy")), archiveFlags(), restore)) {
                assertThat(jangada(copy, "get", "key")).isEqualTo("key\nfirst\n");
                assertThat(LocalCommand.run(
                                        "watch",
                                        "key",
                                        "--rev=3",
                                        "--timeout=60000",
                                        "--endpoints=" + copy.endpoints().get(0))
                                .output())
                        .contains("compacted");
                jangada(copy, "put", "key", "of the copy");
                awaitArchived(copy);
            }
            // An idle cluster also records its time, so only a stopped copy cannot have the newest moment.
            jangada(old, "put", "key", "of the original");
            awaitArchived(old);
        }

        assertThat(succeed("backup", "list", url())).contains(" to 6 ").containsPattern(" to \\d{13,14} ");
        String data = "--data-dir=" + folder.resolve("third");
        assertThat(LocalCommand.run("snapshot", "restore", url(), data).output())
                .contains("use --timeline with one of");
        assertThat(succeed("snapshot", "restore", url(), "--revision=6", data)).contains("Restored revision 6 ");

        List<String> names = timelineOptions();
        assertThat(LocalCommand.run("backup", "verify", url(), "--all").output())
                .containsPattern("(?s)Timeline .*restored is revision 6 .*Timeline .*restored is revision \\d{13,14} ");
        pruneTheCopy(names);
    }

    private void pruneTheCopy(List<String> names) throws IOException {
        acceptLoss(names.get(0).replace("--timeline=", ""));
        assertThat(LocalCommand.run("backup", "prune", url(), names.get(0), "--yes")
                        .output())
                .contains("it has the newest moment");
        for (String ofCopy : names.subList(1, names.size())) {
            assertThat(LocalCommand.run("backup", "prune", url(), ofCopy).output())
                    .contains("Add --yes");
            succeed("backup", "prune", url(), ofCopy, "--yes", "--backup-interval=200ms");
        }
        assertThat(LocalCommand.run("backup", "prune", url(), names.get(0), "--yes")
                        .output())
                .contains("no other one has a latest moment");
        assertThat(restore("fourth")).contains("Restored revision 6 ");
    }

    /** Removes a parent, follows the advice, and puts the parent back. */
    private void acceptLoss(String timeline) throws IOException {
        Path stored = Path.of(url().substring("file:".length()), timeline);
        Path moved = Files.move(stored, folder.resolve("moved"));
        ChildProcess.Finished list = LocalCommand.run("backup", "list", url());
        assertThat(list.exitCode()).isOne();
        assertThat(list.output()).contains("'jangada backup prune URL --timeline " + timeline + " --yes'");
        succeed("backup", "prune", url(), "--timeline", timeline, "--yes");
        succeed("backup", "list", url());
        Files.move(moved, stored);
    }

    @Test
    void pruneKeepsTheTimelinesOfTwoIdleClusters() throws IOException {
        try (RealCluster one = RealCluster.start(1, 0, Files.createDirectory(folder.resolve("one")), archiveFlags());
                RealCluster two = RealCluster.startPrepared(
                        1, Files.createDirectory(folder.resolve("two")), archiveFlags(), flags -> {
                            awaitArchived(one);
                            restoreAsTheRefusalSays(flags);
                        })) {
            awaitArchived(two);

            Waiting.until(
                    "the refusal for a timeline without the newest moment",
                    LIMIT,
                    () -> timelineOptions().stream().anyMatch(timeline -> {
                        ChildProcess.Finished prune =
                                LocalCommand.run("backup", "prune", url(), timeline, "--yes", "--backup-interval=5s");
                        assertThat(prune.exitCode()).as(prune.output()).isOne();
                        return prune.output().contains("its cluster still writes");
                    }),
                    one::logs);
        }
    }

    private void restoreAsTheRefusalSays(List<String> flags) {
        ChildProcess.Finished refused = ChildProcess.run(ServerCommand.server(List.of(), flags), folder, "", LIMIT);
        assertThat(refused.exitCode()).as(refused.output()).isEqualTo(5);
        succeed(refused.output()
                .replaceAll("(?s).*jangada (snapshot restore [^\\r\\n]*).*", "$1")
                .split(" "));
    }

    private List<String> timelineOptions() {
        return Pattern.compile("Timeline (\\S+):")
                .matcher(succeed("backup", "list", url()))
                .results()
                .map(found -> "--timeline=" + found.group(1))
                .toList();
    }

    private String restore(String name) {
        return succeed("snapshot", "restore", url(), "--data-dir=" + folder.resolve(name));
    }

    @Test
    void aMemberServesWithAStalledArchiveFromWhichRecoverTakesNoLaterMoment() throws IOException {
        try (RealCluster cluster = RealCluster.start(1, 0, folder, archiveFlags())) {
            jangada(cluster, "put", "key", "old");
            awaitArchived(cluster);
            assertThat(jangada(cluster, "backup", "now")).contains("has a full backup");
            assertThat(succeed("backup", "list", url())).containsPattern(" to 2 +2 ");

            cluster.nodes().get(0).kill9();
            String stalled = "file:" + Files.move(folder.resolve("archive"), folder.resolve("stalled"));
            Files.createFile(folder.resolve("archive"));
            cluster.nodes().get(0).start();
            cluster.awaitServing(LIMIT);
            assertThat(jangada(cluster, "backup", "recover", stalled, "--prefix=key", "--time=" + Instant.now()))
                    .contains("no differences");
            jangada(cluster, "put", "key", "new");
            String endpoint = "--endpoints=" + cluster.endpoints().get(0);
            assertThat(LocalCommand.run(
                                    "backup",
                                    "recover",
                                    stalled,
                                    "--prefix=key",
                                    "--time=" + Instant.now(),
                                    "--yes",
                                    "--timeout=60000",
                                    endpoint)
                            .output())
                    .contains("ends before that moment");
            assertThat(jangada(cluster, "get", "key")).isEqualTo("key\nnew\n");
            assertThat(LocalCommand.run("backup", "now", "--timeout=60000", endpoint)
                            .output())
                    .contains("The backup is not complete");

            Files.delete(folder.resolve("archive"));
            awaitArchived(cluster);
            assertThat(LocalCommand.run("status", "--timeout=60000", endpoint).output())
                    .contains("earlier moments are missing");
        }
    }

    /** Two copies of a machine with its archive have the same timeline, index and revision. */
    @Test
    void differentStatesAtOneIndexGiveDifferentClusters() throws IOException {
        Set<String> clusters = new HashSet<>();
        try (RealCluster cluster =
                RealCluster.start(1, 0, Files.createDirectory(folder.resolve("machine")), archiveFlags())) {
            awaitArchived(cluster);
            cluster.nodes().get(0).stop(LIMIT);
            shell("tar -cSf image machine archive");
            for (String value : List.of("one", "other")) {
                shell("rm -r machine archive && tar -xf image");
                cluster.nodes().get(0).start();
                cluster.awaitServing(LIMIT);
                jangada(cluster, "put", "key", value);
                awaitArchived(cluster);
                cluster.nodes().get(0).kill9();
                clusters.add(restore(value).replaceAll("(?s).*of the new cluster (\\w+).*", "$1"));
            }
        }
        assertThat(clusters).hasSize(2);
    }

    private void shell(String line) {
        assertThat(ChildProcess.run(List.of("sh", "-c", line), folder, "", LIMIT)
                        .exitCode())
                .isZero();
    }
}
