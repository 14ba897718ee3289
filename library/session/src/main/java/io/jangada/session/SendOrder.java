package io.jangada.session;

import org.jspecify.annotations.Nullable;

/**
 * The numbered commands of a session that have not ended, and the choice of the next one to send.
 *
 * <p>The group rejects a command whose predecessor it lacks, so the order is safe whatever this class sends. It only
 * avoids such rejections: a command follows its predecessor, and after a failure the session continues with the oldest
 * command (go-back-N). {@link CommandSender} guards it with its lock.
 */
final class SendOrder<R> {
    private final int maxInFlight;
    private @Nullable PendingCommand<R> oldest;
    private @Nullable PendingCommand<R> newest;

    /** The oldest command that has no attempt in progress. */
    private @Nullable PendingCommand<R> next;

    /** Rises with each repetition of the oldest command. Attempts of an earlier round have probably failed. */
    private long round;

    /** The highest number of a failed command. The group lacks it until all earlier ones are acknowledged. */
    private long lastGap;

    /**
     * How far an attempt may be ahead of the oldest command; unlimited at {@link #maxInFlight}. Failures halve it and
     * replies raise it, so an outage or a network that reorders messages causes few useless attempts.
     */
    private int reach;

    SendOrder(int maxInFlight) {
        this.maxInFlight = maxInFlight;
        this.reach = maxInFlight;
    }

    /** Adds the command with the next number. */
    void add(PendingCommand<R> command) {
        command.earlier = newest;
        if (newest == null) {
            oldest = command;
        } else {
            newest.later = command;
        }
        newest = command;
        next = next == null ? command : next;
    }

    boolean hasUnsent() {
        return next != null;
    }

    /** Returns the command that can be sent now, or null. */
    @Nullable
    PendingCommand<R> sendable() {
        PendingCommand<R> command = next;
        if (command == null || oldest == null || !command.waitsForRetry || command.pauses) {
            return null;
        }
        PendingCommand<R> earlier = command.earlier;
        boolean follows = earlier == null
                || (earlier.round == round
                        && command.round != round
                        && (lastGap < oldest.sequence || command.sequence < lastGap)
                        && (reach == maxInFlight || command.sequence - oldest.sequence < reach));
        return follows ? command : null;
    }

    /** Records an attempt of the {@link #sendable} command. */
    void sent(PendingCommand<R> command) {
        if (command.earlier == null && command.attempts > 0) {
            round++;
        }
        command.round = round;
        command.acknowledged = (oldest == null ? command : oldest).sequence - 1;
        advancePast(command);
    }

    private void advancePast(PendingCommand<R> command) {
        next = command.later;
        while (next != null && next.attempts > 0 && !next.waitsForRetry) {
            next = next.later;
        }
    }

    /** Records that the attempt of a command has failed or timed out. */
    void needsRetry(PendingCommand<R> command) {
        reach = Math.max(1, reach / 2);
        if (next == null || command.sequence < next.sequence) {
            next = command;
        }
    }

    /** Removes a command that has ended. It may not have been added. */
    void remove(PendingCommand<R> command, boolean hasReply) {
        if (hasReply) {
            reach = Math.min(maxInFlight, reach + 1);
        } else {
            lastGap = Math.max(lastGap, command.sequence);
        }
        PendingCommand<R> earlier = command.earlier;
        PendingCommand<R> later = command.later;
        if (command == next) {
            advancePast(command);
        }
        oldest = command == oldest ? later : oldest;
        newest = command == newest ? earlier : newest;
        if (earlier != null) {
            earlier.later = later;
        }
        if (later != null) {
            later.earlier = earlier;
        }
        command.earlier = null;
        command.later = null;
    }
}
