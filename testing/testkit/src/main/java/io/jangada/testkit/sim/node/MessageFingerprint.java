package io.jangada.testkit.sim.node;

import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.AppendResponse;
import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.message.Message;
import io.jangada.core.trace.MessageText;
import io.jangada.testkit.check.Digest;

/** Computes the fingerprints of messages, which are the same in each run. */
final class MessageFingerprint {
    private MessageFingerprint() {}

    static long of(Message message) {
        long head = Digest.mix(message.from().value(), message.term());
        if (message instanceof AppendRequest m) {
            long entries = Digest.mix(m.entries().size(), m.leaderCommit());
            return Digest.mix(Digest.mix(head, m.prevLogIndex()), entries);
        }
        if (message instanceof AppendResponse m) {
            return Digest.mix(Digest.mix(head, m.success() ? 1 : 2), m.matchIndex());
        }
        if (message instanceof HeartbeatRequest m) {
            return Digest.mix(Digest.mix(head, 3), m.round());
        }
        if (message instanceof HeartbeatResponse m) {
            return Digest.mix(Digest.mix(head, 4), m.round());
        }
        return Digest.mix(head, Digest.of(MessageText.of(message)));
    }
}
