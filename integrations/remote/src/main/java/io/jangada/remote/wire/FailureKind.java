package io.jangada.remote.wire;

import io.jangada.api.error.CommandRejectedException;
import io.jangada.api.error.CommandTooLargeException;
import io.jangada.api.error.NotLeaderException;
import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.api.error.OverloadedException;
import io.jangada.api.error.RaftException;
import io.jangada.api.error.ReadTimeoutException;
import java.net.ProtocolException;

/** The reasons why a request has no result, with their codes. */
public enum FailureKind {
    /** No effect: the member has no leader, or has stopped. */
    UNAVAILABLE(1),
    /** No effect: a limit for unfinished work is reached. */
    OVERLOADED(2),
    /** No effect: a disk is full. */
    NO_SPACE(3),
    /** No effect: the request is too large. */
    TOO_LARGE(4),
    /** The command may or may not take effect. */
    UNKNOWN(5),
    /** The command or query was executed, but its result cannot be sent. A retry does not help. */
    NO_RESULT(6),
    /** No effect: the state machine rejects the command. */
    REJECTED(4, "Rejected: "),
    /** The command was executed, and its result is null. */
    NULL_RESULT(6, "Null: "),
    /** No effect: the group lacks the previous command of the session. The server is not the cause. */
    OUT_OF_ORDER(2, "Order: "),
    /** The query has run until the time limit of the member. */
    TIMED_OUT(1, "Late: ");

    final int code;
    /** Precedes the reason. It distinguishes the kinds that share a code. */
    final String prefix;

    FailureKind(int code) {
        this(code, "");
    }

    FailureKind(int code, String prefix) {
        this.code = code;
        this.prefix = prefix;
    }

    /** Returns the kind for an exception of a node. */
    public static FailureKind of(Throwable failure) {
        if (failure instanceof OverloadedException overloaded) {
            return overloaded.limit() == OverloadedException.Limit.SPACE ? NO_SPACE : OVERLOADED;
        }
        if (failure instanceof CommandRejectedException) {
            return REJECTED;
        }
        if (failure instanceof CommandTooLargeException) {
            return TOO_LARGE;
        }
        return failure instanceof RaftException known && known.hadNoEffect() ? UNAVAILABLE : UNKNOWN;
    }

    /** Returns whether the request was executed. */
    public boolean wasExecuted() {
        return code == NO_RESULT.code;
    }

    /** Returns whether another attempt or another server would give the same failure. */
    public boolean isFinal() {
        return wasExecuted() || code == TOO_LARGE.code || this == TIMED_OUT;
    }

    static FrameBody.Failure decode(int code, String text) throws ProtocolException {
        FailureKind[] kinds = values();
        for (int i = kinds.length - 1; i >= 0; i--) {
            if (kinds[i].code == code && text.startsWith(kinds[i].prefix)) {
                return new FrameBody.Failure(kinds[i], text.substring(kinds[i].prefix.length()));
            }
        }
        throw new ProtocolException("it sent a failure of the unknown kind " + code);
    }

    /** Returns an exception with the same guarantee about the effect of the request. */
    public RaftException toException(String message) {
        return switch (this) {
            case UNAVAILABLE -> new NotLeaderException(message);
            case OVERLOADED, OUT_OF_ORDER -> new OverloadedException(message);
            case NO_SPACE -> new OverloadedException(OverloadedException.Limit.SPACE, message);
            case TOO_LARGE -> new CommandTooLargeException(message);
            case REJECTED -> new CommandRejectedException(message, null);
            case TIMED_OUT -> new ReadTimeoutException(message);
            case UNKNOWN, NO_RESULT, NULL_RESULT -> new OutcomeUnknownException(message);
        };
    }
}
