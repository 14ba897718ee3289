package io.jangada.core.replication;

import io.jangada.core.message.ForwardRequest;
import io.jangada.core.message.Message;
import io.jangada.core.model.NodeId;
import io.jangada.core.notice.Notice;
import io.jangada.core.notice.NoticeBytes;
import org.jspecify.annotations.Nullable;

/** Puts a {@link Notice} into its base message, and takes it out. */
public final class Notices {

    private Notices() {}

    public static ForwardRequest encode(NodeId from, NodeId to, Notice notice) {
        return new ForwardRequest(from, to, 0, Notice.Id.of(notice.getClass()).value(), notice.bytes());
    }

    /** Returns the type of the notice in a message without decoding it, or null if there is none. */
    public static @Nullable Class<? extends Notice> typeIn(Message message) {
        Notice.Id id = idIn(message);
        return id == null ? null : id.type();
    }

    private static Notice.@Nullable Id idIn(Message message) {
        return message instanceof ForwardRequest request && request.term() == 0
                ? Notice.Id.find(request.requestId())
                : null;
    }

    /** Returns the notice in a message, or null if it has no valid one. */
    public static @Nullable Notice decode(Message message) {
        Notice.Id id = idIn(message);
        try {
            return id == null ? null : id.reader().apply(new NoticeBytes(((ForwardRequest) message).command()));
        } catch (IllegalArgumentException e) {
            return null;
        }
    }
}
