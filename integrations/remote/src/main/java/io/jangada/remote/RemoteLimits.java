package io.jangada.remote;

import java.time.Duration;

/**
 * The limits of a {@link RemoteServer}.
 *
 * @param maxConnections the number of connections, at least 1. Further ones are refused. A client has one connection to
 *     each server
 * @param maxMessageBytes the size of a command, query or result, from 1 byte to 1 GiB
 * @param maxPendingBytes the size of all requests in progress and their unsent results, with 4 KiB more for each. Above
 *     it, requests are rejected, and clients retry them. One connection can use a quarter, which must hold the largest
 *     message. On a host, one group gets only a part of the memory that is still free
 * @param idleTimeout the time after which each side closes a connection on which no complete message has arrived, from
 *     1 millisecond to 1 day. Clients send keep-alives in time
 */
public record RemoteLimits(int maxConnections, int maxMessageBytes, long maxPendingBytes, Duration idleTimeout) {

    /** 1,024 connections, 2 MiB for a message, 64 MiB for all messages, and 10 seconds. */
    public static final RemoteLimits DEFAULT = new RemoteLimits(1_024, 2 << 20, 64L << 20, Duration.ofSeconds(10));

    public RemoteLimits {
        if (maxConnections < 1) {
            throw new IllegalArgumentException("maxConnections is " + maxConnections + "; it must be at least 1");
        }
        long least = MemoryBudget.SHARES * MemoryBudget.costOf(RemoteArguments.messageBytes(maxMessageBytes));
        if (maxPendingBytes < least) {
            throw new IllegalArgumentException("maxPendingBytes is " + maxPendingBytes + "; for messages of "
                    + maxMessageBytes + " bytes, it must be at least " + least);
        }
        RemoteArguments.time("idleTimeout", idleTimeout);
    }

    /** Returns these limits with another number of connections. */
    public RemoteLimits withMaxConnections(int connections) {
        return new RemoteLimits(connections, maxMessageBytes, maxPendingBytes, idleTimeout);
    }

    /** Returns these limits with other sizes of one message and of all messages. */
    public RemoteLimits withBytes(int messageBytes, long pendingBytes) {
        return new RemoteLimits(maxConnections, messageBytes, pendingBytes, idleTimeout);
    }

    /** Returns these limits with another idle timeout. */
    public RemoteLimits withIdleTimeout(Duration time) {
        return new RemoteLimits(maxConnections, maxMessageBytes, maxPendingBytes, time);
    }
}
