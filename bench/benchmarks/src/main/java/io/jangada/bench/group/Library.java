package io.jangada.bench.group;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The libraries that can be measured. All run with the same Java options. */
public enum Library {
    JANGADA("io.jangada.bench.group.JangadaNode", "io.jangada.bench.group.JangadaHost"),
    JRAFT("io.jangada.bench.others.JRaftNode", "io.jangada.bench.others.JRaftHost"),
    RATIS("io.jangada.bench.others.RatisNode", null),
    MICRORAFT("io.jangada.bench.others.MicroRaftNode", null);

    /** The system property with the jar of the module {@code jangada-bench-others}, set by the start script. */
    static final String OTHERS = "jangada.bench.others";

    static final int DEFAULT_HEAP_MEBIBYTES = 512;

    private final String nodeClass;
    private final @Nullable String hostClass;

    Library(String nodeClass, @Nullable String hostClass) {
        this.nodeClass = nodeClass;
        this.hostClass = hostClass;
    }

    static Optional<Library> of(String name) {
        return Arrays.stream(values())
                .filter(library -> library.title().equals(name))
                .findFirst();
    }

    String title() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the command that starts a node of this library, without the arguments of {@code NodeProgram}. */
    public List<String> command(int heapMebibytes, String... javaOptions) {
        return command(nodeClass, heapMebibytes, javaOptions);
    }

    /** Returns whether the benchmark can run many groups of this library in one process. */
    boolean hasHosts() {
        return hostClass != null;
    }

    /** Returns the command that starts a host with this number of groups. */
    List<String> hostCommand(int heapMebibytes, int groups) {
        return command(Objects.requireNonNull(hostClass), heapMebibytes, "-D" + BenchedGroups.PROPERTY + "=" + groups);
    }

    /** Returns the command that starts this class on the class path of this library. */
    public List<String> command(String mainClass, int heapMebibytes, String... javaOptions) {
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
