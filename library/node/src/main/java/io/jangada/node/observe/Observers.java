package io.jangada.node.observe;

import io.jangada.api.NodeEvent;
import io.jangada.api.Observation;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** The observers of a node, each with its own {@link ListenerQueue}. Thread-safe. */
public final class Observers {
    private final Executor callbacks;
    private final List<Observer<?>> all = new CopyOnWriteArrayList<>();

    /** @param callbacks runs the observers */
    public Observers(Executor callbacks) {
        this.callbacks = callbacks;
    }

    public <E extends NodeEvent> Observation add(Class<E> type, Consumer<? super E> consumer) {
        Observer<E> observer = new Observer<>(type, consumer);
        all.add(observer);
        return observer;
    }

    /** Passes an event to all observers of its type. */
    public void publish(NodeEvent event) {
        for (Observer<?> observer : all) {
            observer.offer(event);
        }
    }

    private final class Observer<E extends NodeEvent> implements Observation {
        private final Class<E> type;
        private final ListenerQueue<E> queue;

        Observer(Class<E> type, Consumer<? super E> consumer) {
            this.type = type;
            this.queue = new ListenerQueue<>("an observer of " + type.getSimpleName(), consumer, callbacks);
        }

        void offer(NodeEvent event) {
            if (type.isInstance(event)) {
                queue.offer(type.cast(event));
            }
        }

        @Override
        public long droppedEvents() {
            return queue.dropped();
        }

        @Override
        public void close() {
            all.remove(this);
            queue.close();
        }
    }
}
