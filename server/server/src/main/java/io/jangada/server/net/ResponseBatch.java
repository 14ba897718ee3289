package io.jangada.server.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersEncoder;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Collects the frames of small, complete responses in one buffer. Netty's encoder needs several buffers, futures and
 * queues for each frame. Used on the event loop of the connection.
 *
 * <p>The frames of that encoder pass this handler too. All frames keep their order, because they share the table for
 * the compression of headers (RFC 7541).
 */
final class ResponseBatch extends ChannelOutboundHandlerAdapter {
    /** A full batch is sent at once, so that the channel stays writable for a client that reads. */
    private static final int FULL_BYTES = 32 << 10;

    private final Http2HeadersEncoder encoder;
    private @Nullable ChannelHandlerContext context;
    private @Nullable ByteBuf frames;

    /** The size of the previous batch. The next one is probably similar. */
    private int usualBytes;

    /** The previous headers and trailers, if their encoded form is still valid. */
    private @Nullable Encoded reusable;

    private record Encoded(Http2Headers headers, Http2Headers trailers, ByteBuf headerBlock, ByteBuf trailerBlock) {}

    ResponseBatch(Http2HeadersEncoder encoder) {
        this.encoder = encoder;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        context = added;
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext removed) {
        ReferenceCountUtil.release(frames);
        frames = null;
    }

    /** Adds a response. Each part must fit into a frame, and the headers and trailers must be immutable. */
    void add(int stream, Http2Headers headers, ByteBuf content, Http2Headers trailers) throws Http2Exception {
        Encoded encoded = reusable;
        if (encoded == null || encoded.headers() != headers || encoded.trailers() != trailers) {
            encoded = new Encoded(headers, trailers, encode(stream, headers), encode(stream, trailers));
            // A header of one byte refers to the table. Others can change it.
            int bytes = encoded.headerBlock().readableBytes()
                    + encoded.trailerBlock().readableBytes();
            reusable = bytes == headers.size() + trailers.size() ? encoded : null;
        }
        frame(Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, stream, encoded.headerBlock());
        frame(Http2FrameTypes.DATA, 0, stream, content);
        frame(Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS | Http2Flags.END_STREAM, stream, encoded.trailerBlock());
        if (frames != null && frames.writerIndex() >= FULL_BYTES) {
            flush(Objects.requireNonNull(context));
        }
    }

    private ByteBuf encode(int stream, Http2Headers headers) throws Http2Exception {
        ByteBuf block = Unpooled.buffer(headers.size());
        encoder.encodeHeaders(stream, headers, block);
        return block;
    }

    private void frame(int type, int flags, int stream, ByteBuf content) {
        if (frames == null) {
            frames = Objects.requireNonNull(context).alloc().ioBuffer(usualBytes);
        }
        frames.writeInt(content.readableBytes() << 8 | type)
                .writeByte(flags)
                .writeInt(stream)
                .writeBytes(content, content.readerIndex(), content.readableBytes());
    }

    private void passOn() {
        ByteBuf batch = frames;
        if (batch != null) {
            frames = null;
            usualBytes = batch.readableBytes();
            Objects.requireNonNull(context).write(batch).addListener(this::closeIfFailed);
        }
    }

    /** After a lost frame, the client cannot decode further ones. */
    private void closeIfFailed(Future<?> write) {
        if (!write.isSuccess()) {
            Objects.requireNonNull(context).close();
        }
    }

    @Override
    public void write(ChannelHandlerContext channel, Object frame, ChannelPromise promise) {
        // Other headers change the table, and so do the settings that this frame can confirm.
        reusable = null;
        passOn();
        channel.write(frame, promise);
    }

    @Override
    public void flush(ChannelHandlerContext channel) {
        passOn();
        channel.flush();
    }

    @Override
    public void close(ChannelHandlerContext channel, ChannelPromise promise) {
        flush(channel);
        channel.close(promise);
    }
}
