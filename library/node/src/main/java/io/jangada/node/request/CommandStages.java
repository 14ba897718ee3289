package io.jangada.node.request;

import io.jangada.node.observe.CommandBatchEvent;
import io.jangada.node.observe.Meters;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Measures the stages of the commands of this node's clients, once for each batch: for the metrics listeners and for
 * JFR. Without both, it does nothing.
 */
public final class CommandStages {
    private final Meters meters;

    public CommandStages(Meters meters) {
        this.meters = meters;
    }

    /** Records that these requests have left the queue. */
    public void taken(OpenRequests.Batch<?> batch) {
        int reads = batch.reads().size();
        if (reads > 0 && meters.isOn()) {
            meters.each(listener -> listener.readsTaken(reads));
        }
        if (!batch.proposals().isEmpty() && isOn()) {
            taken(batch.proposals());
        }
    }

    private void taken(List<? extends Request.Propose<?>> commands) {
        Request.Propose<?> first = commands.get(0);
        long nanos = meters.nanoTime() - first.createdAtNanos;
        meters.each(listener -> listener.commandsTaken(commands.size(), nanos));
        if (Meters.hasRecorder() && new CommandBatchEvent().isEnabled()) {
            CommandBatchEvent event = new CommandBatchEvent();
            event.commands = commands.size();
            event.queueTime = nanos;
            event.begin();
            first.batch = event;
        }
    }

    /** Records that these commands are committed. */
    public void committed(List<? extends Request.Propose<?>> commands) {
        if (commands.isEmpty() || !isOn()) {
            return;
        }
        long nowNanos = meters.nanoTime();
        long nanos = nowNanos - commands.get(0).changedAtNanos;
        meters.each(listener -> listener.commandsCommitted(commands.size(), nanos));
        for (Request.Propose<?> command : commands) {
            CommandBatchEvent event = command.batch;
            if (event != null) {
                event.replicationTime = nowNanos - command.changedAtNanos;
            }
        }
    }

    private boolean isOn() {
        return meters.isOn() || (Meters.hasRecorder() && new CommandBatchEvent().isEnabled());
    }

    /** Records that a batch of commands has results. */
    public void completed(int commands, Request.Propose<?> first) {
        if (meters.isOn()) {
            long nanos = meters.nanoTime() - first.createdAtNanos;
            meters.each(listener -> listener.commandsCompleted(commands, nanos));
        }
    }

    /** Ends the JFR event of a command that has a result. */
    public static void end(@Nullable CommandBatchEvent event) {
        if (event != null) {
            event.commit();
        }
    }
}
