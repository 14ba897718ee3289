package io.jangada.core.harness;

import io.jangada.core.RaftStatus;
import io.jangada.core.event.Effects;
import io.jangada.core.event.Event;
import io.jangada.core.message.Message;
import io.jangada.core.model.Entry;
import io.jangada.core.step.WriteBatch;
import java.util.List;

/** Is called for each event in a {@link CoreGroup}. */
public interface GroupListener {
    GroupListener NONE = new GroupListener() {};

    /** A node has started on its disk. */
    default void started(CoreNode node) {}

    /** A message has left its sender. */
    default void sent(CoreNode node, Message message) {}

    /** A node is about to handle an event. */
    default void handles(CoreNode node, Event event) {}

    /** The state machine of a node has applied an entry. */
    default void applied(CoreNode node, Entry entry) {}

    /** A snapshot of a leader has replaced the state machine of a node. */
    default void installed(CoreNode node) {}

    /** The disk of a node has lost all snapshots. */
    default void lostSnapshots(CoreNode node) {}

    /** A message has arrived, or has been lost in transit. */
    default void arrived(Message message, boolean lost) {}

    /** A node has carried out the effects of one step. */
    default void stepped(CoreNode node, RaftStatus before, Effects effects) {}

    /** A batch is durable. */
    default void synced(CoreNode node, WriteBatch write) {}

    /** Entries have been read from the log for a follower. */
    default void loaded(CoreNode node, Effects.Load load, List<Entry> entries) {}
}
