package io.jangada.labs.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.labs.LabCluster;
import io.jangada.labs.LabFailure;
import io.jangada.labs.LabPart;
import io.jangada.labs.Scenario;
import io.jangada.labs.Scenario.Outcome;
import io.jangada.labs.course.Labs;
import io.jangada.server.command.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;

/** {@code jangada lab} as users type it, with a real scenario and with artificial ones. */
class LabCommandTest {
    private static final Scenario REAL_ONE =
            Labs.all().find("BasicAgree").stream().findFirst().orElseThrow();

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private final Path folder;
    private Ansi ansi = Ansi.OFF;
    private Labs labs = Labs.all();

    LabCommandTest(@TempDir Path folder) {
        this.folder = folder;
    }

    private static Scenario scenario(LabPart part, String name, Function<LabCluster.Setting, Outcome> text) {
        return new Scenario(part, name, "a scenario for this test", 3, text);
    }

    private static Scenario passing(LabPart part, String name, long rpcs, long bytes, long agreements) {
        return scenario(part, name, setting -> new Outcome(rpcs, bytes, agreements));
    }

    private static Scenario failing(String name) {
        return scenario(LabPart.PERSISTENCE, name, setting -> {
            throw new LabFailure("no leader in 5 s");
        });
    }

    @Test
    void aScenarioOfTheCourseGetsALine() {
        assertThat(run("basicagree", "--seed", "7")).isZero();
        assertThat(out.toString())
                .startsWith("Virtual time, seed 7. Repeat with: ./jangada lab basicagree --seed 7")
                .containsPattern("3B the log +peers +seconds +RPCs +bytes +agreements\\R")
                .containsPattern("BasicAgree +3 +\\d+\\.\\d +\\d+ +[\\d,]+ +3\\R")
                .containsPattern("1 of 1 passed: \\d+\\.\\d virtual seconds in \\d+\\.\\d s\\.");
        assertThat(err.toString()).isEmpty();
    }

    @Test
    void theSameSeedGivesTheSameFigures() {
        assertThat(run("BasicAgree", "--seed", "11")).isZero();
        String first = rowOf("BasicAgree");
        out.getBuffer().setLength(0);
        assertThat(run("BasicAgree", "--seed", "11")).isZero();
        assertThat(rowOf("BasicAgree")).isEqualTo(first);
    }

    private String rowOf(String name) {
        return out.toString()
                .lines()
                .filter(line -> line.contains(" " + name + " ") && !line.contains("Repeat"))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aRandomSeedIsPrinted() {
        labs = new Labs(List.of(passing(LabPart.LOG, "One", 1, 2, 3)));
        assertThat(run()).isZero();
        assertThat(out.toString()).containsPattern("seed (\\d+)\\. Repeat with: \\./jangada lab --seed \\1\\R");
    }

    @Test
    void partsHaveATotal() {
        labs = new Labs(List.of(
                passing(LabPart.ELECTION, "One", 1_000, 20_000, 3),
                passing(LabPart.ELECTION, "Two", 234, 5, 4),
                passing(LabPart.LOG, "Three", 1, 1, 1)));
        assertThat(run()).isZero();
        assertThat(out.toString())
                .containsPattern("total +0\\.0 +1,234 +20,005 +7\\R")
                .containsOnlyOnce("total ")
                .contains("3A leader election", "3B the log", "3 of 3 passed");
    }

    @Test
    void scenariosAreRepeated() {
        labs = new Labs(List.of(REAL_ONE, passing(LabPart.PERSISTENCE, "Other", 5, 6, 7)));
        assertThat(run("--seed", "5", "--times", "3")).isZero();
        assertThat(out.toString())
                .contains("Repeat with: ./jangada lab --seed 5 --times 3")
                .containsPattern("BasicAgree +3 +3 of 3 ")
                .containsPattern("Other +3 +3 of 3 +0\\.0 +5 +6 +7\\R")
                .contains("6 of 6 passed", "Seeds 5 to 7 of 2 scenarios.");
    }

    @Test
    void aFailureIsPrintedWithItsReasonAndCommands() {
        labs = new Labs(List.of(failing("Broken"), passing(LabPart.PERSISTENCE, "Well", 1, 1, 1)));
        assertThat(run("3c", "--seed", "42")).isEqualTo(ExitCode.FAILED);
        assertThat(out.toString())
                .contains(
                        "seed 42: no leader in 5 s",
                        "repeat: ./jangada lab Broken --seed 42",
                        "draw a diagram: ./jangada lab Broken --seed 42 --trace Broken.html",
                        "1 of 2 passed",
                        "Failed: Broken, 1 of 1; ./jangada lab Broken --seed 42")
                .containsPattern("Broken +3 +0\\.0 +- +- +-\\R");
    }

    @Test
    void onlyTheFirstFailuresAreExplained() {
        labs = new Labs(List.of(failing("Broken")));
        assertThat(run("--seed", "1", "--times", "5")).isEqualTo(ExitCode.FAILED);
        assertThat(out.toString())
                .contains("seed 3: no leader", "all failed seeds: 1 2 3 4 5", "Failed: Broken, 5 of 5;")
                .doesNotContain("seed 4: no leader")
                .containsPattern("Broken +3 +0 of 5 ");
    }

    @Test
    void anUnexpectedExceptionIsPrintedWithItsStackTrace() {
        labs = new Labs(List.of(scenario(LabPart.LOG, "Bug", setting -> {
            throw new IllegalStateException("a bug", new IOException("below it"));
        })));
        assertThat(run("--seed", "1")).isEqualTo(ExitCode.FAILED);
        assertThat(out.toString())
                .contains("seed 1: java.lang.IllegalStateException: a bug", "at io.jangada.labs.command.LabCommandTest")
                .contains("caused by java.io.IOException: below it");
    }

    @Test
    void inRealTimeTheCpuTimeIsPrinted() {
        labs = new Labs(List.of(
                passing(LabPart.LOG, "BasicAgree", 20, 4_000, 3), passing(LabPart.LOG, "MyOwn", 1_234, 5_000, 3)));
        assertThat(run("--real", "--seed", "9")).isZero();
        assertThat(out.toString())
                .contains("Real time, seed 9. Repeat with: ./jangada lab --seed 9 --real")
                .containsPattern("BasicAgree +3 +\\d+\\.\\d +20 +4,000 +3\\R")
                .containsPattern("total +\\d+\\.\\d +1,254 +9,000 +6\\R")
                .containsPattern("2 of 2 passed: \\d+\\.\\d s, with \\d+\\.\\d s of CPU\\.");
    }

    @Test
    void aTerminalShowsColoursAndProgress() {
        ansi = Ansi.ON;
        labs = new Labs(List.of(failing("Broken"), passing(LabPart.PERSISTENCE, "Well", 1, 1, 1)));
        assertThat(run("--seed", "1")).isEqualTo(ExitCode.FAILED);
        assertThat(out.toString()).contains("\u001B[31m", "\u001B[32m", "\r\u001B[K    Broken ... 0 s");
        ansi = Ansi.OFF;
        out.getBuffer().setLength(0);
        assertThat(run("--seed", "1")).isEqualTo(ExitCode.FAILED);
        assertThat(out.toString()).doesNotContain("\u001B", "\r\u001B", "...");
    }

    @Test
    void labsAreListedByPart() {
        labs = new Labs(List.of(passing(LabPart.LOG, "Two", 1, 1, 1), passing(LabPart.ELECTION, "One", 1, 1, 1)));
        assertThat(run("--list")).isZero();
        assertThat(out.toString().lines())
                .containsExactly(
                        "  part  name  peers  description",
                        "  3A    One   3      a scenario for this test",
                        "  3B    Two   3      a scenario for this test",
                        "",
                        "  3A: leader election",
                        "  3B: the log");
        out.getBuffer().setLength(0);
        assertThat(run("--list", "two")).isZero();
        assertThat(out.toString()).contains("Two").doesNotContain("One");
    }

    @Test
    void wrongCommandLinesAreReportedBriefly() {
        assertThat(run("BasikAgree")).isEqualTo(ExitCode.USAGE);
        assertThat(run("photosynthesis")).isEqualTo(ExitCode.USAGE);
        assertThat(run("--times", "0")).isEqualTo(ExitCode.USAGE);
        assertThat(run("--seed", "soon")).isEqualTo(ExitCode.USAGE);
        assertThat(run("--list", "--real")).isEqualTo(ExitCode.USAGE);
        assertThat(err.toString())
                .contains("There is no lab 'BasikAgree'. Did you mean BasicAgree?")
                .contains("There is no lab 'photosynthesis'. './jangada lab --list' lists all of them.")
                .contains("Cannot use --times 0: it must be from 1 to 1000000")
                .contains("Cannot combine --list with");
        assertThat(err.toString().lines().count()).isLessThan(10);
        assertThat(out.toString()).isEmpty();
    }

    @Test
    void aTraceNeedsASingleRun() throws IOException {
        labs = new Labs(List.of(REAL_ONE, failing("Broken")));
        String page = folder.resolve("page.html").toString();
        assertThat(run("--trace", page)).isEqualTo(ExitCode.USAGE);
        assertThat(run("Broken", "--times", "2", "--trace", page)).isEqualTo(ExitCode.USAGE);
        assertThat(run("Broken", "--trace", folder.toString())).isEqualTo(ExitCode.USAGE);
        assertThat(run("Broken", "--trace", folder.resolve("none/page.html").toString()))
                .isEqualTo(ExitCode.USAGE);
        assertThat(err.toString())
                .contains("Cannot use --trace with 2 scenarios and --times 1")
                .contains(folder + ": it is a folder. Name a file, such as " + folder.resolve("Broken.html"))
                .contains("the folder " + folder.resolve("none") + " does not exist. Create it first.");
        assertThat(out.toString()).isEmpty();
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void aPassedRunIsDrawn() throws IOException {
        Path page = Files.writeString(folder.resolve("page.html"), "of an earlier run");
        assertThat(run("BasicAgree", "--seed", "3", "--trace", page.toString())).isZero();
        assertThat(out.toString()).containsPattern("The diagram is in .*page\\.html, with \\d+ events\\.");
        assertThat(Files.readString(page))
                .startsWith("<!doctype html>")
                .contains("\"scenario\":\"BasicAgree\"", "\"seed\":\"3\"", "\"outcome\":\"passed\"", "virtual time")
                .doesNotContain("of an earlier run");
    }

    @Test
    void aFailedRunIsDrawn() throws IOException {
        labs = new Labs(List.of(failing("Broken")));
        Path page = folder.resolve("page.html");
        assertThat(run("Broken", "--seed", "3", "--trace", page.toString())).isEqualTo(ExitCode.FAILED);
        assertThat(Files.readString(page)).contains("\"outcome\":\"no leader in 5 s\"");
        assertThat(out.toString()).contains("seed 3: no leader in 5 s", "The diagram is in " + page);
    }

    @Test
    void theHelpHasTheExitCodes() {
        assertThat(run("--help")).isEqualTo(ExitCode.OK);
        assertThat(out.toString()).contains("Usage: jangada lab", "Exit codes:");
    }

    private int run(String... arguments) {
        String[] words = new String[arguments.length + 1];
        words[0] = "lab";
        System.arraycopy(arguments, 0, words, 1, arguments.length);
        CommandLine line = LabCommand.commandLine(labs);
        line.setOut(new PrintWriter(out, true));
        line.setErr(new PrintWriter(err, true));
        line.setColorScheme(CommandLine.Help.defaultColorScheme(ansi));
        return line.execute(words);
    }
}
