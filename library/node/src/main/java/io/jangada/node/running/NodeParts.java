package io.jangada.node.running;

import io.jangada.api.spi.Clock;
import io.jangada.core.model.NodeId;
import io.jangada.node.apply.Applier;
import io.jangada.node.apply.CallWatchdog;
import io.jangada.node.disk.BackgroundWorker;
import io.jangada.node.disk.Journal;
import io.jangada.node.disk.SnapshotWorker;
import io.jangada.node.life.Standing;
import io.jangada.node.loop.NodeLoop;
import io.jangada.node.request.AppendListeners;
import io.jangada.node.request.Inbox;
import io.jangada.node.thread.CallbackExecutor;

/** The workers of a node, and the parts that run its callbacks. */
public record NodeParts<R>(
        NodeId self,
        NodeLoop<R> loop,
        Inbox<R> inbox,
        Standing standing,
        CallWatchdog watchdog,
        Journal journal,
        Applier<R> applier,
        BackgroundWorker background,
        SnapshotWorker snapshots,
        CallbackExecutor callbacks,
        AppendListeners appendListeners,
        Clock clock) {}
