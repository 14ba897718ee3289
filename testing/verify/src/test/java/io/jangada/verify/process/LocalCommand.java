package io.jangada.verify.process;

import io.jangada.cli.Main;
import java.io.PrintWriter;
import java.io.StringWriter;

/**
 * Runs {@code jangada} commands in the JVM of the tests. A process of its own would need a second of CPU time for each
 * command.
 */
public final class LocalCommand {
    private LocalCommand() {}

    /** Runs a command to its end. The output includes the error messages. */
    public static ChildProcess.Finished run(String... words) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        int code = Main.run(writer, writer, words);
        return new ChildProcess.Finished(code, output.toString());
    }
}
