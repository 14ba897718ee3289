package io.jangada.cli.bench;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.jangada.etcd.rpc.WatchCreateRequest;
import io.jangada.etcd.rpc.WatchGrpc;
import io.jangada.etcd.rpc.WatchRequest;
import io.jangada.etcd.rpc.WatchResponse;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;

/**
 * One call with several watches. It decodes only the necessary fields, so that the client takes little of the CPU time
 * that it shares with the server.
 */
final class EventCall extends ClientCall.Listener<byte[]> {
    private static final MethodDescriptor<WatchRequest, byte[]> WATCH = WatchGrpc.getWatchMethod().toBuilder(
                    WatchGrpc.getWatchMethod().getRequestMarshaller(), new Unparsed())
            .build();

    private final ClientCall<WatchRequest, byte[]> call;
    private final Delays delays;
    private final CountDownLatch created;
    private final Consumer<Status> failure;
    /** The last version of the key that each watch has received, by its ID. Each update adds 1. */
    private final long[] versions;

    private final Events events = new Events();

    EventCall(Channel channel, int watches, Delays delays, CountDownLatch created, Consumer<Status> failure) {
        this.call = channel.newCall(WATCH, CallOptions.DEFAULT);
        this.versions = new long[watches];
        this.delays = delays;
        this.created = created;
        this.failure = failure;
    }

    /** Creates a watch for each of these keys. */
    void start(List<ByteString> keys) {
        call.start(this, new Metadata());
        call.request(Integer.MAX_VALUE);
        for (ByteString key : keys) {
            call.sendMessage(WatchRequest.newBuilder()
                    .setCreateRequest(WatchCreateRequest.newBuilder().setKey(key))
                    .build());
        }
    }

    void cancel() {
        call.cancel("the measurement has ended", null);
    }

    @Override
    public void onMessage(byte[] response) {
        try {
            read(response, System.nanoTime());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read a response of the server", e);
        }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        failure.accept(status);
    }

    private void read(byte[] response, long now) throws IOException {
        int watch = 0;
        CodedInputStream in = CodedInputStream.newInstance(response);
        while (!in.isAtEnd()) {
            int offset = in.getTotalBytesRead();
            int tag = in.readTag();
            switch (WireFormat.getTagFieldNumber(tag)) {
                case WatchResponse.WATCH_ID_FIELD_NUMBER -> watch = (int) in.readInt64();
                case WatchResponse.CREATED_FIELD_NUMBER -> {
                    if (in.readBool()) {
                        created.countDown();
                    }
                }
                case WatchResponse.CANCELED_FIELD_NUMBER -> {
                    if (in.readBool()) {
                        failure.accept(Status.ABORTED.withDescription("the server has ended a watch"));
                    }
                }
                case WatchResponse.EVENTS_FIELD_NUMBER -> {
                    // This is the last field.
                    events.read(response, offset);
                    count(watch, now);
                    return;
                }
                default -> in.skipField(tag);
            }
        }
    }

    private void count(int watch, long now) {
        delays.add(events, now);
        for (int event = 0; event < events.count(); event++) {
            if (versions[watch] != 0 && events.version(event) != versions[watch] + 1) {
                delays.addMisplaced();
            }
            versions[watch] = events.version(event);
        }
    }

    /** Leaves the responses as they are. */
    private static final class Unparsed implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] message) {
            return new ByteArrayInputStream(message);
        }

        @Override
        public byte[] parse(InputStream message) {
            try {
                if (!(message instanceof KnownLength)) {
                    return message.readAllBytes();
                }
                byte[] bytes = new byte[message.available()];
                int _ = message.readNBytes(bytes, 0, bytes.length);
                return bytes;
            } catch (IOException e) {
                throw new UncheckedIOException("cannot read a response of the server", e);
            }
        }
    }
}
