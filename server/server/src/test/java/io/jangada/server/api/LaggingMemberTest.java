package io.jangada.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.JsonFormat;
import com.linecorp.armeria.client.WebClient;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.kv.model.AuthRequest;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A large request is checked before it is parsed. The member learns only then that authentication is disabled. */
class LaggingMemberTest {
    private static final PutRequest LARGE = PutRequest.newBuilder()
            .setKey(TestUsers.bytes("a"))
            .setValue(ByteString.copyFrom(new byte[300_000]))
            .build();

    @ParameterizedTest
    @ValueSource(strings = {"identity", "gzip", "json"})
    void aLargeRequestIsNotRefusedByAStaleState(String encoding) throws IOException {
        try (TestPort port = new TestPort()) {
            TestUsers users = new TestUsers(port);
            port.node().inNextBarrier(() -> users.apply(new AuthRequest.Disable()));
            if (encoding.equals("json")) {
                WebClient.of("h1c://" + port.authority())
                        .post("/v3/kv/put", JsonFormat.printer().print(LARGE))
                        .aggregate()
                        .join();
            } else {
                port.client()
                        .build(KVGrpc.KVBlockingStub.class)
                        .withCompression(encoding)
                        .put(LARGE);
            }
            assertThat(port.store().keyCount()).isOne();
        }
    }
}
