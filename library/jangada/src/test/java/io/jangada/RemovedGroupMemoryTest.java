package io.jangada;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.RaftNode;
import io.jangada.node.SnapshotPolicy;
import io.jangada.rig.RealRig;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(180)
class RemovedGroupMemoryTest {
    @RegisterExtension
    final RealRig rig = RealRig.local();

    private static WeakReference<Lines> useAndRemove(RaftHost host) throws IOException {
        Lines machine = new Lines();
        RaftNode<String> node = RealRig.group(host, RealRig.GROUP, machine)
                .snapshots(SnapshotPolicy.DEFAULT.withInterval(Duration.ofHours(1)))
                .start();
        node.propose(new byte[1]).join();
        host.remove(RealRig.GROUP);
        return new WeakReference<>(machine);
    }

    @Test
    void aHostKeepsNoRemovedGroupForItsDistantDeadline() throws Exception {
        WeakReference<Lines> machine = useAndRemove(rig.start(rig.host(1)));
        long startNanos = System.nanoTime();
        while (machine.get() != null
                && System.nanoTime() - startNanos < Duration.ofMinutes(1).toNanos()) {
            System.gc();
            Thread.sleep(200);
        }
        assertThat(machine.get()).isNull();
    }
}
