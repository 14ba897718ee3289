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
import java.util.stream.Stream;

/**
 * A system under measurement.
 *
 * @param checkout the root of a built source tree; for a peer, the tree of this build
 */
public record Contender(Kind kind, Path checkout) {
    private static final List<String> LIBRARY_MODULES = List.of("library", "integrations");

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
                ? new ServerProgram(kind.toString(), checkout.resolve("bin/etcd").toString(), "")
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
            case BASELINE -> String.join(File.pathSeparator, libraryJars()) + File.pathSeparator + own;
            case JRAFT, CURATOR -> newestJar(checkout.resolve("bench/others")).toString();
        };
    }

    private List<String> libraryJars() throws IOException {
        List<String> jars = new ArrayList<>();
        for (String parent : LIBRARY_MODULES) {
            try (Stream<Path> modules = Files.list(checkout.resolve(parent))) {
                for (Path module : modules.sorted().toList()) {
                    if (Files.isDirectory(module.resolve("target"))) {
                        jars.add(newestJar(module).toString());
                    }
                }
            }
        }
        return jars;
    }

    private static Path newestJar(Path module) throws IOException {
        try (Stream<Path> files = Files.list(module.resolve("target"))) {
            return files.filter(file -> file.getFileName().toString().matches("jangada.*(\\d|SNAPSHOT)\\.jar"))
                    .max(Comparator.comparingLong(file -> file.toFile().lastModified()))
                    .orElseThrow(() -> new IOException("There is no jar in " + module + ". Build it with Maven."));
        }
    }
}
