package io.jangada.verify.process;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The class archive of {@code ./jangada}, from which a server loads its classes in half the time. The tests start many
 * servers.
 */
final class ClassArchive {
    private static final Duration LIMIT = Duration.ofMinutes(5);

    private ClassArchive() {}

    /** Returns the Java options that make a server start from the archive. */
    static List<String> serverOptions() {
        return List.of("-XX:AOTCache=" + Holder.FILE, "-Xlog:cds*=off", "-Xlog:aot*=off");
    }

    /** Makes the archive if there is none. */
    private static final class Holder {
        static final String FILE = make();

        private static String make() {
            List<String> command = new ArrayList<>(List.of("env", "JAVA_HOME=" + System.getProperty("java.home")));
            command.addAll(StartScript.command("class-archive"));
            ChildProcess.Finished run = ChildProcess.run(command, Path.of("").toAbsolutePath(), "", LIMIT);
            if (run.exitCode() != 0) {
                throw new IllegalStateException("exit code " + run.exitCode() + ": " + run.output());
            }
            return run.output().strip();
        }
    }
}
