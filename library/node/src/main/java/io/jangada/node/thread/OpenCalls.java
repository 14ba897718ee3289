package io.jangada.node.thread;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * The calls on a node that have not ended, wherever their requests are. An error can interrupt a thread while it moves
 * a request between two queues, and only this list then has the call. Thread-safe.
 *
 * <p>Every request passes here, so adding a call takes a lock only once for each page, and removing it takes none.
 */
public final class OpenCalls {
    private static final int PAGE_SIZE = 32;
    private static final Object ENDED = new Object();
    private static final Page NO_PAGE = new Page(0);

    /** A call whose request can get lost. */
    public interface Call {
        boolean isDone();

        /** Receives the position of this call, before other threads can see the call. */
        void listedAt(Page page, int slot);

        /** Fails this call unless it has an outcome. The supplied exception says that it had no effect. */
        void abandon(RuntimeException noEffect);
    }

    /** A part of the list. A slot is null until its call arrives. */
    public static final class Page {
        private final AtomicReferenceArray<@Nullable Object> slots;
        private final AtomicInteger claimed = new AtomicInteger();

        private Page(int size) {
            slots = new AtomicReferenceArray<>(size);
        }

        /** Removes a call that has ended. */
        public void release(int slot) {
            slots.lazySet(slot, ENDED);
        }

        private boolean hasEnded() {
            for (int i = 0; i < slots.length(); i++) {
                Object content = slots.get(i);
                // The user can cancel a call, which does not release its slot.
                if (content == null || (content instanceof Call call && !call.isDone())) {
                    return false;
                }
            }
            return true;
        }
    }

    private final List<Page> pages = new ArrayList<>(0);
    private volatile Page current = NO_PAGE;
    private int pagesUntilCleanup;

    public void add(Call call) {
        while (true) {
            Page page = current;
            int slot = page.slots.length() == 0 ? 0 : page.claimed.getAndIncrement();
            if (slot < page.slots.length()) {
                call.listedAt(page, slot);
                page.slots.set(slot, call);
                return;
            }
            replace(page);
        }
    }

    private synchronized void replace(Page full) {
        if (current == full) {
            if (--pagesUntilCleanup < 0) {
                pages.removeIf(Page::hasEnded);
                pagesUntilCleanup = pages.size() / 2;
            }
            Page next = new Page(PAGE_SIZE);
            pages.add(next);
            current = next;
        }
    }

    /** Returns the calls that are in the list. */
    public synchronized List<Call> all() {
        List<Call> all = new ArrayList<>();
        for (Page page : pages) {
            for (int i = 0; i < page.slots.length(); i++) {
                if (page.slots.get(i) instanceof Call call) {
                    all.add(call);
                }
            }
        }
        return all;
    }
}
