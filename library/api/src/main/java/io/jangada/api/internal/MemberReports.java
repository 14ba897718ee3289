package io.jangada.api.internal;

import io.jangada.core.model.NodeId;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** A node that exchanges reports and messages of its program with the other members. It stores nothing. */
public interface MemberReports {
    /** Sets the source of this member's reports. It runs on a callback thread of the node, and must not block. */
    void reportWith(Supplier<byte[]> source);

    /** Returns a report that each other member has made after this call. Omits those that are silent for the limit. */
    CompletableFuture<Map<NodeId, byte[]>> collectReports(Duration limit);

    /** Adds a receiver of messages from other members. It runs on the thread of the loop, and must not block. */
    ProgramLink link(BiConsumer<NodeId, byte[]> receiver);
}
