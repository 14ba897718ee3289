package io.jangada.core.message;

/**
 * Handles each type of {@link Message}. No method has a default implementation, so a new type does not compile until
 * every handler has a method for it.
 */
public interface MessageHandler {

    void onPreVoteRequest(PreVoteRequest message);

    void onPreVoteResponse(PreVoteResponse message);

    void onVoteRequest(VoteRequest message);

    void onVoteResponse(VoteResponse message);

    void onAppendRequest(AppendRequest message);

    void onAppendResponse(AppendResponse message);

    void onHeartbeatRequest(HeartbeatRequest message);

    void onHeartbeatResponse(HeartbeatResponse message);

    void onReadIndexRequest(ReadIndexRequest message);

    void onReadIndexResponse(ReadIndexResponse message);

    void onForwardRequest(ForwardRequest message);

    void onForwardResponse(ForwardResponse message);

    void onCommitNotice(CommitNotice message);

    void onTimeoutNow(TimeoutNow message);

    void onSnapshotRequest(SnapshotRequest message);

    void onSnapshotResponse(SnapshotResponse message);

    void onChangeRequest(ChangeRequest message);

    void onChangeResponse(ChangeResponse message);

    void onRepairRequest(RepairRequest message);

    void onRepairResponse(RepairResponse message);
}
