package io.jangada.verify.specification;

import io.jangada.verify.SourceTree;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs the model checker TLC on a copy of the specification. Each run is a process, because TLC has static state. */
final class Tlc {
    /** The folder with the modules ({@code .tla}) and their bounds ({@code .cfg}). */
    static final Path SPECIFICATION = SourceTree.root().resolve("docs/internals/tla");

    private final Path folder;

    /** Copies the specification into this empty folder. */
    Tlc(Path folder) throws IOException {
        this.folder = folder;
        try (Stream<Path> files = Files.list(SPECIFICATION)) {
            for (Path file : files.toList()) {
                Files.copy(file, folder.resolve(file.getFileName()));
            }
        }
        // TLC sends statistics to its authors if this file in the home folder allows it.
        Files.writeString(Files.createDirectory(folder.resolve(".tlaplus")).resolve("esc.txt"), "NO_STATISTICS\n");
    }

    /** Changes the copy. */
    void weaken(WeakenedRule rule) throws IOException {
        Files.writeString(folder.resolve(rule.file()), rule.weakenedText());
    }

    /** Searches all states within the bounds of this model, and returns the output of TLC. */
    String check(String model) throws IOException, InterruptedException, URISyntaxException {
        Path jar = Path.of(tlc2.TLC
                .class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        Path output = folder.resolve("output.txt");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx1g",
                        "-XX:+UseSerialGC",
                        "-Duser.home=" + folder,
                        "-Duser.language=en",
                        "-Djava.io.tmpdir=" + folder,
                        "-cp",
                        jar.toString(),
                        "tlc2.TLC",
                        // The bounds end each behavior, which is no deadlock.
                        "-deadlock",
                        "-config",
                        model,
                        moduleOf(model))
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            process.waitFor(30, TimeUnit.MINUTES);
            return Files.readString(output);
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    /** The name of a model begins with that of its module: {@code DamageTwice} has bounds for {@code Damage}. */
    private static String moduleOf(String model) {
        return model.replaceFirst("(?<=[a-z])[A-Z].*", "");
    }
}
