package io.jangada.kv;

import static io.jangada.kv.Requests.put;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests that a store can be closed while the disk still blocks a command, after the node has stopped waiting for it.
 */
@Timeout(120)
class CloseTest {

    @Test
    void theDataStaysOpenUntilACommandThatIsBeingAppliedHasEnded() throws InterruptedException {
        FailingEngine engine = new FailingEngine();
        KeyValueStore store = KeyValueStore.open(engine);
        CountDownLatch disk = new CountDownLatch(1);
        engine.hangUntil(disk);
        Thread applying = new Thread(() -> {
            store.apply(1, 1, KvCommands.encode(put("a", "1")));
            store.batchApplied(1, 1);
        });
        Thread closing = new Thread(store::close);
        applying.start();
        while (!engine.isWriting()) {
            Thread.onSpinWait();
        }
        closing.start();
        while (closing.getState() != Thread.State.BLOCKED && closing.isAlive()) {
            Thread.onSpinWait();
        }
        disk.countDown();
        applying.join();
        closing.join();
        assertThat(engine.wasClosedWhileWriting()).isFalse();
        assertThat(store.lastApplied()).isEqualTo(1);
    }
}
