package io.jangada.transport;

import io.jangada.transport.address.AddressLookup;
import org.jspecify.annotations.Nullable;

/**
 * The objects that all connections of a transport share.
 *
 * @param tls null if the transport does not use TLS
 */
record TransportContext(
        TransportConfig config,
        NetThreads threads,
        Receivers receivers,
        Counters counters,
        QueueMemory queueMemory,
        LogThrottle throttle,
        MemberDirectory directory,
        AddressLookup lookup,
        PeerSigns signs,
        @Nullable TlsEndpoint tls) {

    /** Ends the threads. */
    void close() {
        lookup.close();
        threads.close();
        if (tls != null) {
            tls.close();
        }
    }

    /** Returns the message of an exception, or its class name if it has none. */
    static String describe(Throwable cause) {
        String message = cause.getMessage();
        return message == null || message.isBlank() ? cause.getClass().getSimpleName() : message;
    }
}
