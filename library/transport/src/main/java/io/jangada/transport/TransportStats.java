package io.jangada.transport;

/**
 * The counters of a transport since its start. They are read one after the other without a lock, so under load they may
 * differ by a few messages.
 *
 * @param sentMessages messages that were passed to a connection; they may not have arrived
 * @param sentBytes the size of these messages on the wire
 * @param receivedMessages well-formed messages for any group
 * @param receivedBytes the size of these messages on the wire
 * @param droppedNotConnected messages to unknown nodes, to peers without a connection, or in the queue of a connection
 *     that ended
 * @param droppedQueueFull messages that exceeded {@link TransportLimits#maxQueueBytesPerPeer},
 *     {@link TransportLimits#maxBulkQueueBytesPerPeer} or {@link TcpTransport#limitQueues}
 * @param droppedTooLarge messages that exceeded {@link TransportLimits#maxFrameBytes}, or whose membership was too
 *     large to encode
 * @param droppedNoReceiver received messages for a group that has no receiver here
 * @param receiverFailures exceptions thrown by receivers
 * @param connectionsOpened outgoing connections that the peer accepted
 * @param connectFailures outgoing connections that failed or were refused
 * @param connectionsAccepted incoming connections that this node accepted
 * @param connectionsRefused incoming connections without a valid greeting
 * @param malformedFrames frames that no node sends; each one ended its connection
 * @param identityRefused the number of refusals of this node because of its incarnation. If it is not 0, an operator
 *     must act: the data folder of this node was wiped or replaced.
 */
public record TransportStats(
        long sentMessages,
        long sentBytes,
        long receivedMessages,
        long receivedBytes,
        long droppedNotConnected,
        long droppedQueueFull,
        long droppedTooLarge,
        long droppedNoReceiver,
        long receiverFailures,
        long connectionsOpened,
        long connectFailures,
        long connectionsAccepted,
        long connectionsRefused,
        long malformedFrames,
        long identityRefused) {

    /** Returns the number of all dropped messages. */
    public long dropped() {
        return droppedNotConnected + droppedQueueFull + droppedTooLarge + droppedNoReceiver;
    }
}
