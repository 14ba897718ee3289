package io.jangada.node.request;

import org.jspecify.annotations.Nullable;

/**
 * The open commands of a node in the order of their calls. They are submitted only in this order: a held command waits
 * while a later one may still take effect, and so do all new ones.
 */
final class CommandQueue<R> {
    private Request.@Nullable Propose<R> first;
    private Request.@Nullable Propose<R> last;
    private Request.@Nullable Propose<R> lastSubmitted;
    /** The number of held commands before {@link #lastSubmitted}. */
    private int gaps;

    Request.@Nullable Propose<R> first() {
        return first;
    }

    Request.@Nullable Propose<R> lastSubmitted() {
        return lastSubmitted;
    }

    /** Returns the only command that may be submitted, or null. */
    Request.@Nullable Propose<R> next() {
        if (gaps > 0) {
            return null;
        }
        return lastSubmitted == null ? first : lastSubmitted.later;
    }

    void add(Request.Propose<R> command) {
        command.earlier = last;
        if (last == null) {
            first = command;
        } else {
            command.continuesUnit = command.unit != null && command.unit == last.unit;
            last.later = command;
        }
        last = command;
    }

    /** Marks the {@link #next} command as submitted. */
    void submit(Request.Propose<R> command, long term, long nowNanos) {
        command.submitted(term, nowNanos);
        lastSubmitted = command;
    }

    /** Marks a submitted command as held. */
    void hold(Request.Propose<R> command, long nowNanos) {
        command.held(nowNanos);
        gaps++;
        skipHeld();
    }

    private void skipHeld() {
        while (lastSubmitted != null && lastSubmitted.isHeld()) {
            gaps--;
            lastSubmitted = lastSubmitted.earlier;
        }
    }

    void remove(Request.Propose<R> command) {
        if (command == lastSubmitted) {
            lastSubmitted = command.earlier;
            skipHeld();
        } else if (command.isHeld() && lastSubmitted != null && command.firstId - lastSubmitted.firstId < 0) {
            gaps--;
        }
        if (command.earlier == null) {
            first = command.later;
        } else {
            command.earlier.later = command.later;
        }
        if (command.later == null) {
            last = command.earlier;
        } else {
            command.later.earlier = command.earlier;
        }
        command.earlier = null;
        command.later = null;
    }
}
