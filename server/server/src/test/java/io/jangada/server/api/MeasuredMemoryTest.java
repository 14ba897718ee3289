package io.jangada.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.sun.management.ThreadMXBean;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.server.net.ClientBudget;
import io.jangada.server.net.ClientBudget.Use;
import io.jangada.server.net.Http2Frames;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Measures the memory of this JVM, so no other test may run at the same time. */
@Isolated
class MeasuredMemoryTest {
    @Test
    void aLongQueryUsesNoMoreThanItsCharge() throws IOException {
        try (TestPort port = new TestPort(new ClientBudget(1 << 30));
                FrameClient client = new FrameClient(port)) {
            client.send(new Http2Frames().beginPost(client.newStream(), "/v3/watch"));
            client.awaitServer();
            long before = usedHeap();
            for (int i = 0; i < 200; i++) {
                client.send(new Http2Frames().beginPost(client.newStream(), "/v3/watch?" + "%".repeat(60_000)));
            }
            client.awaitServer();
            long charged = port.memory().usedBytes(Use.REQUESTS);
            assertThat(charged).isGreaterThan(200 * 60_000);
            assertThat(usedHeap() - before).isLessThan(charged * 3 / 2);
        }
    }

    /** Printing allocates at least the text, so the allocations of a thread show whether it has printed. */
    @Test
    void aLargeJsonResponseIsNotPrintedOnAnEventLoop() throws Exception {
        try (TestPort port = new TestPort()) {
            KVGrpc.KVBlockingStub kv = port.client().build(KVGrpc.KVBlockingStub.class);
            PutRequest.Builder put = PutRequest.newBuilder().setValue(ByteString.copyFrom(new byte[1 << 20]));
            for (int i = 0; i < 16; i++) {
                kv.put(put.setKey(ByteString.copyFromUtf8("a" + i)).build());
            }
            HttpClient client = HttpClient.newHttpClient();
            HttpRequest.Builder range =
                    HttpRequest.newBuilder(URI.create("http://" + port.authority() + "/v3/kv/range"));
            // The first request loads the classes.
            client.send(range.POST(BodyPublishers.ofString("{}")).build(), BodyHandlers.discarding());
            range.POST(BodyPublishers.ofString("{\"key\":\"YQ==\",\"range_end\":\"Yg==\"}"));
            long before = allocatedOnEventLoops();
            String text = client.send(range.build(), BodyHandlers.ofString()).body();
            assertThat(allocatedOnEventLoops() - before).isBetween(1L, 16L << 20);
            assertThat(text.length()).isGreaterThan(21 << 20);
            assertThat(text.substring(text.length() - 20)).endsWith("\"count\":\"16\"}");
            MemoryLimitsTest.awaitFree(port.memory());
        }
    }

    private static long allocatedOnEventLoops() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("jangada-client"))
                .mapToLong(thread -> threads.getThreadAllocatedBytes(thread.getId()))
                .sum();
    }

    private static long usedHeap() {
        MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
        memory.gc();
        return memory.getHeapMemoryUsage().getUsed();
    }
}
