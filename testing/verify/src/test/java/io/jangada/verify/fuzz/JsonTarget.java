package io.jangada.verify.fuzz;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.DynamicMessage;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.jangada.server.net.JsonParser;
import io.jangada.verify.fuzz.Pieces.Piece;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The bodies of JSON requests. The first byte of an input selects the method. */
final class JsonTarget implements FuzzTarget {

    @Override
    public List<byte[]> startInputs() throws IOException {
        List<byte[]> inputs = new ArrayList<>();
        for (int number = 0; number < SampleRequests.METHODS.size(); number++) {
            MethodDescriptor<?, ?> method = SampleRequests.METHODS.get(number);
            boolean hasAlternatives = List.of("Txn", "Watch").contains(method.getBareMethodName());
            for (int variant = 0; variant < (hasAlternatives ? 4 : 1); variant++) {
                inputs.add(Pieces.join(Pieces.piece(number, SampleRequests.json(SampleRequests.of(method, variant)))));
            }
        }
        return inputs;
    }

    @Override
    public boolean accepts(byte[] input) throws Exception {
        Piece body = Pieces.whole(input);
        MethodDescriptor<?, ?> method = SampleRequests.METHODS.get(body.kind() % SampleRequests.METHODS.size());
        return Rejection.passes(StatusRuntimeException.class, () -> {
            for (ByteBuf message : JsonParser.messages(method, body.bytes())) {
                // The result must be a valid message of the method.
                CodedInputStream encoded = CodedInputStream.newInstance(message.nioBuffer());
                encoded.setRecursionLimit(Integer.MAX_VALUE);
                var _ = DynamicMessage.parseFrom(SampleRequests.typeOf(method), encoded);
            }
        });
    }

    /**
     * Each unknown field is compared with all known names, and Jazzer's hooks multiply the garbage of that by seven.
     */
    @Override
    public long bytesPerInputByte() {
        return 8 << 10;
    }
}
