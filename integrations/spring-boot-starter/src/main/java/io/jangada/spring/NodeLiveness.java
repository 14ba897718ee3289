package io.jangada.spring;

import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.api.internal.FullHeap;
import java.util.concurrent.CompletableFuture;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationListener;

/** Fails the liveness probe when the node fails. It begins after the start, at whose end Spring resets that state. */
record NodeLiveness(CompletableFuture<RaftNode<?>> node) implements ApplicationListener<ApplicationReadyEvent> {
    static final String PROPERTY = "management.health.jangada.liveness";

    @Override
    public void onApplicationEvent(ApplicationReadyEvent ready) {
        // The status of a failed node does not change again, so a lost event would not be repeated.
        Runnable report = FullHeap.repeating(
                () -> AvailabilityChangeEvent.publish(ready.getApplicationContext(), LivenessState.BROKEN));
        node.thenAccept(running -> running.onStatusChange(status -> {
            if (status.health() == NodeStatus.Health.FAILED) {
                report.run();
            }
        }));
    }
}
