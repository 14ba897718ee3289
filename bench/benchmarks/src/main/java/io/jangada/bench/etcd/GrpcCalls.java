package io.jangada.bench.etcd;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.util.AsciiString;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The HTTP/2 streams of a {@link GrpcConnection}, with flow control. Used only by its event loop. */
final class GrpcCalls extends Http2FrameAdapter {
    /** The receive window of the connection and of each stream. */
    private static final int WINDOW_BYTES = 16 << 20;

    private final String scheme;
    private final String authority;
    private final @Nullable String token;
    private final DefaultHttp2HeadersEncoder encoder = new DefaultHttp2HeadersEncoder();
    private final Map<String, Http2Headers> headersByPath = new HashMap<>();
    private final Map<Integer, MeasuredCall> open = new HashMap<>();

    /** The calls with one request and any number of responses, which the server ends. */
    private final Set<MeasuredCall> downloads = new HashSet<>();

    private final Queue<Request> unsent = new ArrayDeque<>();
    private final ByteBuf out = Unpooled.buffer();

    /** Is -1 until the settings of the server arrive, so that no stream exceeds an unknown limit. */
    private long maxStreams = -1;

    private int nextStream = 1;
    private long connectionWindow = Http2CodecUtil.DEFAULT_WINDOW_SIZE;
    private int initialStreamWindow = Http2CodecUtil.DEFAULT_WINDOW_SIZE;
    private int receivedBytes;
    private @Nullable Throwable failure;

    GrpcCalls(String scheme, String authority, @Nullable String token) {
        this.scheme = scheme;
        this.authority = authority;
        this.token = token;
        out.writeBytes(Http2CodecUtil.connectionPrefaceBuf());
        frame(Http2CodecUtil.SETTING_ENTRY_LENGTH, Http2FrameTypes.SETTINGS, 0, 0)
                .writeShort(Http2CodecUtil.SETTINGS_INITIAL_WINDOW_SIZE)
                .writeInt(WINDOW_BYTES);
        extendWindow(0, WINDOW_BYTES - Http2CodecUtil.DEFAULT_WINDOW_SIZE);
    }

    /** Queues an encoded request of a call, which may be its last one. */
    void add(MeasuredCall call, byte[] request, boolean last) {
        if (failure == null) {
            unsent.add(new Request(call, request, last));
            if (last && !call.isUnary()) {
                downloads.add(call);
            }
        } else {
            call.result.completeExceptionally(failure);
        }
    }

    void cancel(MeasuredCall call) {
        if (open.remove(call.stream) != null) {
            frame(Integer.BYTES, Http2FrameTypes.RST_STREAM, 0, call.stream).writeInt((int) Http2Error.CANCEL.code());
        }
        call.fail("the client has closed the stream");
    }

    boolean inProgress() {
        return !open.isEmpty() || !unsent.isEmpty();
    }

    /** Fails all current and later calls. */
    void fail(Throwable problem) {
        failure = Objects.requireNonNullElse(failure, problem);
        List<MeasuredCall> all = new ArrayList<>(open.values());
        unsent.forEach(request -> all.add(request.call));
        open.clear();
        unsent.clear();
        all.forEach(call -> call.result.completeExceptionally(problem));
    }

    /** Writes all frames that the limits of the server allow. */
    void writeTo(Channel channel) throws Http2Exception {
        while (!unsent.isEmpty() && send(unsent.element())) {
            unsent.remove();
        }
        if (out.isReadable()) {
            ByteBuf frames = channel.alloc().ioBuffer(out.readableBytes()).writeBytes(out);
            out.clear();
            channel.writeAndFlush(frames, channel.voidPromise());
        }
    }

    /** Returns false if the rest of the request must wait. */
    private boolean send(Request request) throws Http2Exception {
        MeasuredCall call = request.call;
        if (call.stream == 0 && !call.result.isDone()) {
            if (open.size() >= maxStreams) {
                return false;
            }
            openStream(call);
        }
        while (request.sentBytes < request.bytes.length && !call.result.isDone()) {
            int rest = request.bytes.length - request.sentBytes;
            long window = Math.min(connectionWindow, initialStreamWindow + call.sendCredit);
            if (window <= 0) {
                return false;
            }
            int bytes = (int) Math.min(window, Math.min(rest, Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE));
            int flags = bytes == rest && request.last ? Http2Flags.END_STREAM : 0;
            frame(bytes, Http2FrameTypes.DATA, flags, call.stream).writeBytes(request.bytes, request.sentBytes, bytes);
            request.sentBytes += bytes;
            call.sendCredit -= bytes;
            connectionWindow -= bytes;
        }
        return true;
    }

    private void openStream(MeasuredCall call) throws Http2Exception {
        call.stream = nextStream;
        nextStream += 2;
        open.put(call.stream, call);
        int start = out.writerIndex();
        frame(0, Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, call.stream);
        encoder.encodeHeaders(call.stream, headersByPath.computeIfAbsent(call.path, this::headers), out);
        out.setMedium(start, out.writerIndex() - start - Http2CodecUtil.FRAME_HEADER_LENGTH);
    }

    private Http2Headers headers(String path) {
        Http2Headers headers = new DefaultHttp2Headers()
                .method(AsciiString.of("POST"))
                .scheme(AsciiString.of(scheme))
                .path(AsciiString.of(path))
                .authority(AsciiString.of(authority))
                .add(AsciiString.of("content-type"), AsciiString.of("application/grpc"))
                .add(AsciiString.of("user-agent"), AsciiString.of("jangada-bench"))
                .add(AsciiString.of("te"), AsciiString.of("trailers"));
        return token == null ? headers : headers.add(AsciiString.of("token"), AsciiString.of(token));
    }

    private ByteBuf frame(int length, byte type, int flags, int stream) {
        return out.writeMedium(length).writeByte(type).writeByte(flags).writeInt(stream);
    }

    private void extendWindow(int stream, int bytes) {
        frame(Integer.BYTES, Http2FrameTypes.WINDOW_UPDATE, 0, stream).writeInt(bytes);
    }

    @Override
    public int onDataRead(ChannelHandlerContext context, int stream, ByteBuf data, int padding, boolean last) {
        int bytes = data.readableBytes();
        MeasuredCall call = open.get(stream);
        if (call != null) {
            call.receivedBytes += bytes + padding;
            if (call.receivedBytes >= WINDOW_BYTES / 2) {
                extendWindow(stream, call.receivedBytes);
                call.receivedBytes = 0;
            }
            call.read(data);
        }
        receivedBytes += bytes + padding;
        if (receivedBytes >= WINDOW_BYTES / 2) {
            extendWindow(0, receivedBytes);
            receivedBytes = 0;
        }
        if (last) {
            failStream(stream, "the response has no status");
        }
        return bytes + padding;
    }

    @Override
    public void onHeadersRead(
            ChannelHandlerContext context, int stream, Http2Headers headers, int padding, boolean last) {
        MeasuredCall call = last ? open.remove(stream) : null;
        if (call == null) {
            return;
        }
        if (!call.isUnary() && downloads.remove(call) && headers.contains("grpc-status", "0")) {
            call.result.complete(new byte[0]);
        } else {
            call.end(headers);
        }
    }

    @Override
    public void onHeadersRead(
            ChannelHandlerContext context,
            int stream,
            Http2Headers headers,
            int dependency,
            short weight,
            boolean exclusive,
            int padding,
            boolean last) {
        onHeadersRead(context, stream, headers, padding, last);
    }

    @Override
    public void onRstStreamRead(ChannelHandlerContext context, int stream, long code) {
        failStream(stream, "the server has reset the stream with HTTP/2 error " + code);
    }

    private void failStream(int stream, String reason) {
        MeasuredCall call = open.remove(stream);
        if (call != null) {
            call.fail(reason);
        }
    }

    @Override
    public void onSettingsRead(ChannelHandlerContext context, Http2Settings settings) throws Http2Exception {
        maxStreams = Objects.requireNonNullElse(
                settings.maxConcurrentStreams(), maxStreams < 0 ? Long.MAX_VALUE : maxStreams);
        initialStreamWindow = Objects.requireNonNullElse(settings.initialWindowSize(), initialStreamWindow);
        if (settings.headerTableSize() != null) {
            encoder.maxHeaderTableSize(settings.headerTableSize());
        }
        frame(0, Http2FrameTypes.SETTINGS, Http2Flags.ACK, 0);
    }

    @Override
    public void onPingRead(ChannelHandlerContext context, long data) {
        frame(Long.BYTES, Http2FrameTypes.PING, Http2Flags.ACK, 0).writeLong(data);
    }

    @Override
    public void onWindowUpdateRead(ChannelHandlerContext context, int stream, int bytes) {
        MeasuredCall call = open.get(stream);
        if (stream == 0) {
            connectionWindow += bytes;
        } else if (call != null) {
            call.sendCredit += bytes;
        }
    }

    @Override
    public void onGoAwayRead(ChannelHandlerContext context, int lastStream, long code, ByteBuf details) {
        fail(new IOException("the server closes the connection with HTTP/2 error " + code));
    }

    /** A message that is not yet sent completely. */
    private static final class Request {
        final MeasuredCall call;
        final byte[] bytes;
        final boolean last;
        int sentBytes;

        Request(MeasuredCall call, byte[] bytes, boolean last) {
            this.call = call;
            this.bytes = bytes;
            this.last = last;
        }
    }
}
