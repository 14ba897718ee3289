package io.jangada.server.rpc;

import com.google.protobuf.MessageLite;
import io.grpc.Status;
import io.jangada.server.measure.CallCounts;
import io.jangada.server.net.Charge;
import io.jangada.server.net.Turns;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.AsciiString;
import io.netty.util.concurrent.FastThreadLocal;
import java.util.Objects;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * A call of a client, over gRPC or as JSON. It provides what gRPC's own types do not tell a service. Use it on the
 * event loop of the connection.
 */
public interface IncomingCall {

    /** Returns the call that this thread passes to a service. */
    static IncomingCall current() {
        return Objects.requireNonNull(Current.CALL.get(), "this thread passes no call to a service");
    }

    /** Runs an action of a service, for which this call is the current one. */
    default void run(Runnable action) {
        IncomingCall before = Current.CALL.get();
        Current.CALL.set(this);
        try {
            action.run();
        } finally {
            Current.CALL.set(before);
        }
    }

    /** The connection of the client. */
    Channel channel();

    /** Returns whether a proxy has marked this call, so that the connection is not that of the client. */
    default boolean isForwarded() {
        return false;
    }

    /** Returns the memory of this call. Thread-safe. */
    Charge charge();

    /** Returns the measurements of all calls of this port. */
    CallCounts counts();

    /** Returns the {@link #nanoTime} at which the headers of this call arrived. */
    long arrivalNanos();

    /** Returns the size of the latest request message. */
    int requestBytes();

    /** Returns the time of the member's clock, which is virtual in a simulation. */
    default long nanoTime() {
        return System.nanoTime();
    }

    default EventLoop eventLoop() {
        return channel().eventLoop();
    }

    /** Returns the last value of the metadata with this name, or null. Services get no metadata in another way. */
    @Nullable
    String metadata(AsciiString name);

    /** Returns the TLS session whose certificate can identify the user, or null. */
    @Nullable
    SSLSession tlsSession();

    /** Returns the time in which the client wants a response; 0 if it has set none. */
    long timeoutMillis();

    /** Returns whether the client wants an error if there is no leader. */
    boolean requiresLeader();

    /** Returns the turns of the connection, for work whose amount does not depend on the size of a request. */
    Turns turns();

    /** Stops or continues the requests of a stream. The service can receive some before this method returns. */
    void setSuspended(boolean value);

    /** Records that the request changes nothing, so that a limit can still reject it. Thread-safe. */
    void onlyReads();

    /** Ends the call, whatever the gRPC library has done with it. */
    void end(Status status);

    /**
     * Sends a response whose encoding consists of these parts. Do not modify them after this call: other calls can send
     * the same arrays.
     */
    void sendEncoded(byte[]... parts);

    /** Returns whether a single response can be sent in parts, with {@link #whenWritable}. Thread-safe. */
    default boolean canSendParts() {
        return false;
    }

    /** Sets the action that sends the next part. It runs when {@link #isWritable} is true again after it was false. */
    default void whenWritable(Runnable action) {
        throw new UnsupportedOperationException("this call sends only whole messages");
    }

    /**
     * Encodes a response on any thread, if this call {@link #canSendParts}. Run the result once on the event loop: it
     * sends the response, or frees it if the call has ended.
     */
    default Runnable prepare(MessageLite message) {
        throw new UnsupportedOperationException("this call encodes its own messages");
    }

    /** Begins a message that is too large for the memory. The service then sends its parts. */
    void beginMessage(int length);

    /** Sends the next part of a message. As JSON, each part must end with elements of the message's last field. */
    void sendPart(byte[] part);

    /** Returns whether the client has received most of the previous parts. */
    boolean isWritable();

    /** Holds the current call of each thread. */
    final class Current {
        private static final FastThreadLocal<IncomingCall> CALL = new FastThreadLocal<>();

        private Current() {}
    }
}
