package io.jangada.remote;

import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes items to a network thread in their order, with one task for all that arrive until it runs. Thread-safe. */
final class LoopQueue<T> {
    private static final Logger LOG = LoggerFactory.getLogger(LoopQueue.class);

    private final Network network;
    private final EventLoop loop;
    private final Runnable deliver = this::deliver;
    private final Consumer<T> receiver;
    private List<T> items = new ArrayList<>();

    LoopQueue(Network network, EventLoop loop, Consumer<T> receiver) {
        this.network = network;
        this.loop = loop;
        this.receiver = receiver;
    }

    void add(T item) {
        boolean first;
        synchronized (this) {
            first = items.isEmpty();
            items.add(item);
        }
        if (first) {
            network.execute(loop, deliver);
        }
    }

    private void deliver() {
        List<T> batch;
        synchronized (this) {
            batch = items;
            items = new ArrayList<>();
        }
        for (T item : batch) {
            try {
                receiver.accept(item);
            } catch (RuntimeException | Error e) {
                // For example, one large message finds no direct memory. The other items must still arrive.
                LOG.warn("Cannot send a request or reply. Its client repeats it until the deadline", e);
            }
        }
    }
}
