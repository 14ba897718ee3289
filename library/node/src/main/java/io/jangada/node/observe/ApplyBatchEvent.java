package io.jangada.node.observe;

import jdk.jfr.Category;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import jdk.jfr.Threshold;

/** The JFR event for entries that the state machine has applied in one batch. */
@Name("io.jangada.ApplyBatch")
@Label("Apply Batch")
@Description("Entries that the state machine has applied in one batch")
@Category("Jangada")
@Threshold("10 ms")
@StackTrace(false)
final class ApplyBatchEvent extends Event {
    @Label("Entries")
    long entries;

    @Label("Last Index")
    long lastIndex;
}
