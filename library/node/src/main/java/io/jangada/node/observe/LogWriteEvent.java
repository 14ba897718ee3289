package io.jangada.node.observe;

import jdk.jfr.Category;
import jdk.jfr.DataAmount;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import jdk.jfr.Threshold;
import jdk.jfr.Timespan;

/** The JFR event for a write to the log and the sync that follows. */
@Name("io.jangada.LogWrite")
@Label("Log Write")
@Description("A write to the log and the sync that follows")
@Category("Jangada")
@Threshold("10 ms")
@StackTrace(false)
final class LogWriteEvent extends Event {
    @Label("Entries")
    int entries;

    @Label("Bytes")
    @DataAmount
    long bytes;

    @Label("Sync Time")
    @Timespan(Timespan.NANOSECONDS)
    long syncTime;
}
