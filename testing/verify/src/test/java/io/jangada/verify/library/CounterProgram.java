package io.jangada.verify.library;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.verify.SourceTree;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.tools.ToolProvider;

/** Compiles the smallest state machine as users do, with only the library on the path. */
final class CounterProgram {
    static final String NAME = "io.jangada.examples.Counter";

    private CounterProgram() {}

    static Path source() {
        return SourceTree.root().resolve("examples/src/main/java/io/jangada/examples/Counter.java");
    }

    /** Compiles the program for the class path and returns the folder with its class. */
    static Path compile(Path folder) {
        return compile(folder, List.of("-cp", LibraryPath.asText()), List.of(source()));
    }

    /** Compiles sources with these path options of the compiler and returns the folder with the classes. */
    static Path compile(Path folder, List<String> pathOptions, List<Path> sources) {
        Path classes = folder.resolve("classes");
        List<String> arguments = new ArrayList<>(pathOptions);
        arguments.addAll(List.of("-proc:none", "-encoding", "UTF-8", "-d", classes.toString()));
        sources.forEach(file -> arguments.add(file.toString()));
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, errors, arguments.toArray(String[]::new)))
                .as("exit code of the compiler:%n%s", errors)
                .isZero();
        return classes;
    }
}
