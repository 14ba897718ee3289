package io.jangada.bench.etcd;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A program with the flags and the API of etcd: etcd itself, or the server of Jangada.
 *
 * @param title the name in the report
 * @param program the path or the name of the program
 * @param javaOptions options for the server of Jangada; may be empty
 */
public record ServerProgram(String title, String program, String javaOptions) {
    /** Each round starts a new cluster, also in the folders of an earlier one. */
    private static final String NO_STARTED_FILE = "JANGADA_STARTED_FILE=";

    public static final String ETCD = "etcd";

    /** By default, etcd stops accepting writes at 2 GiB, which a fast machine reaches. */
    public static final long QUOTA_BYTES = 8L << 30;

    private static final String QUOTA_FLAG = "--quota-backend-bytes";

    public static ServerProgram etcd() {
        return new ServerProgram(ETCD, ETCD, "");
    }

    /** Returns the same program with this largest heap, if it is Jangada. */
    ServerProgram withHeap(long mebibytes) {
        return new ServerProgram(title, program, "-Xmx" + mebibytes + "m");
    }

    List<String> command(long quotaBytes) {
        return List.of(
                "env",
                NO_STARTED_FILE,
                "JANGADA_JAVA_OPTS=" + javaOptions,
                program,
                QUOTA_FLAG,
                Long.toString(quotaBytes));
    }

    /** Returns the command without any setting, not even the limit for the memory. */
    List<String> withDefaults() {
        return List.of("env", "-u", "JANGADA_MEMORY", NO_STARTED_FILE, "JANGADA_JAVA_OPTS=" + javaOptions, program);
    }

    /** Runs a command of {@code jangada} with further environment variables, and returns its output. */
    String run(Map<String, String> variables, String... words) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(words));
        command.add(0, Path.of(program).resolveSibling("../jangada").toString());
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().putAll(variables);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException("'jangada " + String.join(" ", words) + "' has failed: " + output);
        }
        return output;
    }

    /** Returns the first line of {@code --version}. For Jangada, this also builds the server if necessary. */
    public String version() throws IOException, InterruptedException {
        Process process;
        try {
            process = new ProcessBuilder(program, "--version")
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
        } catch (IOException e) {
            String remedy =
                    title.equals(ETCD) ? "Install it, or leave it out of --compare." : "Set --baseline to a checkout.";
            throw new IOException("Cannot start '" + program + "'. " + remedy, e);
        }
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException("'" + program + " --version' has failed");
        }
        return output.lines().findFirst().orElse("unknown version");
    }
}
