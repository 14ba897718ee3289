package io.jangada.remote.wire;

import io.jangada.api.ReadLevel;
import io.jangada.core.model.NodeId;
import io.jangada.session.SessionReply;
import java.util.List;

/** The body of a frame. {@link FrameType} describes the fields. */
public sealed interface Message {

    /** The first message of a client. */
    record Hello(int lowestVersion, int highestVersion, String group) implements Message {}

    /** Shows that the connection works. */
    record Ping() implements Message {}

    /** Requests that the node proposes a session command. */
    record Command(int timeoutMillis, Payload payload) implements Message {}

    /** Requests a read. */
    record Query(ReadLevel level, Payload payload) implements Message {}

    /** Accepts a client. */
    record Welcome(int version, NodeId node, int idleTimeoutMillis) implements Message {}

    /** Refuses a client. */
    record Refusal(String reason) implements Message {}

    /** The leader and the addresses of the servers, as one member knows them. */
    record View(long term, NodeId leader, List<String> addresses) implements Message {
        /** The limit for the addresses in a view, and for those that a client uses. */
        public static final int MAX_ADDRESSES = 64;

        public static final View EMPTY = new View(0, NodeId.NONE, List.of());
    }

    /** The result of a command or query. */
    record Result(Payload payload) implements Message {}

    /** The state of a session: opened, alive, closed or expired. */
    record SessionStatus(SessionReply<Message> reply) implements Message {}

    /** The reason why a request has no result. */
    record Failure(FailureKind kind, String reason) implements Message {}
}
