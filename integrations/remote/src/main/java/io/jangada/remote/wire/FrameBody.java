package io.jangada.remote.wire;

import io.jangada.api.GroupId;
import io.jangada.api.ReadLevel;
import io.jangada.core.model.NodeId;
import io.jangada.session.SessionReply;
import java.util.List;

/** The body of a frame. {@link FrameType} describes the fields. */
public sealed interface FrameBody {

    /** The first message of a client. */
    record Hello(int lowestVersion, int highestVersion, String group) implements FrameBody {}

    /** Shows that the connection works. */
    record Ping() implements FrameBody {}

    /** Requests that the node proposes a session command. */
    record Command(int timeoutMillis, Payload payload) implements FrameBody {}

    /** Requests a read. */
    record Query(ReadLevel level, Payload payload) implements FrameBody {}

    /** Accepts a client. */
    record Welcome(int version, NodeId node, int idleTimeoutMillis) implements FrameBody {}

    /** Refuses a client. */
    record Refusal(String reason) implements FrameBody {}

    /**
     * The leader and the addresses of the servers, as one member knows them.
     *
     * @param identity the identity of the group, or 0 if it is unknown
     */
    record View(long term, NodeId leader, List<String> addresses, long identity) implements FrameBody {
        /** The limit for the addresses in a view, and for those that a client uses. */
        public static final int MAX_ADDRESSES = 64;

        public static final View EMPTY = new View(0, NodeId.NONE, List.of());

        public View(long term, NodeId leader, List<String> addresses) {
            this(term, leader, addresses, 0);
        }
    }

    /** Names the group of the following requests. */
    record Select(GroupId group) implements FrameBody {}

    /** Requests the views of a group. */
    record Watch(GroupId group) implements FrameBody {}

    /** The view of the node that a host runs for a group. */
    record GroupView(GroupId group, NodeId node, View view) implements FrameBody {}

    /** Reports that a host has stopped a group. */
    record GroupLeft(GroupId group) implements FrameBody {}

    /** A command of a session that belongs to the group with this identity. */
    record GroupCommand(long identity, Command command) implements FrameBody {}

    /** The state of a session, and the identity of the group that has it. */
    record GroupSession(long identity, SessionStatus status) implements FrameBody {}

    /** The result of a command or query. */
    record Result(Payload payload) implements FrameBody {}

    /** The state of a session: opened, alive, closed or expired. */
    record SessionStatus(SessionReply<FrameBody> reply) implements FrameBody {}

    /** The reason why a request has no result. */
    record Failure(FailureKind kind, String reason) implements FrameBody {}
}
