package io.jangada.server.command;

import io.jangada.server.cluster.ServerEvents;
import java.io.PrintStream;
import org.jspecify.annotations.Nullable;

/**
 * Reports the events of the server to its parent process and to systemd, and ends the process when the node has
 * stopped.
 */
final class EventPrinter implements ServerEvents {
    private final @Nullable PrintStream out;
    private final ProcessExit exit;

    /** Creates a printer. If {@code out} is null, it prints nothing. */
    EventPrinter(@Nullable PrintStream out, ProcessExit exit) {
        this.out = out;
        this.exit = exit;
    }

    @Override
    public void serving() {
        print(new ProcessEvent.Serving());
        String socket = System.getenv(SystemdNotification.VARIABLE);
        if (socket != null) {
            SystemdNotification.ready(socket);
        }
    }

    @Override
    public void leader(String leader, long term) {
        print(new ProcessEvent.Leader(leader, term));
    }

    @Override
    public void removed() {
        exit.request(ExitCode.REMOVED);
    }

    @Override
    public void failed(Throwable cause) {
        exit.request(ExitCode.NODE_FAILED);
    }

    private void print(ProcessEvent event) {
        PrintStream stream = out;
        if (stream != null) {
            stream.println(event.line());
            stream.flush();
        }
    }
}
