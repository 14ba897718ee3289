package io.jangada.testkit.machine;

import io.jangada.session.SessionCommand;
import io.jangada.session.SessionFormatException;
import io.jangada.session.SessionReply;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.testkit.state.BytesText;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Sends the commands of the user through sessions, if the state machine needs them. It opens sessions, numbers the
 * commands, and repeats some, so that stored results are decoded too.
 *
 * <p>The replies show whether sessions are needed, because a class of the user may wrap the state machine of sessions.
 */
final class SessionClients {
    /** The node replaces this value by the time of the group. */
    private static final long NOW_MILLIS = 0;

    private static final int SESSIONS = 3;
    private static final int MAX_UNACKNOWLEDGED = 4;
    private static final double REPETITIONS = 0.15;

    private final SimRandom chance;
    /** The latest sequence number of each open session. */
    private final Map<Long, Long> sequences = new TreeMap<>();

    private byte @Nullable [] previous;
    private boolean needed;

    SessionClients(SimRandom chance) {
        this.chance = chance;
    }

    /** Returns the bytes to propose in the place of this command. */
    byte[] encode(byte[] command) {
        if (!needed || decoded(command) != null) {
            return command;
        }
        if (sequences.isEmpty() || (sequences.size() < SESSIONS && chance.chance(REPETITIONS))) {
            return SessionCommand.open(NOW_MILLIS);
        }
        if (previous == null || !chance.chance(REPETITIONS)) {
            long session = chance.pick(List.copyOf(sequences.keySet()));
            long sequence = sequences.merge(session, 1L, Long::sum);
            long acknowledged = Math.max(0, sequence - chance.between(1, MAX_UNACKNOWLEDGED));
            previous = SessionCommand.of(session, sequence, acknowledged, NOW_MILLIS, command);
        }
        return previous;
    }

    /** Records the result of an entry. Returns whether the state machine of the user has executed a command. */
    boolean applied(@Nullable Object result) {
        if (!(result instanceof SessionReply<?> reply)) {
            return true;
        }
        needed = true;
        if (reply instanceof SessionReply.Opened<?> opened) {
            sequences.put(opened.sessionId(), 0L);
        } else if (reply instanceof SessionReply.Expired<?> expired) {
            sequences.remove(expired.sessionId());
        }
        return reply instanceof SessionReply.Done<?> done && !done.duplicate();
    }

    /** Returns the result of the state machine of the user, if a reply of sessions contains one. */
    static @Nullable Object unwrap(@Nullable Object result) {
        return result instanceof SessionReply.Done<?> done ? done.result() : result;
    }

    /** Describes a proposed command for messages. */
    String describe(byte[] proposed) {
        SessionCommand command = needed ? decoded(proposed) : null;
        if (command instanceof SessionCommand.Execute execute) {
            return BytesText.of(execute.payload()) + " (number " + execute.sequence() + " of session "
                    + execute.sessionId() + ")";
        }
        return command == null ? BytesText.of(proposed) : command.toString();
    }

    private static @Nullable SessionCommand decoded(byte[] command) {
        try {
            return SessionCommand.decode(command);
        } catch (SessionFormatException e) {
            return null;
        }
    }
}
