package io.jangada.node.observe;

import jdk.jfr.Category;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import jdk.jfr.Threshold;
import jdk.jfr.Timespan;

/** The JFR event for commands that have left the queue together. It ends when the first of them has a result. */
@Name("io.jangada.CommandBatch")
@Label("Command Batch")
@Description("Commands that the node has submitted together, until the first of them has a result")
@Category("Jangada")
@Threshold("10 ms")
@StackTrace(false)
public final class CommandBatchEvent extends Event {
    @Label("Commands")
    public int commands;

    @Label("Queue Time")
    @Description("The time in the queue, before the start of this event")
    @Timespan(Timespan.NANOSECONDS)
    public long queueTime;

    @Label("Replication Time")
    @Description("The time until the command was committed")
    @Timespan(Timespan.NANOSECONDS)
    public long replicationTime;
}
