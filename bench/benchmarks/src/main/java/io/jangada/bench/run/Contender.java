package io.jangada.bench.run;

import io.jangada.bench.etcd.ServerProgram;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A system under measurement.
 *
 * @param checkout the root of a built source tree; for a peer, the tree of this build
 */
public record Contender(Kind kind, Path checkout) {
    private static final String LOAD_GENERATOR = "lib/jangada-cli-";

    /** This build, another checkout of Jangada, or a peer. */
    public enum Kind {
        JANGADA,
        BASELINE,
        ETCD,
        JRAFT,
        CURATOR;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Returns whether this is this build or the baseline. */
    public boolean isJangada() {
        return kind == Kind.JANGADA || kind == Kind.BASELINE;
    }

    /** Returns the {@code bin/etcd} of the checkout, or the installed etcd. */
    public ServerProgram server() {
        return isJangada()
                ? new ServerProgram(
                        kind.toString(), checkout.resolve("bin/etcd").toString(), "")
                : ServerProgram.etcd();
    }

    /** Returns the {@code jangada} command of the checkout. */
    public Path command() {
        return checkout.resolve("jangada");
    }

    /**
     * Returns the class path for a process that runs a class of the benchmarks with the library of this system. A
     * baseline may be older than this build, so such a class can only use the API that both have.
     */
    public String libraryClassPath() throws IOException {
        String own = System.getProperty("java.class.path");
        return switch (kind) {
            case JANGADA, ETCD -> own;
            case BASELINE -> libraryJars() + File.pathSeparator + own;
            case JRAFT, CURATOR -> jar("bench/others").toString();
        };
    }

    /** Returns the jar of a module of the checkout, such as {@code server/embedded}. */
    public Path jar(String module) throws IOException {
        Path target = checkout.resolve(module).resolve("target");
        try (Stream<Path> files = Files.isDirectory(target) ? Files.list(target) : Stream.empty()) {
            return files.filter(file -> file.getFileName().toString().matches("jangada.*(\\d|SNAPSHOT)\\.jar"))
                    .max(Comparator.comparingLong(file -> file.toFile().lastModified()))
                    .orElseThrow(() -> new IOException(
                            "There is no jar in " + target + ". Run 'mvn package -DskipTests' in " + checkout + "."));
        }
    }

    /** Returns a command line that runs a class with the library of this system. */
    public List<String> java(String mainClass, int heapMebibytes, String... javaOptions) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.add("-Xmx" + heapMebibytes + "m");
        // A node that loses a thread for lack of memory may never answer. The standard output is for its answers.
        command.addAll(List.of("-XX:+ExitOnOutOfMemoryError", "-XX:+DisplayVMOutputToStderr"));
        command.addAll(List.of(javaOptions));
        command.add("-Dorg.slf4j.simpleLogger.defaultLogLevel=warn");
        command.addAll(List.of("-cp", libraryClassPath(), mainClass));
        return command;
    }

    /** Returns the jars of the baseline with their dependencies. All systems use the load generator of this build. */
    private String libraryJars() throws IOException {
        Path benchmarks = jar("bench/benchmarks");
        try (JarFile jar = new JarFile(benchmarks.toFile())) {
            String names = jar.getManifest().getMainAttributes().getValue("Class-Path");
            return Stream.of(names.split(" "))
                    .filter(name -> !name.startsWith(LOAD_GENERATOR))
                    .map(name -> benchmarks.resolveSibling(name).toString())
                    .collect(Collectors.joining(File.pathSeparator));
        }
    }
}
