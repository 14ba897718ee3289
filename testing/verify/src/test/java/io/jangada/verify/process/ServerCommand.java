package io.jangada.verify.process;

import io.jangada.verify.SourceTree;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Builds the commands that start servers and clients, with the Java of the tests and the jars of this build. */
public final class ServerCommand {
    static final Path SHORT_RUN_FILE = SourceTree.root().resolve("config/short-runs.options");

    /** The Java options for a process that runs for seconds. */
    public static final String SHORT_RUN = "@" + SHORT_RUN_FILE;

    private static final String SERVER_MAIN = "io.jangada.server.command.ServerMain";
    private static final String CLI_MAIN = "io.jangada.cli.Main";

    private ServerCommand() {}

    /**
     * Returns the command of a server with these flags and Java options. It disables the optimizing compiler, which
     * would use most of the CPU, because the tests start hundreds of servers that run for seconds.
     */
    public static List<String> server(List<String> javaOptions, List<String> flags) {
        List<String> command = new ArrayList<>(List.of(java(), "-Xms64m", "-Xmx512m", "-XX:+UseSerialGC", SHORT_RUN));
        // As in the launcher. Otherwise, Java prints warnings, which wait if the output is blocked.
        command.addAll(List.of("--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow"));
        command.addAll(ClassArchive.serverOptions());
        command.add(ExtractedLibrary.OPTION);
        command.addAll(javaOptions);
        String classPath = packagedServer().map(Path::toString).orElseGet(ServerCommand::testClassPath);
        command.addAll(List.of("-cp", classPath, SERVER_MAIN));
        command.addAll(flags);
        return command;
    }

    /** Returns the command {@code etcd} with these flags. */
    public static List<String> etcd(String... flags) {
        List<String> command = server(List.of(), List.of(flags));
        command.set(command.indexOf(SERVER_MAIN), "io.jangada.server.command.EtcdMain");
        return command;
    }

    /** Returns the command of {@code jangada} with these arguments, for tests that need a process of its own. */
    public static List<String> jangada(String... words) {
        String classPath = packaged("cli").map(Path::toString).orElseGet(ServerCommand::testClassPath);
        List<String> command = new ArrayList<>(List.of(java(), "-Xmx128m", "-XX:+UseG1GC", SHORT_RUN));
        command.addAll(List.of("-cp", classPath, CLI_MAIN));
        command.addAll(List.of(words));
        return command;
    }

    /** Returns the Java program that runs the tests. */
    public static String java() {
        return Path.of(System.getProperty("java.home"), "bin", "java").toString();
    }

    /**
     * Returns the class path of the tests. Surefire passes it in the manifest of a jar, and the original in a property.
     */
    public static List<Path> classPath() {
        String text = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        return Arrays.stream(text.split(File.pathSeparator, -1))
                .filter(entry -> !entry.isEmpty())
                .map(Path::of)
                .toList();
    }

    private static String testClassPath() {
        return String.join(
                File.pathSeparator, classPath().stream().map(Path::toString).toList());
    }

    /** Returns the jar that {@code ./jangada server} runs, or empty if it is not packaged. */
    private static Optional<Path> packagedServer() {
        return packaged("server");
    }

    /** Returns the jar of a program if its libraries are in the folder {@code lib} next to it. */
    private static Optional<Path> packaged(String module) {
        return classPath().stream()
                .filter(entry -> entry.getFileName().toString().matches("jangada-" + module + "-.*\\.jar"))
                .filter(jar -> Files.isDirectory(jar.resolveSibling("lib")))
                .findFirst();
    }
}
