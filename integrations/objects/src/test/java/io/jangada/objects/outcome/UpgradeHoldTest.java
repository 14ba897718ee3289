package io.jangada.objects.outcome;

import static io.jangada.rig.Outcomes.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.Jangada;
import io.jangada.objects.FormatOneClasses;
import io.jangada.objects.Replicated;
import io.jangada.objects.formatone.MovingNode;
import io.jangada.rig.RealRig;
import io.jangada.session.Session;
import io.jangada.session.SessionOptions;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** After a refused start, release 0.7.0 must still open the folder. */
@Timeout(180)
final class UpgradeHoldTest {
    static final class Counter {
        long value = 1;
    }

    @RegisterExtension
    final RealRig rig = RealRig.local();

    private void configure(Jangada<?> node) {
        rig.connect(node).self(1, rig.address(1)).directory(rig.path("n1"));
    }

    private MovingNode startNode(OutcomeMachine machine) throws IOException {
        return MovingNode.start(
                machine,
                FormatOneClasses.of(Replicated.transactional(Counter::new)),
                this::configure,
                Duration.ofMinutes(1),
                Surroundings.on(task -> new Thread(task).start()));
    }

    @Test
    void theGroupIsUpgradedOnlyAfterItsClassesHavePassedTheCheck() throws IOException {
        OutcomeMachine unchecked = new OutcomeMachine();
        try (MovingNode node = startNode(unchecked)) {
            node.readBarrier().join();
            Session.open(node, SessionOptions.DEFAULT).join().close();
            node.readBarrier().join();
            assertThat(unchecked.isUpgraded()).isFalse();
        }

        try (Replicated<Counter> member =
                Replicated.transactional(Counter::new).node(this::configure).start()) {
            assertThat(member.read(counter -> counter.value).join()).isEqualTo(1);
        }
        OutcomeMachine checked = new OutcomeMachine();
        try (MovingNode node = startNode(checked)) {
            node.readBarrier().join();
            Session.open(node, SessionOptions.DEFAULT).join().close();
            until(checked::isUpgraded);
        }
    }
}
