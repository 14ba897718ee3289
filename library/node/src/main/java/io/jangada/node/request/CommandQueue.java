package io.jangada.node.request;

import static java.util.Objects.requireNonNull;

import io.jangada.node.request.Request.Propose.State;
import org.jspecify.annotations.Nullable;

/**
 * The open commands of a node in the order of their calls. They are submitted only in this order: a held command waits
 * while a later one may still take effect, and so do all new ones.
 */
final class CommandQueue<R> {
    /** The place of a command in the queue. */
    static final class Link<R> {
        private final Request.Propose<R> command;
        private @Nullable Link<R> earlier;
        private @Nullable Link<R> later;

        private Link(Request.Propose<R> command, @Nullable Link<R> earlier) {
            this.command = command;
            this.earlier = earlier;
        }
    }

    private @Nullable Link<R> first;
    private @Nullable Link<R> last;
    private @Nullable Link<R> lastSubmitted;
    /** The number of held commands before {@link #lastSubmitted}. */
    private int gaps;

    private Request.@Nullable Propose<R> commandAt(@Nullable Link<R> link) {
        return link == null ? null : link.command;
    }

    Request.@Nullable Propose<R> first() {
        return commandAt(first);
    }

    Request.@Nullable Propose<R> lastSubmitted() {
        return commandAt(lastSubmitted);
    }

    Request.@Nullable Propose<R> before(Request.Propose<R> command) {
        return commandAt(requireNonNull(command.link).earlier);
    }

    /** Returns the only command that may be submitted, or null. */
    Request.@Nullable Propose<R> next() {
        if (gaps > 0) {
            return null;
        }
        return commandAt(lastSubmitted == null ? first : lastSubmitted.later);
    }

    void add(Request.Propose<R> command) {
        Link<R> link = new Link<>(command, last);
        command.link = link;
        if (last == null) {
            first = link;
        } else {
            command.continuesUnit = command.unit != null && command.unit == last.command.unit;
            last.later = link;
        }
        last = link;
    }

    /** Marks the {@link #next} command as submitted. */
    void submit(Request.Propose<R> command, long term, long nowNanos) {
        command.submitted(term, nowNanos);
        lastSubmitted = command.link;
    }

    /** Records that a submitted command has become held. */
    void held() {
        gaps++;
        skipHeld();
    }

    private void skipHeld() {
        while (lastSubmitted != null && lastSubmitted.command.is(State.HELD)) {
            gaps--;
            lastSubmitted = lastSubmitted.earlier;
        }
    }

    void remove(Request.Propose<R> command) {
        Link<R> link = requireNonNull(command.link);
        if (link == lastSubmitted) {
            lastSubmitted = link.earlier;
            skipHeld();
        } else if (command.is(State.HELD)
                && lastSubmitted != null
                && command.firstId - lastSubmitted.command.firstId < 0) {
            gaps--;
        }
        if (link.earlier == null) {
            first = link.later;
        } else {
            link.earlier.later = link.later;
        }
        if (link.later == null) {
            last = link.earlier;
        } else {
            link.later.earlier = link.earlier;
        }
        // A dead link in the old generation would keep its successors alive.
        link.earlier = null;
        link.later = null;
        command.link = null;
    }
}
