package io.jangada.bench.group;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The libraries that can be measured. All run with the same Java options. */
enum Library {
    JANGADA("io.jangada.bench.group.JangadaNode"),
    JRAFT("io.jangada.bench.others.JRaftNode"),
    RATIS("io.jangada.bench.others.RatisNode"),
    MICRORAFT("io.jangada.bench.others.MicroRaftNode");

    /** The system property with the jar of the module {@code jangada-bench-others}, set by the start script. */
    static final String OTHERS = "jangada.bench.others";

    static final int DEFAULT_HEAP_MEBIBYTES = 512;

    private final String mainClass;

    Library(String mainClass) {
        this.mainClass = mainClass;
    }

    static Optional<Library> of(String name) {
        return Arrays.stream(values())
                .filter(library -> library.title().equals(name))
                .findFirst();
    }

    String title() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the command that starts a node of this library, without the arguments of {@link NodeProgram}. */
    List<String> command(int heapMebibytes, String... javaOptions) {
        // The others have their own class path, because they need other versions of the same libraries.
        String classPath = this == JANGADA ? System.getProperty("java.class.path") : System.getProperty(OTHERS);
        if (classPath == null) {
            throw new IllegalStateException("The start script ./jangada has not set the property " + OTHERS);
        }
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.add("-Xmx" + heapMebibytes + "m");
        // A node that loses a thread for lack of memory may never answer. The standard output is for its answers.
        command.addAll(List.of("-XX:+ExitOnOutOfMemoryError", "-XX:+DisplayVMOutputToStderr"));
        command.addAll(List.of(javaOptions));
        command.add("-Dorg.slf4j.simpleLogger.defaultLogLevel=warn");
        command.addAll(List.of("-cp", classPath, mainClass));
        return command;
    }
}
