package io.jangada.cli.dev;

import io.jangada.api.internal.DurableFiles;
import io.jangada.cli.output.TextTable;
import java.io.File;
import java.io.PrintWriter;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Map;
import java.util.stream.Collectors;

/** Prints the state of a local cluster as plain lines, which are also readable in a file. Thread-safe. */
public final class TerminalScreen implements DevScreen {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss");
    private static final String LAUNCHER = "." + File.separator + "jangada";
    private static final String KILL = DurableFiles.WINDOWS ? "taskkill /F /PID PID" : "kill -9 PID";

    private final PrintWriter out;
    private final long startNanos = System.nanoTime();

    public TerminalScreen(PrintWriter out) {
        this.out = out;
    }

    @Override
    public synchronized void starting(DevLayout layout) {
        out.println("Starting three nodes on this machine, data in " + layout.folder() + " ...");
        out.flush();
    }

    @Override
    public synchronized void progress(String event) {
        out.printf("  %s after %.1f s%n", event, (System.nanoTime() - startNanos) / 1e9);
        out.flush();
    }

    @Override
    public synchronized void running(DevLayout layout, String leader, Map<String, Long> pids) {
        TextTable table = new TextTable("node", "role", "client address", "peer address", "pid", "log");
        for (DevLayout.Node node : layout.nodes()) {
            table.row(
                    node.name(),
                    node.name().equals(leader) ? "leader" : "follower",
                    node.client().authority(),
                    node.peer().authority(),
                    String.valueOf(pids.get(node.name())),
                    node.log().toString());
        }
        String endpoints = " --endpoints " + quoted(layout.endpoints());
        String tls = layout.clientTlsOptions().stream()
                .map(option -> " " + quoted(option))
                .collect(Collectors.joining());
        String options = (layout.hasStandardPorts() ? "" : endpoints) + tls;
        out.println();
        table.lines().forEach(out::println);
        out.println();
        out.println("The cluster is ready. In another terminal, try:");
        out.println();
        out.println("  " + LAUNCHER + " put greeting hello" + options);
        out.println("  " + LAUNCHER + " get greeting" + options);
        out.println("  etcdctl" + endpoints + tls + " endpoint status -w table");
        if (layout.options().contains(layout.archiveUrl())) {
            out.println("  " + LAUNCHER + " backup history " + quoted(layout.archiveUrl()) + " greeting");
        }
        out.println();
        out.println("Console: " + layout.nodes().get(0).client() + "/console");
        out.println();
        out.println(
                "To see how the cluster reacts, kill a node: " + KILL + ". Ctrl-C stops all nodes; the data remains.");
        out.println();
        out.flush();
    }

    /** Returns the text as one word for a shell. */
    private static String quoted(String text) {
        if (DurableFiles.WINDOWS) {
            // cmd.exe knows only double quotes, and PowerShell reads a word with commas as a list.
            return text.matches("[\\w.:\\\\-]+") ? text : '"' + text + '"';
        }
        return text.matches("[A-Za-z0-9_./:,=@+-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }

    @Override
    public synchronized void line(String text) {
        out.println(LocalTime.now(ZoneId.systemDefault()).format(TIME) + "  " + text);
        out.flush();
    }

    public synchronized void stopping() {
        out.println();
        line("stopping all three nodes ...");
    }

    public synchronized void stopped(DevLayout layout) {
        String command = "'" + LAUNCHER + " dev" + (layout.secure() ? " --tls" : "");
        line("stopped; the data remains in " + layout.folder() + " (" + command + "' continues with it, " + command
                + " --fresh' deletes it)");
    }
}
