package io.jangada.core.message;

import io.jangada.core.model.NodeId;

/**
 * A message from one node to another. Messages may be lost, delayed, duplicated and reordered without harm to safety.
 *
 * <p>A custom transport sees only the twenty base messages, which each have a method in {@link MessageHandler}. An
 * {@link ExtensionMessage} is converted to one of them before it is sent.
 */
public sealed interface Message
        permits PreVoteRequest,
                PreVoteResponse,
                VoteRequest,
                VoteResponse,
                AppendRequest,
                AppendResponse,
                HeartbeatRequest,
                HeartbeatResponse,
                ReadIndexRequest,
                ReadIndexResponse,
                ForwardRequest,
                ForwardResponse,
                CommitNotice,
                TimeoutNow,
                SnapshotRequest,
                SnapshotResponse,
                ChangeRequest,
                ChangeResponse,
                RepairRequest,
                RepairResponse,
                ExtensionMessage {

    NodeId from();

    NodeId to();

    /** Returns the current term of the sender, except for pre-votes and most extension messages. */
    long term();

    /** Calls the method of the handler for this type of message. */
    void accept(MessageHandler handler);
}
