package io.jangada.server.api;

import static io.jangada.server.api.TestUsers.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.read.ListAppender;
import io.grpc.StatusRuntimeException;
import io.jangada.etcd.rpc.AuthGrpc;
import io.jangada.etcd.rpc.AuthUserAddRequest;
import io.jangada.etcd.rpc.AuthUserChangePasswordRequest;
import io.jangada.etcd.rpc.AuthenticateRequest;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.PutRequest;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.ILoggerFactory;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.SubstituteLoggerFactory;

/** Tests that passwords, tokens and values are neither logged nor part of errors and metrics. */
@Isolated("It reads the log lines of the whole process, and other tests filter them.")
class SecretsTest {
    private static final String SECRET = "a-secret-text";

    @Test
    void logsErrorsAndMetricsContainNoSecrets() throws Exception {
        LoggerContext loggers = loggers();
        Logger ours = loggers.getLogger("io.jangada");
        Level before = ours.getLevel();
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        // The port can still log while the test reads the lines.
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        // They leave out messages that other tests have repeated.
        List<TurboFilter> filters = List.copyOf(loggers.getTurboFilterList());
        loggers.getTurboFilterList().clear();
        ours.setLevel(Level.TRACE);
        ours.addAppender(log);
        try (TestPort port = new TestPort()) {
            TestUsers users = new TestUsers(port);
            AuthGrpc.AuthBlockingStub auth = users.client("root", AuthGrpc.AuthBlockingStub.class);
            auth.userAdd(AuthUserAddRequest.newBuilder()
                    .setName("u")
                    .setPassword(SECRET)
                    .build());
            auth.userChangePassword(AuthUserChangePasswordRequest.newBuilder()
                    .setName("u")
                    .setPassword(SECRET)
                    .build());
            failsWithoutSecret(() -> auth.authenticate(AuthenticateRequest.newBuilder()
                    .setName("u")
                    .setPassword(SECRET + "!")
                    .build()));
            KVGrpc.KVBlockingStub kv = users.client("root", KVGrpc.KVBlockingStub.class);
            PutRequest put = PutRequest.newBuilder()
                    .setKey(bytes("a"))
                    .setValue(bytes(SECRET))
                    .build();
            port.node().failNext(new IllegalStateException("a bug"));
            failsWithoutSecret(() -> kv.put(put));
            failsWithoutSecret(() -> kv.put(put.toBuilder().setIgnoreValue(true).build()));
            failsWithoutSecret(() -> port.client()
                    .setHeader("token", SECRET)
                    .build(KVGrpc.KVBlockingStub.class)
                    .put(put));
            HttpRequest metrics = HttpRequest.newBuilder(URI.create("http://" + port.authority() + "/metrics"))
                    .build();
            assertThat(HttpClient.newHttpClient()
                            .send(metrics, BodyHandlers.ofString())
                            .body())
                    .contains("etcd_server")
                    .doesNotContain(SECRET);
        } finally {
            ours.detachAppender(log);
            ours.setLevel(before);
            loggers.getTurboFilterList().addAll(filters);
        }
        assertThat(log.list)
                .anyMatch(line -> line.getFormattedMessage().contains("unexpected error"))
                .noneMatch(line -> line.getFormattedMessage().contains(SECRET));
    }

    /** Returns the loggers when they exist: another thread may be creating them. */
    static LoggerContext loggers() {
        ILoggerFactory factory = LoggerFactory.getILoggerFactory();
        while (factory instanceof SubstituteLoggerFactory) {
            Thread.onSpinWait();
            factory = LoggerFactory.getILoggerFactory();
        }
        return (LoggerContext) factory;
    }

    private static void failsWithoutSecret(ThrowingCallable call) {
        assertThatThrownBy(call).isInstanceOf(StatusRuntimeException.class).hasMessageNotContaining(SECRET);
    }
}
