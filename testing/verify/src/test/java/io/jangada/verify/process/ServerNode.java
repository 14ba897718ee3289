package io.jangada.verify.process;

import io.jangada.verify.SourceTree;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One server process, which can be killed and restarted with the same data. */
public final class ServerNode {
    private final String name;
    private final String endpoint;
    private final Path folder;
    private final List<String> javaOptions;
    private final List<String> flags;
    private Map<String, String> environment = Map.of();
    private @Nullable Release release;
    private boolean launcher;
    private @Nullable ChildProcess process;

    ServerNode(String name, String endpoint, Path folder, List<String> javaOptions, List<String> flags) {
        this.name = name;
        this.endpoint = endpoint;
        this.folder = folder;
        this.javaOptions = List.copyOf(javaOptions);
        this.flags = List.copyOf(flags);
    }

    public String name() {
        return name;
    }

    /** Returns the client address as {@code host:port}. */
    public String endpoint() {
        return endpoint;
    }

    /** Makes the next starts run an earlier release, or this build if it is null. */
    public void use(@Nullable Release earlier) {
        release = earlier;
    }

    /** Sets further variables for the next starts. */
    void setEnvironment(Map<String, String> variables) {
        environment = variables;
    }

    /** Makes the next starts run {@code ./jangada server}. It uses a class archive that exists, but makes none. */
    void useLauncher() {
        launcher = true;
        String options = SourceTree.read(ServerCommand.SHORT_RUN_FILE).replaceAll("#.*", "");
        environment = Map.of("JAVA_HOME", System.getProperty("java.home"), "JANGADA_JAVA_OPTS", "-Xmx512m " + options);
    }

    /** Starts the process. Does not wait until it serves. */
    public void start() {
        if (isRunning()) {
            throw new IllegalStateException(name + " is already running");
        }
        process = ChildProcess.start(command(), folder, environment, folder.resolve(name + ".log"));
    }

    private List<String> command() {
        if (launcher) {
            return Stream.concat(StartScript.command("server").stream(), flags.stream())
                    .toList();
        }
        return release == null ? ServerCommand.server(javaOptions, flags) : release.server(javaOptions, flags);
    }

    public long pid() {
        return running().pid();
    }

    public boolean isRunning() {
        ChildProcess current = process;
        return current != null && current.isAlive();
    }

    /** Returns whether the process runs and reports that it is healthy. */
    public boolean isServing() {
        return isRunning() && HealthProbe.isHealthy(endpoint);
    }

    /** Kills the process with SIGKILL, so it cannot flush data or close connections, and waits until it has exited. */
    public void kill9() {
        running().kill9();
    }

    /** Suspends the process with SIGSTOP. Its connections stay open. */
    public void pause() {
        running().pause();
    }

    public void resume() {
        running().resume();
    }

    /** Sends SIGTERM and returns the exit code. */
    public int stop(Duration limit) {
        running().terminate();
        return running().awaitExit(limit);
    }

    /** Waits until the process exits without a signal, and returns the exit code. */
    public int awaitEnd(Duration limit) {
        return running().awaitExit(limit);
    }

    /** Returns the output of all starts. */
    public String log() {
        ChildProcess current = process;
        return current == null ? "" : current.log();
    }

    /**
     * Waits until the output after its first {@code from} characters has a match of the pattern. A server writes its
     * log in the background, so a line can appear after the response that it belongs to.
     */
    public void awaitLog(int from, String pattern) {
        Pattern line = Pattern.compile(pattern);
        Waiting.until(
                name + " logs '" + pattern + "'",
                Duration.ofMinutes(1),
                () -> line.matcher(log()).find(from),
                this::log);
    }

    void close() {
        ChildProcess current = process;
        if (current != null) {
            current.close();
        }
    }

    private ChildProcess running() {
        ChildProcess current = process;
        if (current == null) {
            throw new IllegalStateException(name + " has not been started");
        }
        return current;
    }
}
