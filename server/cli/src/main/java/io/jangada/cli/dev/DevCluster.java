package io.jangada.cli.dev;

import io.jangada.api.internal.DurableFiles;
import io.jangada.cli.dev.ControlPort.NodeCommand;
import io.jangada.server.command.ExitCode;
import io.jangada.server.command.ProcessEvent;
import io.jangada.server.config.HttpUrl;
import io.jangada.server.config.StartException;
import io.jangada.server.net.PortCheck;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Starts and supervises the three server processes. A node that is killed is restarted. A node that exits on its own
 * stays down, because its log names a problem that must be solved first.
 *
 * <p>One thread executes {@link #run} and handles all events of the processes, which arrive through a queue.
 */
public final class DevCluster {
    private static final Duration RESTART_DELAY = Duration.ofSeconds(2);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    /** A node that lives shorter than this has failed to start. */
    private static final Duration SHORT_LIFE = Duration.ofSeconds(10);

    /** After as many short lives in a row, a killed node stays down. */
    private static final int MAX_SHORT_LIVES = 3;

    /** The JVM and the shell add this to the number of the signal that killed a process. */
    private static final int SIGNAL_BASE = 128;

    private static final int LOG_LINES = 12;

    private final DevLayout layout;
    private final DevScreen screen;
    private final BlockingQueue<Runnable> events = new LinkedBlockingQueue<>();
    private final Map<String, NodeProcess> processes = new LinkedHashMap<>();
    private final Map<DevLayout.Node, Long> restartAt = new LinkedHashMap<>();
    private final Map<String, Integer> shortLives = new LinkedHashMap<>();
    private final Set<String> ready = new HashSet<>();

    /** The nodes that the console has stopped or restarts, until their next start. */
    private final Map<DevLayout.Node, NodeCommand> commanded = new LinkedHashMap<>();

    private @Nullable ControlPort control;
    private String leader = "";
    private long term;
    private boolean started;
    private boolean stopping;

    public DevCluster(DevLayout layout, DevScreen screen) {
        this.layout = layout;
        this.screen = screen;
    }

    /**
     * Checks the ports and the folder, starts the processes and supervises them. Does not return.
     *
     * @param fresh whether to delete the data of earlier runs
     * @throws StartException if the cluster cannot start
     */
    public void run(boolean fresh) throws InterruptedException {
        checkPorts();
        new DevFolder(layout.folder()).prepare(fresh);
        if (layout.secure()) {
            layout.certificates()
                    .prepare(layout.nodes().stream().map(DevLayout.Node::name).toList());
        }
        screen.starting(layout);
        for (DevLayout.Node node : layout.nodes()) {
            start(node);
        }
        while (true) {
            long now = System.nanoTime();
            List<DevLayout.Node> due = restartAt.entrySet().stream()
                    .filter(entry -> entry.getValue() - now <= 0)
                    .map(Map.Entry::getKey)
                    .toList();
            for (DevLayout.Node node : due) {
                restartAt.remove(node);
                start(node);
            }
            Runnable next = restartAt.isEmpty() ? events.take() : events.poll(untilNextRestart(), TimeUnit.NANOSECONDS);
            if (next != null) {
                next.run();
            }
        }
    }

    /** Stops all processes, and kills those that do not end within ten seconds. Thread-safe. */
    public void stop() {
        // Closing the port waits for its requests, which need the lock of this object.
        ControlPort port = stopProcesses();
        if (port != null) {
            port.close();
        }
    }

    private synchronized @Nullable ControlPort stopProcesses() {
        stopping = true;
        processes.values().forEach(NodeProcess::stop);
        long deadline = System.nanoTime() + STOP_TIMEOUT.toNanos();
        for (NodeProcess process : processes.values()) {
            try {
                if (!process.awaitEnd(deadline)) {
                    screen.line(process.node().name() + " did not stop within " + STOP_TIMEOUT.toSeconds()
                            + " s and was killed");
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                break;
            }
        }
        return control;
    }

    private long untilNextRestart() {
        long now = System.nanoTime();
        return restartAt.values().stream().mapToLong(at -> at - now).min().orElse(0);
    }

    private void checkPorts() {
        List<String> problems = new ArrayList<>();
        for (DevLayout.Node node : layout.nodes()) {
            for (HttpUrl url : List.of(node.client(), node.peer())) {
                PortCheck.problem(url, "--base-port").ifPresent(problems::add);
            }
        }
        if (!problems.isEmpty()) {
            throw new StartException(problems);
        }
    }

    private synchronized void start(DevLayout.Node node) {
        if (stopping) {
            return;
        }
        if (control == null) {
            control = new ControlPort(
                    layout, this::states, (target, command) -> events.add(() -> execute(target, command)));
        }
        commanded.remove(node);
        try {
            NodeProcess process =
                    NodeProcess.start(layout, node, control.control(), event -> events.add(() -> handle(node, event)));
            processes.put(node.name(), process);
            long startNanos = System.nanoTime();
            process.onExit(code -> events.add(() -> ended(process, code, System.nanoTime() - startNanos)));
        } catch (IOException e) {
            throw new StartException("Cannot start the process of " + node.name() + ": " + e, e);
        }
    }

    private synchronized Map<String, String> states() {
        Map<String, String> states = new LinkedHashMap<>();
        processes.forEach((name, process) ->
                states.put(name, !process.isAlive() ? "stopped" : process.isPaused() ? "paused" : "running"));
        return states;
    }

    private synchronized void execute(DevLayout.Node node, NodeCommand command) {
        NodeProcess process = processes.get(node.name());
        if (process == null || stopping) {
            return;
        }
        screen.line("the console " + command.name().toLowerCase(Locale.ROOT) + "s " + node.name());
        if (command == NodeCommand.STOP || command == NodeCommand.RESTART) {
            restartAt.remove(node);
            commanded.put(node, command);
            process.kill();
            process.onExit(code -> events.add(() -> restartIfCommanded(process)));
        } else if (process.isAlive()) {
            try {
                process.setPaused(command == NodeCommand.PAUSE);
            } catch (IOException e) {
                screen.line("Cannot send the signal to " + node.name() + ": " + e.getMessage());
            }
        }
    }

    private void restartIfCommanded(NodeProcess ended) {
        if (isCurrent(ended) && commanded.get(ended.node()) == NodeCommand.RESTART) {
            ready.remove(ended.node().name());
            start(ended.node());
        }
    }

    private boolean isCurrent(NodeProcess process) {
        return process.equals(processes.get(process.node().name()));
    }

    private void handle(DevLayout.Node node, ProcessEvent event) {
        if (event instanceof ProcessEvent.Leader change) {
            leaderChanged(change);
        } else if (ready.add(node.name())) {
            shortLives.remove(node.name());
            if (started) {
                screen.line(node.name() + " is ready again (pid " + pid(node) + ")");
            } else {
                screen.progress(node.name() + " is ready");
            }
        }
        if (!started && ready.size() == layout.nodes().size() && !leader.isEmpty()) {
            started = true;
            Map<String, Long> pids = new LinkedHashMap<>();
            processes.forEach((name, process) -> pids.put(name, process.pid()));
            screen.running(layout, leader, pids);
        }
    }

    private void leaderChanged(ProcessEvent.Leader change) {
        boolean known = change.name().equals(leader) && change.term() == term;
        if (change.name().isEmpty() || change.term() < term || known) {
            return;
        }
        boolean other = !change.name().equals(leader);
        leader = change.name();
        term = change.term();
        if (started) {
            screen.line(leader + (other ? " is the leader now" : " is the leader again") + " (term " + term + ")");
        }
    }

    private void ended(NodeProcess process, int code, long lifeNanos) {
        DevLayout.Node node = process.node();
        if (isStopping() || !isCurrent(process)) {
            return;
        }
        boolean wasLeader = node.name().equals(leader);
        ready.remove(node.name());
        if (commanded.containsKey(node)) {
            return;
        }
        // On Windows, the program that kills a process chooses its exit code, usually 1 or -1.
        boolean killed = DurableFiles.WINDOWS ? code < ExitCode.USAGE || code > ExitCode.REMOVED : code > SIGNAL_BASE;
        int count = lifeNanos < SHORT_LIFE.toNanos() ? shortLives.merge(node.name(), 1, Integer::sum) : 0;
        if (!started || !killed || count >= MAX_SHORT_LIVES) {
            reportFailure(node, code);
            return;
        }
        screen.line(node.name() + (wasLeader ? ", the leader," : "") + " was killed"
                + (DurableFiles.WINDOWS ? "" : " by signal " + (code - SIGNAL_BASE)) + " and restarts in "
                + RESTART_DELAY.toSeconds() + " s");
        restartAt.put(node, System.nanoTime() + RESTART_DELAY.toNanos());
    }

    private void reportFailure(DevLayout.Node node, int code) {
        if (!started && code == ExitCode.REMOVED) {
            // The advice in the log needs the other nodes, which stop too.
            throw new StartException("Cannot start the cluster: " + node.name() + " was removed, or its folder "
                    + node.data() + " was erased. Add --fresh, which deletes the data of all nodes.");
        }
        List<String> lines = NodeProcess.lastLogLines(node.log(), LOG_LINES);
        if (!started) {
            List<String> message = new ArrayList<>(lines);
            message.add(
                    0,
                    "Cannot start the cluster: " + node.name() + " stopped with exit code " + code
                            + ". The end of its log, " + node.log() + ":");
            throw new StartException(message);
        }
        screen.line(node.name() + " stopped with exit code " + code + " and stays down. The end of its log, "
                + node.log() + ":");
        lines.forEach(line -> screen.line("  " + line));
    }

    private synchronized boolean isStopping() {
        return stopping;
    }

    private @Nullable Long pid(DevLayout.Node node) {
        NodeProcess process = processes.get(node.name());
        return process == null ? null : process.pid();
    }
}
