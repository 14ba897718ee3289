package io.jangada.verify.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import io.jangada.verify.process.ServerCommand;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;

/**
 * Compiles classes from source text during a test, to show that a rule finds violations.
 *
 * <p>They cannot be ordinary test sources, because the compiler settings of the build reject some of them.
 */
final class PlantedClasses {
    /** The compiler opens each jar for each test, so it gets only those of the project and of the library. */
    private static final String CLASS_PATH = ServerCommand.classPath().stream()
            .map(Path::toString)
            .filter(entry -> entry.matches(".*(jangada|jctools|jspecify|slf4j).*"))
            .collect(Collectors.joining(File.pathSeparator));

    private PlantedClasses() {}

    /** Compiles sources, by class name, into {@code folder} and imports the class files. */
    static JavaClasses compile(Path folder, Map<String, String> sources) {
        List<String> arguments =
                new ArrayList<>(List.of("-proc:none", "-nowarn", "-cp", CLASS_PATH, "-d", folder.toString()));
        sources.forEach((name, text) -> arguments.add(write(folder, name, text).toString()));
        int result = ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new));
        assertThat(result)
                .as("exit code of the compiler for the planted classes")
                .isZero();
        return HouseClasses.in(folder);
    }

    private static Path write(Path folder, String name, String text) {
        int dot = name.lastIndexOf('.');
        Path file = folder.resolve("src").resolve(name.replace('.', '/') + ".java");
        try {
            Files.createDirectories(file.getParent());
            return Files.writeString(file, "package " + name.substring(0, dot) + ";\n" + text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
