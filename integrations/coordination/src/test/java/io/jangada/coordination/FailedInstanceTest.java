package io.jangada.coordination;

import static io.jangada.coordination.Eventually.hold;
import static io.jangada.coordination.Eventually.onThread;
import static io.jangada.rig.Outcomes.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.coordination.client.ClientLoop;
import io.jangada.coordination.client.ClientTimes;
import io.jangada.coordination.client.HeldQueries;
import io.jangada.coordination.client.MemberLink;
import io.jangada.coordination.client.NewGroupWait;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(180)
final class FailedInstanceTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private static Coordination instance(HeldQueries node, ClientLoop loop, Duration timeToLive) {
        ClientTimes times = new ClientTimes(timeToLive, MINUTE, Duration.ZERO);
        MemberLink link = new MemberLink(node, times, loop);
        return new Coordination("instance", times, link, loop, null, loop::close);
    }

    private static HeldQueries startNode(ClientLoop timers) throws IOException {
        return CoordinationBuilder.startNode(
                List.of(CoordinationBuilder::inMemory), timers, started -> new NewGroupWait(Duration.ZERO, false));
    }

    @Test
    void anErrorOnItsThreadReleasesTheLocksOfAnInstance() throws Exception {
        ClientLoop loop = new ClientLoop();
        try (ClientLoop timers = new ClientLoop()) {
            HeldQueries node = startNode(timers);
            try (Coordination failing = instance(node, loop, Duration.ofSeconds(8));
                    Coordination other = instance(node, new ClientLoop(), Duration.ofHours(1))) {
                FencedLock lock = failing.lock("orders");
                hold(lock);
                CompletableFuture<Void> lost = new CompletableFuture<>();
                lock.onLost(() -> lost.complete(null));
                var waiter = onThread("waiter", () -> lock.tryLock(1, TimeUnit.HOURS));
                until(() -> failing.status().waiting() == 1);

                loop.after(0, () -> {
                    throw new OutOfMemoryError("planned");
                });

                lost.get(1, TimeUnit.MINUTES);
                assertThatThrownBy(waiter::join).hasMessageContaining("has failed");
                assertThat(failing.status().problem()).contains("has failed", "planned");
                assertThatThrownBy(failing.lock("later")::lock).hasMessageContaining("has failed");
                assertThat(other.lock("orders").tryLock(1, TimeUnit.MINUTES)).isTrue();
                other.lock("orders").unlock();
            } finally {
                node.plain().close();
            }
        }
    }
}
