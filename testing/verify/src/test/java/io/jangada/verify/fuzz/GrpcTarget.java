package io.jangada.verify.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.MethodDescriptor;
import io.jangada.verify.fuzz.Pieces.Piece;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.GZIPOutputStream;

/**
 * HTTP/2 and gRPC. Each piece is a frame: its kind is the type, and its first two bytes are the flags and the stream.
 * Further kinds stand for frames whose content the target encodes.
 */
final class GrpcTarget extends ClientPortTarget {
    /** Headers as lines with a name, a space and a value. */
    static final int HEADER_LINES = 10;

    private static final int MESSAGE = 11;
    private static final int COMPRESSED_MESSAGE = 12;
    /** Bytes without a frame around them. */
    private static final int RAW = 13;

    private static final int KINDS = 14;
    private static final int END_STREAM = 1;
    private static final int END_HEADERS = 4;
    private static final int FRAME_HEADER_BYTES = 9;

    GrpcTarget() throws IOException {}

    @Override
    public List<byte[]> startInputs() throws IOException {
        List<byte[]> inputs = new ArrayList<>();
        for (MethodDescriptor<?, ?> method : SampleRequests.METHODS) {
            String name = method.getFullMethodName();
            for (int variant = 0; variant < (name.matches(".*/(Txn|Watch)") ? 4 : 1); variant++) {
                byte[] request = SampleRequests.of(method, variant).toByteArray();
                inputs.add(Pieces.join(headers(name, ""), piece(MESSAGE, END_STREAM, 1, request)));
            }
        }
        byte[] range = SampleRequests.of(SampleRequests.METHODS.get(0), 0).toByteArray();
        inputs.add(Pieces.join(
                piece(Http2FrameTypes.SETTINGS, 0, 0, new byte[] {0, 4, 0, 0, 0, 9}),
                headers("etcdserverpb.KV/Range", "grpc-encoding gzip\ngrpc-timeout 5S\nhasleader true\ntoken a\n"),
                piece(COMPRESSED_MESSAGE, END_STREAM, 1, range),
                piece(Http2FrameTypes.WINDOW_UPDATE, 0, 1, new byte[] {0, 0, 1, 0}),
                piece(Http2FrameTypes.PING, 0, 0, new byte[8]),
                piece(Http2FrameTypes.RST_STREAM, 0, 1, new byte[] {0, 0, 0, 8})));
        inputs.add(Pieces.join(
                headers("grpc.reflection.v1.ServerReflection/ServerReflectionInfo", ""),
                piece(MESSAGE, 0, 1, "\"\u000fetcdserverpb.KV".getBytes(UTF_8))));
        inputs.add(Pieces.join(headers("grpc.health.v1.Health/Watch", ""), piece(MESSAGE, END_STREAM, 1, new byte[0])));
        inputs.add(Pieces.join(
                piece(HEADER_LINES, END_HEADERS, 1, ":method POST\n:scheme http\n:path /v3/kv/range".getBytes(UTF_8)),
                piece(Http2FrameTypes.DATA, END_STREAM, 1, "{\"key\":\"aw==\"}".getBytes(UTF_8))));
        return inputs;
    }

    private static Piece headers(String method, String more) {
        String lines = ":method POST\n:scheme http\n:path /" + method + "\ncontent-type application/grpc\n" + more;
        return piece(HEADER_LINES, END_HEADERS, 1, lines.getBytes(UTF_8));
    }

    private static Piece piece(int kind, int flags, int stream, byte[] content) {
        ByteBuffer bytes = ByteBuffer.allocate(2 + content.length)
                .put((byte) flags)
                .put((byte) stream)
                .put(content);
        return Pieces.piece(kind, bytes.array());
    }

    @Override
    byte[] requestOf(List<Piece> pieces) throws IOException {
        ByteBuf out = Unpooled.buffer().writeBytes(Http2CodecUtil.connectionPrefaceBuf());
        out.writeMedium(0).writeByte(Http2FrameTypes.SETTINGS).writeZero(5);
        for (Piece piece : pieces) {
            int kind = piece.kind() % KINDS;
            byte[] bytes = piece.bytes();
            if (kind == RAW || bytes.length < 2) {
                out.writeBytes(bytes);
                continue;
            }
            byte[] content = Arrays.copyOfRange(bytes, 2, bytes.length);
            byte[] payload = switch (kind) {
                case HEADER_LINES -> headerBlock(content);
                case MESSAGE -> message(0, content);
                case COMPRESSED_MESSAGE -> message(1, compressed(content));
                default -> content;
            };
            int type =
                    kind < HEADER_LINES ? kind : kind == HEADER_LINES ? Http2FrameTypes.HEADERS : Http2FrameTypes.DATA;
            out.writeMedium(payload.length)
                    .writeByte(type)
                    .writeByte(bytes[0])
                    .writeInt(bytes[1] & 0xff)
                    .writeBytes(payload);
        }
        return ByteBufUtil.getBytes(out);
    }

    /** Encodes literal fields (RFC 7541, §6.2.2) without a check, which Netty's encoder would make. */
    private static byte[] headerBlock(byte[] lines) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (String line : new String(lines, ISO_8859_1).split("\n")) {
            String[] parts = line.split(" ", 2);
            out.write(0);
            for (String text : List.of(parts[0], parts[parts.length - 1])) {
                out.write(Math.min(text.length(), 127));
                for (int rest = text.length() - 127; rest >= 0; rest = rest < 128 ? -1 : rest >> 7) {
                    out.write(rest < 128 ? rest : rest | 128);
                }
                out.writeBytes(text.getBytes(ISO_8859_1));
            }
        }
        return out.toByteArray();
    }

    private static byte[] message(int flag, byte[] content) {
        return ByteBuffer.allocate(5 + content.length)
                .put((byte) flag)
                .putInt(content.length)
                .put(content)
                .array();
    }

    private static byte[] compressed(byte[] content) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (OutputStream gzip = new GZIPOutputStream(out)) {
            gzip.write(content);
        }
        return out.toByteArray();
    }

    @Override
    boolean isAccepted(byte[] response) throws Http2Exception {
        ByteBuf in = Unpooled.wrappedBuffer(response);
        DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder(false, 1 << 20);
        boolean accepted = true;
        while (in.readableBytes() >= FRAME_HEADER_BYTES
                && in.readableBytes() >= FRAME_HEADER_BYTES + in.getUnsignedMedium(in.readerIndex())) {
            int length = in.readUnsignedMedium();
            byte type = in.readByte();
            ByteBuf payload = in.skipBytes(5).readSlice(length);
            if (type == Http2FrameTypes.HEADERS) {
                accepted &= isAccepted(decoder.decodeHeaders(1, payload));
            } else if (type == Http2FrameTypes.GO_AWAY || type == Http2FrameTypes.RST_STREAM) {
                long code = payload.getUnsignedInt(type == Http2FrameTypes.GO_AWAY ? 4 : 0);
                if (code == Http2Error.INTERNAL_ERROR.code()) {
                    throw new AssertionError("The server reports an internal error: " + payload.toString(ISO_8859_1));
                }
                accepted &= code == Http2Error.NO_ERROR.code() || code == Http2Error.CANCEL.code();
            }
        }
        return accepted;
    }

    private static boolean isAccepted(Http2Headers headers) {
        String status = headers.get("grpc-status", "0").toString();
        boolean unclear = !status.equals("0")
                && Rejection.isUnclear(headers.get("grpc-message", "").toString());
        if (unclear || "500".contentEquals(headers.get(":status", ""))) {
            throw new AssertionError("The response is not a clear error: " + headers);
        }
        // gRPC reports a message that it cannot parse as INTERNAL.
        return !status.equals("13") && "200".contentEquals(headers.get(":status", "200"));
    }
}
