package io.jangada.verify.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.RaftNode;
import io.jangada.backup.scheduled.ScheduledBackups;
import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.Replicated;
import io.jangada.ports.FreePorts;
import io.jangada.verify.process.Waiting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Scheduled backups of a replicated object to S3. */
@Isolated("sets system properties")
@Timeout(300)
@Tag("process")
final class ScheduledS3Test {
    private static final String URL = "s3://" + MinioServer.BUCKET + "/shop";
    private static final Duration DAY = Duration.ofDays(1);

    @TempDir
    Path folder = Path.of("");

    static final class Till {
        long cents;
    }

    record Pay(long cents) implements Command<Till, Long> {
        @Override
        public Long applyTo(Till till, CommandContext context) {
            till.cents += cents;
            return till.cents;
        }
    }

    private Replicated.Builder<Till> till(String name) {
        return Replicated.transactional(Till::new)
                .commands(Pay.class)
                .members("127.0.0.1:" + FreePorts.next())
                .directory(folder.resolve(name));
    }

    private static void backUp(RaftNode<?> node) throws IOException {
        try (ScheduledBackups backups = ScheduledBackups.start(node, URL, DAY, 1)) {
            Waiting.until(
                    "a backup",
                    Duration.ofMinutes(1),
                    () -> backups.lastSuccess().isPresent(),
                    () -> backups.lastFailure().toString());
        }
    }

    @Test
    void anObjectReturnsAfterTheLossOfAllDisks() throws IOException {
        try (MinioServer _ = new MinioServer(folder)) {
            try (Replicated<Till> lost = till("lost").start()) {
                lost.execute(new Pay(500)).join();
                backUp(lost.node());
                assertThatThrownBy(() -> ScheduledBackups.start(lost.node(), "s3://missing", DAY, 1))
                        .hasMessageContaining("Create the bucket");
            }
            Path file = folder.resolve("shop.backup");
            ScheduledBackups.Stored old = ScheduledBackups.downloadLatest(URL, file);

            try (Replicated<Till> restored =
                    till("restored").node(node -> node.initialState(file)).start()) {
                assertThat(restored.execute(new Pay(1)).join()).isEqualTo(501);
                backUp(restored.node());
            }
            assertThat(ScheduledBackups.list(URL)).hasSize(2).contains(old);
        }
    }

    @Test
    void anUnreachableStorePreventsNeitherTheStartNorTheClose() throws IOException {
        int port = FreePorts.next();
        try (S3Settings _ = new S3Settings(port);
                Replicated<Till> till = till("till").start();
                ScheduledBackups backups = ScheduledBackups.start(till.node(), URL, DAY, 1);
                ServerSocket silent = new ServerSocket()) {
            assertThat(backups.lastFailure().orElseThrow()).hasMessageContaining("Check that the store runs");
            silent.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            silent.setSoTimeout(60_000);
            try (Socket request = silent.accept()) {
                assertThat(request.getInputStream().read()).isNotNegative();
                stop(backups);
            }
            assertThat(till.execute(new Pay(1)).join()).isEqualTo(1);
        }
    }

    /** The compiler warns about a direct call on a resource. */
    private static void stop(ScheduledBackups backups) {
        backups.close();
    }
}
