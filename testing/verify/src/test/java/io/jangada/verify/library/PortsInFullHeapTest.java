package io.jangada.verify.library;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.Jangada;
import io.jangada.LocalNetwork;
import io.jangada.admin.AdminServer;
import io.jangada.admin.GroupAdmin;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.remote.RemoteClient;
import io.jangada.remote.RemoteServer;
import io.jangada.session.ResultCodec;
import io.jangada.session.SessionCommand;
import io.jangada.session.SessionReply;
import io.jangada.session.SessionStateMachine;
import io.jangada.verify.process.ServerCommand;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Another part of the program fills the heap while calls are in progress. All calls end, and both ports answer. */
@Tag("process")
class PortsInFullHeapTest {
    private static final int CALLS = 30;
    private static volatile @Nullable Object filling;

    @Test
    void callsEndAndPortsAnswer(@TempDir Path folder) throws Exception {
        Path output = folder.resolve("output");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx48m",
                        "-XX:+UseSerialGC",
                        ServerCommand.SHORT_RUN,
                        "-Duser.home=" + folder,
                        "-cp",
                        System.getProperty("java.class.path"),
                        PortsInFullHeapTest.class.getName())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            boolean ended = process.waitFor(4, TimeUnit.MINUTES);
            assertThat(ended && process.exitValue() == 0)
                    .as(Files.readString(output))
                    .isTrue();
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    public static void main(String[] arguments) {
        int status = 1;
        try {
            run();
            status = 0;
        } catch (Throwable e) {
            Thread.currentThread().getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), e);
        } finally {
            Runtime.getRuntime().halt(status);
        }
    }

    private static void run() throws Exception {
        StateMachine<String> slow = (index, term, command) -> {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
            return "done";
        };
        RaftNode<SessionReply<String>> node = Jangada.builder(new SessionStateMachine<>(slow, ResultCodec.TEXT))
                .self(1, "n1:1")
                .inMemory()
                .network(new LocalNetwork())
                .start();
        RemoteServer server = RemoteServer.builder(node, ResultCodec.TEXT).start("127.0.0.1:0");
        AdminServer admin = AdminServer.forNode(node).start("127.0.0.1:0");
        GroupAdmin operator =
                GroupAdmin.of(List.of("127.0.0.1:" + admin.address().getPort()));
        RemoteClient.Builder<String> clients =
                RemoteClient.builder(List.of("127.0.0.1:" + server.address().getPort()), ResultCodec.TEXT);
        RemoteClient<String> client = clients.start();
        client.propose(new byte[1], Duration.ofMinutes(1)).join();
        assertThat(operator.hosts(silent -> {})).hasSize(1);
        List<CompletableFuture<?>> calls = new ArrayList<>();
        for (int i = 0; i < CALLS; i++) {
            calls.add(client.propose(new byte[1], Duration.ofSeconds(3)));
            calls.add(node.propose(SessionCommand.open(0)));
        }

        fillHeap();

        for (CompletableFuture<?> call : calls) {
            call.handle((result, failure) -> true).get(1, TimeUnit.MINUTES);
        }
        client.close();
        RemoteClient<String> next = clients.start();
        while (server.connections() == 0) {
            TimeUnit.MILLISECONDS.sleep(10);
        }
        next.close();
        assertThat(operator.hosts(silent -> {})).hasSize(1);
        server.close();
    }

    private static void fillHeap() {
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(3);
        int size = 1 << 16;
        while (endNanos - System.nanoTime() > 0 || size > 0) {
            try {
                filling = new Object[] {filling, new byte[size]};
            } catch (OutOfMemoryError e) {
                size /= 16;
            }
        }
        filling = null;
    }
}
