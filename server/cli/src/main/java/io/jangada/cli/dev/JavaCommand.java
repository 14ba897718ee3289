package io.jangada.cli.dev;

import io.jangada.api.internal.DurableFiles;
import io.jangada.server.command.ServerMain;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The command that starts a server, with the Java and the jars of this process. */
public final class JavaCommand {

    /** Three nodes share one machine, so heaps are small. */
    private static final List<String> MEMORY =
            List.of("-Xms64m", "-Xmx256m", "-XX:MaxDirectMemorySize=128m", "-XX:+ExitOnOutOfMemoryError");

    private JavaCommand() {}

    /** Returns the command without settings. The server reports its events, and stops when its input ends. */
    public static List<String> server() {
        Path java = Path.of(System.getProperty("java.home"), "bin", DurableFiles.WINDOWS ? "java.exe" : "java");
        List<String> command = new ArrayList<>();
        command.add(java.toString());
        command.addAll(MEMORY);
        command.addAll(List.of("--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow"));
        String own = System.getenv("JANGADA_JAVA_OPTS");
        // Java rejects an ahead-of-time cache together with another choice of the user.
        if (own == null || !own.matches("(?s).*(-Xshare|-XX:(AOT|Shared|ArchiveClasses|DumpLoaded)).*")) {
            command.addAll(archiveOptions(System.getProperty("jangada.server.archive", "")));
        }
        // Long pauses would cause elections. Java rejects two collectors, so the user's choice replaces it.
        if (own == null || !own.matches("(?s).*-XX:\\+Use(Serial|G1|Parallel|Z|Shenandoah|Epsilon)GC.*")) {
            command.addAll(List.of("-XX:+UseG1GC", "-XX:MaxGCPauseMillis=50", "-XX:+ExplicitGCInvokesConcurrent"));
        }
        if (own != null && !own.isBlank()) {
            command.addAll(List.of(own.strip().split("\\s+", -1)));
        }
        command.addAll(
                List.of("-cp", classPath(), ServerMain.class.getName(), "--exit-with-parent", "--report-events"));
        return command;
    }

    /** Returns the options for the class archive of the start script, if it exists. */
    static List<String> archiveOptions(String archive) {
        if (!new File(archive).isFile()) {
            return List.of();
        }
        return List.of("-XX:AOTCache=" + archive, "-Xlog:cds*=off", "-Xlog:aot*=off");
    }

    /**
     * Returns the jar of the server, which the start script sets. It names its libraries itself. Without the start
     * script, as in an IDE, servers use the class path of this process.
     */
    private static String classPath() {
        return System.getProperty("jangada.server.jar", System.getProperty("java.class.path"));
    }
}
