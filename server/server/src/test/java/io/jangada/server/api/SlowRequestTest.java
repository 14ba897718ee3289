package io.jangada.server.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.AppenderBase;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.kv.model.Permission;
import io.jangada.server.api.call.TimedCall;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the log line of a slow request. */
class SlowRequestTest {
    /** A request that takes more than a second is slow. */
    private final TestPort port = new TestPort(Duration.ofMillis(1_100));

    private final Logger log = SecretsTest.loggers().getLogger(TimedCall.class);
    private final List<TurboFilter> filters = List.copyOf(log.getLoggerContext().getTurboFilterList());
    private final CompletableFuture<String> line = new CompletableFuture<>();

    /** Other tests may run at the same time, so only the lines of this test's user count. */
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            if (event.getFormattedMessage().contains("slow-" + port.authority())) {
                line.complete(event.getFormattedMessage());
            }
        }
    };

    private KVGrpc.KVBlockingStub hangingClient() {
        String user = "slow-" + port.authority();
        new TestUsers(port).add(user, Permission.Type.READWRITE, "a/");
        appender.start();
        log.addAppender(appender);
        // The slow requests of other tests count against the limit for repeated lines.
        log.getLoggerContext().getTurboFilterList().clear();
        log.setLevel(Level.WARN);
        KVGrpc.KVBlockingStub kv =
                port.client().setHeader("token", port.tokenOf(user)).build(KVGrpc.KVBlockingStub.class);
        port.node().hangNext();
        return kv;
    }

    @AfterEach
    void close() {
        log.detachAppender(appender);
        log.getLoggerContext().getTurboFilterList().addAllAbsent(filters);
        port.close();
    }

    @Test
    void aWriteNamesItsClientAndTheStartOfItsKeyButNotItsValue() throws Exception {
        PutRequest put = PutRequest.newBuilder()
                .setKey(TestUsers.bytes("a/\"\n" + "k".repeat(1_000)))
                .setValue(TestUsers.bytes("secret"))
                .build();
        assertThatThrownBy(() -> hangingClient().put(put)).hasMessageContaining("timed out");
        assertThat(line.get(1, TimeUnit.MINUTES))
                .matches("slow request: put took \\d+ ms, \\d+ ms in the stage commit: .*")
                .contains("key=\"a/\\x22\\x0a" + "k".repeat(252) + "...\" user=\"slow-", " address=127.0.0.1:")
                .endsWith("request_bytes=1015 response_bytes=0 outcome=\"etcdserver: request timed out\"")
                .doesNotContain("secret");
    }

    @Test
    void aReadNamesItsRange() throws Exception {
        RangeRequest range = RangeRequest.newBuilder()
                .setKey(TestUsers.bytes("a/"))
                .setRangeEnd(TestUsers.bytes("a0"))
                .build();
        assertThatThrownBy(() -> hangingClient().range(range)).hasMessageContaining("timed out");
        assertThat(line.get(1, TimeUnit.MINUTES)).contains("range took", "stage confirm: key=\"a/\" range_end=\"a0\"");
    }
}
