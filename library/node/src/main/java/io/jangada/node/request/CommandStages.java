package io.jangada.node.request;

import io.jangada.node.observe.CommandBatchEvent;
import io.jangada.node.observe.Meters;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Measures the stages of the commands of this node's clients, once for each batch: for the metrics listeners and for
 * JFR. Without both, it does nothing. Thread-safe.
 */
public final class CommandStages {
    private final Meters meters;
    /** The JFR event of each open batch, by its first command. */
    private final Map<Request.Propose<?>, CommandBatchEvent> events = new ConcurrentHashMap<>();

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
            events.put(first, event);
            first.future.whenComplete((result, failure) -> events.remove(first));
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
        for (int i = 0; i < commands.size() && !events.isEmpty(); i++) {
            CommandBatchEvent event = events.get(commands.get(i));
            if (event != null) {
                event.replicationTime = nowNanos - commands.get(i).changedAtNanos;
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
    public void end(Request.Propose<?> command) {
        CommandBatchEvent event = events.isEmpty() ? null : events.remove(command);
        if (event != null) {
            event.commit();
        }
    }
}
