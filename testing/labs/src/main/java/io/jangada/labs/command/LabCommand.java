package io.jangada.labs.command;

import io.jangada.labs.LabMode;
import io.jangada.labs.LabRun;
import io.jangada.labs.Scenario;
import io.jangada.labs.course.Labs;
import io.jangada.server.command.CommandRunner;
import io.jangada.server.command.ExitCode;
import io.jangada.server.command.LibraryDefaults;
import io.jangada.server.command.VersionText;
import io.jangada.server.config.ConfigException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code jangada lab}: runs the scenarios of the MIT Raft labs. */
@Command(
        name = "lab",
        mixinStandardHelpOptions = true,
        versionProvider = VersionText.class,
        description = {
            "Runs the scenarios of the MIT Raft labs (6.5840) against this Raft, and prints a line for each, as the"
                    + " course does.",
            "%nIn virtual time, a minute takes a fraction of a second, and the same seed gives the same run, to the"
                    + " last message.%n"
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:all scenarios passed",
            "1:a scenario failed, or the trace cannot be written",
            "2:the command line is wrong"
        },
        footerHeading = "%n",
        footer = "testing/labs/README.md describes the labs and how to write one.")
public final class LabCommand implements Callable<Integer> {
    private static final int MAX_TIMES = 1_000_000;
    private static final long MAX_RANDOM_SEED = 1_000_000_000;

    private final Labs labs;

    @Parameters(
            paramLabel = "LAB",
            arity = "0..*",
            description =
                    "Parts (3A, 3B, 3C, 3D, 4A, 4B) or names of scenarios, such as BasicAgree. Default: all scenarios.")
    private List<String> words = List.of();

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "Seed of all random decisions. Default: a new one, which is printed first.")
    private @Nullable Long seed;

    @Option(
            names = "--times",
            paramLabel = "N",
            defaultValue = "1",
            description = "Run each scenario N times, with consecutive seeds (default: ${DEFAULT-VALUE}).")
    private int times;

    @Option(names = "--real", description = "Run in real time, with threads, one scenario after the other.")
    private boolean real;

    @Option(
            names = "--trace",
            paramLabel = "FILE.html",
            description = "Write a diagram of the run, passed or failed. For a single run of one scenario.")
    private @Nullable Path trace;

    @Option(names = "--list", description = "List the scenarios and do not run them.")
    private boolean list;

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

    private LabCommand(Labs labs) {
        this.labs = labs;
    }

    /** Runs the command. The first argument is {@code lab}. */
    public static void main(String[] args) {
        LibraryDefaults.set();
        CommandLine line = commandLine(Labs.all());
        line.setOut(new PrintWriter(System.out, true, CommandRunner.terminalCharset()));
        CommandRunner.runAndExit(line, args);
    }

    static CommandLine commandLine(Labs labs) {
        CommandLine root =
                new CommandLine(CommandLine.Model.CommandSpec.create().name("jangada"));
        return CommandRunner.configure(root.addSubcommand(new LabCommand(labs)));
    }

    @Override
    public Integer call() throws InterruptedException {
        List<Scenario> chosen = words.isEmpty() ? labs.scenarios() : choose();
        if (list) {
            requireOnlyList();
            LabList.print(out(), chosen);
            return ExitCode.OK;
        }
        if (times < 1 || times > MAX_TIMES) {
            throw new ConfigException("Cannot use --times " + times + ": it must be from 1 to " + MAX_TIMES + ".");
        }
        Long given = seed;
        long first = given == null ? ThreadLocalRandom.current().nextLong(1, MAX_RANDOM_SEED) : given;
        LabPlan plan = new LabPlan(words, chosen, real ? LabMode.REAL : LabMode.VIRTUAL, first, times);
        Path file = trace;
        TracedRun traced = file == null ? null : TracedRun.of(plan, file);
        LabReport report =
                new LabReport(out(), spec.commandLine().getColorScheme().ansi(), plan);
        report.begin();
        if (traced != null) {
            LabRun run = traced.run();
            report.ended(new LabTally(run));
            report.end();
            return write(traced, run) && run.passed() ? ExitCode.OK : ExitCode.FAILED;
        }
        runAll(plan, report);
        report.end();
        return report.allPassed() ? ExitCode.OK : ExitCode.FAILED;
    }

    private boolean write(TracedRun traced, LabRun run) {
        try {
            out().println(traced.write(run));
            return true;
        } catch (IOException e) {
            spec.commandLine().getErr().println("jangada: Cannot write the file of --trace: " + e);
            return false;
        }
    }

    private static void runAll(LabPlan plan, LabReport report) throws InterruptedException {
        try (LabRunner runner = new LabRunner(plan)) {
            for (Scenario scenario : plan.scenarios()) {
                LabTally tally = new LabTally(scenario);
                while (tally.runs() < plan.times()) {
                    tally.add(runner.next(() -> report.waiting(tally)));
                }
                report.ended(tally);
            }
        }
    }

    private List<Scenario> choose() {
        Set<Scenario> chosen = new LinkedHashSet<>();
        for (String word : words) {
            List<Scenario> found = labs.find(word);
            if (found.isEmpty()) {
                List<String> similar = labs.suggestions(word);
                String hint = similar.isEmpty() ? "" : "Did you mean " + String.join(" or ", similar) + "? ";
                throw new ConfigException(
                        "There is no lab '" + word + "'. " + hint + "'./jangada lab --list' lists all of them.");
            }
            chosen.addAll(found);
        }
        return List.copyOf(chosen);
    }

    private void requireOnlyList() {
        if (seed != null || times != 1 || real || trace != null) {
            throw new ConfigException(
                    "Cannot combine --list with --seed, --times, --real or --trace: --list runs no scenario.");
        }
    }

    private PrintWriter out() {
        // The report has colors, which the writer of the command line would escape.
        return new PrintWriter(spec.commandLine().getOut(), true);
    }
}
