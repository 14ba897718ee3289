package io.jangada.node.thread;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A queue that holds no memory while it is empty, because a host has thousands. Any thread adds items; only one thread
 * at a time takes them.
 *
 * <p>Producers push onto a stack. The consumer takes the whole stack with one atomic operation, and reverses it.
 */
public final class Mailbox<T> {
    private static final VarHandle TOP = handleOfTop();

    private static final class Link<T> {
        final T item;

        @Nullable
        Link<T> next;
        /** The number of links from this one to the bottom of the stack. */
        int depth;

        Link(T item) {
            this.item = item;
        }
    }

    private volatile @Nullable Link<T> top;

    private @Nullable Link<T> first;
    /** The number of links from {@link #first} on. Other threads may read an outdated value. */
    private int taken;

    private static VarHandle handleOfTop() {
        try {
            return MethodHandles.lookup().findVarHandle(Mailbox.class, "top", Link.class);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Mailbox has no field top", e);
        }
    }

    public void add(T item) {
        Link<T> link = new Link<>(item);
        Link<T> below;
        do {
            below = top;
            link.next = below;
            link.depth = below == null ? 1 : below.depth + 1;
        } while (!TOP.compareAndSet(this, below, link));
    }

    /** Adds an item unless the queue has this many. Concurrent calls can exceed the limit slightly. */
    public boolean offer(T item, int limit) {
        if (size() >= limit) {
            return false;
        }
        add(item);
        return true;
    }

    /** Thread-safe, but exact only for the consumer. */
    public int size() {
        Link<T> newest = top;
        return newest == null ? taken : taken + newest.depth;
    }

    public boolean isEmpty() {
        return top == null && first == null;
    }

    public @Nullable T peek() {
        if (first == null && top != null) {
            first = takeStack();
        }
        return first == null ? null : first.item;
    }

    public @Nullable T poll() {
        if (first == null && top != null) {
            first = takeStack();
        }
        Link<T> link = first;
        if (link == null) {
            return null;
        }
        first = link.next;
        taken--;
        return link.item;
    }

    /** Passes the items to an action, in their order. They stay queued. */
    public void forEach(Consumer<T> action) {
        Link<T> last = null;
        for (Link<T> link = first; link != null; link = link.next) {
            last = link;
        }
        if (last == null) {
            first = takeStack();
        } else {
            last.next = takeStack();
        }
        for (Link<T> link = first; link != null; link = link.next) {
            action.accept(link.item);
        }
    }

    private @Nullable Link<T> takeStack() {
        Link<T> link = top;
        while (!TOP.compareAndSet(this, link, null)) {
            link = top;
        }
        taken += link == null ? 0 : link.depth;
        Link<T> reversed = null;
        while (link != null) {
            Link<T> below = link.next;
            link.next = reversed;
            reversed = link;
            link = below;
        }
        return reversed;
    }
}
