package io.jangada.bench.routes;

import io.jangada.bench.BenchFolder;
import io.jangada.bench.etcd.EtcdClient;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/** Times the steps of a {@link SteppedProgram}, which runs in a new JVM in each round. */
final class LibraryRoutes {
    private static final List<String> STARTS = List.of("in a new JVM", "second start in the JVM");

    private LibraryRoutes() {}

    static void embedded(Installation system, RouteRows rows) throws IOException, InterruptedException {
        // The phase 'package' does not yet copy the server into the embedded jar.
        String classPath = classPath(system, "server/embedded", "server/server");
        for (String place : List.of("memory", "folder")) {
            rows.times(laps -> {
                laps.start();
                try (Child program = new Child(system, classPath, "embedded", place)) {
                    for (String start : STARTS) {
                        try (EtcdClient client = new EtcdClient(List.of(Integer.valueOf(program.step())))) {
                            ProcessRoutes.firstPut(client);
                            laps.stop("embedded server (" + place + ") until the first put, " + start);
                        }
                        program.step();
                        laps.start();
                    }
                }
            });
        }
        rows.measure();
    }

    static void testCluster(Installation system, RouteRows rows) throws IOException, InterruptedException {
        List<String> names = STARTS.stream()
                .map(start -> "test cluster until the first command, " + start)
                .toList();
        addSteps(rows, system, classPath(system, "testing/testkit"), names, "test-cluster");
        rows.measure();
    }

    static void spring(Installation system, RouteRows rows) throws IOException, InterruptedException {
        // The build copies Spring next to the jar of the benchmarks. A baseline uses the same version.
        String own = System.getProperty("java.class.path");
        String spring = File.pathSeparator
                + Path.of(own.split(File.pathSeparator, 2)[0]).resolveSibling("spring") + "/*";
        String starter = classPath(system, "integrations/spring-boot-starter", "integrations/micrometer");
        addSteps(rows, system, own + spring, List.of("start of Spring Boot without the starter"), "spring");
        addSteps(rows, system, starter + spring, List.of("start of Spring Boot until the first command"), "starter");
        rows.measure();
    }

    static void restore(Installation system, RouteRows rows) throws IOException, InterruptedException {
        for (int mebibytes : List.of(1, 64)) {
            String backup = " a backup of " + mebibytes + " MiB";
            List<String> names = List.of("", "rollback to" + backup, "new group from" + backup);
            addSteps(rows, system, classPath(system), names, "restore", Integer.toString(mebibytes << 20));
        }
        rows.measure();
    }

    /** Adds a row for each step that has a name. The program cleans up in another step after each of them. */
    private static void addSteps(
            RouteRows rows, Installation system, String classPath, List<String> names, String... arguments) {
        rows.times(laps -> {
            laps.start();
            try (Child program = new Child(system, classPath, arguments)) {
                for (String name : names) {
                    program.step();
                    if (!name.isEmpty()) {
                        laps.stop(name);
                    }
                    program.step();
                    laps.start();
                }
            }
        });
    }

    private static String classPath(Installation system, String... modules) throws IOException {
        StringBuilder path = new StringBuilder();
        for (String module : modules) {
            path.append(system.contender().jar(module)).append(File.pathSeparator);
        }
        return path + system.contender().libraryClassPath();
    }

    /** The process of a {@link SteppedProgram}, and its folder. */
    private static final class Child implements AutoCloseable {
        private final Path folder;
        private final Process process;

        Child(Installation system, String classPath, String... arguments) throws IOException {
            folder = BenchFolder.begin(system.folder()).toAbsolutePath();
            String java =
                    Path.of(System.getProperty("java.home"), "bin", "java").toString();
            // The jar of the server brings Logback, which the embedded server does not have.
            String noLog = "-Dslf4j.provider=org.slf4j.nop.NOPServiceProvider";
            List<String> command =
                    List.of(java, noLog, "-cp", classPath, SteppedProgram.class.getName(), folder.toString());
            process = new ProcessBuilder(Installation.concat(command, arguments))
                    .redirectErrorStream(true)
                    .start();
        }

        /** Runs the next step, and returns its result. */
        String step() throws IOException {
            process.getOutputStream().write('\n');
            process.getOutputStream().flush();
            StringBuilder output = new StringBuilder();
            BufferedReader lines = process.inputReader(StandardCharsets.UTF_8);
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.startsWith(SteppedProgram.DONE)) {
                    return line.substring(SteppedProgram.DONE.length());
                }
                output.append('\n').append(line);
            }
            throw new IOException("The measured program has ended before its last step:" + output);
        }

        @Override
        public void close() {
            process.destroyForcibly().onExit().join();
            BenchFolder.end(folder);
        }
    }
}
