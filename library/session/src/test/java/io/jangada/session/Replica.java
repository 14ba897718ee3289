package io.jangada.session;

import io.jangada.api.StateSnapshot;
import io.jangada.api.internal.SessionListener;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;

/** A {@link SessionStateMachine} with the log index of its last command. */
final class Replica {
    final RecordingMachine recorded = new RecordingMachine();
    final SessionStateMachine<String> machine;
    private long index;

    Replica(SessionLimits limits) {
        machine = new SessionStateMachine<>(recorded, ResultCodec.TEXT, limits);
    }

    /** Does what a node does after all members of its group are upgraded. */
    Replica upgrade() {
        SessionListener.Current.set(new SessionListener() {
            @Override
            public boolean agreeOnOrder(boolean keepsOrder) {
                return true;
            }
        });
        try {
            machine.batchApplied(index, 1);
        } finally {
            SessionListener.Current.clear();
        }
        return this;
    }

    SessionReply<String> apply(byte[] command) {
        index += 2; // With gaps, because a log also has entries that are not commands.
        return machine.apply(index, 1, command);
    }

    long open(long nowMillis) {
        return ((SessionReply.Opened<String>) apply(SessionCommand.open(nowMillis))).sessionId();
    }

    SessionReply<String> send(long session, long sequence, long acknowledged, long nowMillis) {
        return apply(SessionCommand.of(
                session, sequence, acknowledged, nowMillis, RecordingMachine.line("s" + session + "c" + sequence)));
    }

    byte[] snapshot() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (StateSnapshot snapshot = machine.snapshot().orElseThrow()) {
            snapshot.writeTo(bytes);
        }
        return bytes.toByteArray();
    }

    void restore(Replica from, byte[] snapshot) throws IOException {
        index = from.index;
        machine.restore(index, 1, new ByteArrayInputStream(snapshot));
    }
}
