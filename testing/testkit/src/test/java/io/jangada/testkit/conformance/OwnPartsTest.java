package io.jangada.testkit.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.spi.Transport;
import io.jangada.core.message.ExtensionMessage;
import io.jangada.core.message.Message;
import io.jangada.core.model.NodeId;
import io.jangada.storage.device.RealDisk;
import io.jangada.transport.TcpTransport;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The implementations of Jangada pass the suites. */
final class OwnPartsTest {
    @Test
    void theLogOnRealDisks() {
        ConformanceSuite.forLogStore(folder -> OwnParts.log(RealDisk.open(folder)))
                .run();
    }

    @Test
    void theLogWithPowerFailures() {
        ConformanceSuite.forLogStore(OwnParts.onSimulatedDisks(OwnParts::log)).run();
    }

    @Test
    void theSnapshotsOnRealDisks() {
        ConformanceSuite.forSnapshotStoreWithFiles(folder -> OwnParts.snapshots(RealDisk.open(folder)))
                .run();
    }

    @Test
    void theSnapshotsWithPowerFailures() {
        ConformanceSuite.forSnapshotStoreWithFiles(OwnParts.onSimulatedDisks(OwnParts::snapshots))
                .run();
    }

    @Test
    void theTcpTransport() {
        ConformanceSuite.forTransport(TcpTransport::start).run();
    }

    @Test
    @Tag("long")
    void aTransportMayLoseMessages() {
        Random random = new Random(1);
        ConformanceSuite.forTransport(config -> OwnParts.replace(
                        Transport.class,
                        TcpTransport.start(config),
                        "send",
                        (arguments, original) -> random.nextInt(3) == 0 ? null : original.call()))
                .run();
    }

    @Test
    void thePoolsOfTheJdk() {
        for (ExecutorService pool : List.of(Executors.newFixedThreadPool(5), Executors.newCachedThreadPool())) {
            try {
                ConformanceSuite.forExecutor(pool).run();
            } finally {
                pool.shutdownNow();
            }
        }
    }

    @Test
    void thereIsASampleOfEachBaseMessage() {
        assertThat(SampleMessages.ofEachType(NodeId.of(1), NodeId.of(2), 11))
                .<Class<?>>map(Object::getClass)
                .containsAll(Stream.of(Message.class.getPermittedSubclasses())
                        .filter(type -> type != ExtensionMessage.class)
                        .toList());
    }
}
