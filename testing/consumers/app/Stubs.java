package app;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.jangada.Jangada;
import io.jangada.embedded.EmbeddedJangada;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.kv.KeyValueStore;

/** A program uses the generated classes, gRPC and the library beside the private copies of an embedded server. */
public final class Stubs {
    public static void main(String[] args) {
        try (var server = EmbeddedJangada.start();
                var store = KeyValueStore.inMemory()) {
            ManagedChannel channel = ManagedChannelBuilder.forTarget(
                            server.endpoint().getAuthority())
                    .usePlaintext()
                    .build();
            var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("color"));
            Checks.contains(KVGrpc.newBlockingStub(channel).put(put.build()), "revision: 2");
            channel.shutdownNow();
            Checks.contains(Jangada.builder(store).getClass(), "class io.jangada.Jangada");
        }
    }
}
