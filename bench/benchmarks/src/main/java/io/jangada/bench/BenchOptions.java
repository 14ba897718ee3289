package io.jangada.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options that all benchmarks have. */
@CommandLine.Command(sortOptions = false, usageHelpAutoWidth = true)
public abstract class BenchOptions implements Callable<Integer> {
    private static final int MOST = 9_999;

    @Option(
            names = "--folder",
            paramLabel = "FOLDER",
            defaultValue = "target",
            description = "A folder on the disk to measure. The benchmark creates a folder bench-* in it, which stays"
                    + " only after an interruption (default: ${DEFAULT-VALUE}).")
    private Path folder = Path.of("target");

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "Repetitions, of which the median is printed (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description = "Duration of each measurement (default: ${DEFAULT-VALUE}).")
    private int seconds;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    protected BenchOptions(int rounds, int seconds) {
        this.rounds = rounds;
        this.seconds = seconds;
    }

    /** Runs a benchmark with the arguments of the command line, and ends this process. */
    protected static void run(BenchOptions command, String[] args) {
        CommandLine line = new CommandLine(command).setCaseInsensitiveEnumValuesAllowed(true);
        line.getCommandSpec()
                .addOption(OptionSpec.builder("-h", "--help")
                        .usageHelp(true)
                        .description("Prints this help.")
                        .build());
        line.setExecutionExceptionHandler((problem, failed, arguments) -> {
            // Other exceptions are defects, for which picocli prints the stack trace.
            if (!(problem instanceof IOException || problem instanceof UncheckedIOException)) {
                throw problem;
            }
            System.err.println(failed.getCommandName() + ": " + problem.getMessage());
            return 1;
        });
        Runtime.getRuntime().addShutdownHook(new Thread(BenchOptions::killServers));
        System.exit(line.execute(args));
    }

    /** A server does not notice that the benchmark has ended. */
    private static void killServers() {
        ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
    }

    /** Returns the absolute path of the folder on the disk to measure, which exists. */
    protected final Path folder() {
        try {
            return Files.createDirectories(folder.toAbsolutePath());
        } catch (IOException e) {
            throw invalid("--folder is " + folder
                    + ", which is not a folder and cannot be created; name one on the disk to measure");
        }
    }

    protected final int rounds() {
        return positive("--rounds", rounds);
    }

    protected final int seconds() {
        return positive("--seconds", seconds);
    }

    /** Returns an error for the user, which is printed with the usage. */
    protected final ParameterException invalid(String message) {
        return new ParameterException(spec.commandLine(), message);
    }

    /** Returns the value of an option, or throws an error for the user if it is not a number from 1 to 9999. */
    protected final int positive(String option, int value) {
        if (value < 1 || value > MOST) {
            throw invalid(option + " is " + value + "; it must be a number from 1 to " + MOST);
        }
        return value;
    }
}
