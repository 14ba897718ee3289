package io.jangada.spring;

import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.core.RaftStatus;
import io.jangada.core.model.NodeId;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.context.SmartLifecycle;

/** Prepares a node for closing: waits for its commands, and transfers its leadership to save the group a timeout. */
final class GracefulShutdown implements SmartLifecycle {
    private static final Logger LOG = LoggerFactory.getLogger(GracefulShutdown.class);

    /** Stops after web servers, message listeners and other beans that can still propose commands. */
    private static final int PHASE = Integer.MIN_VALUE / 2;

    private final RaftNode<?> node;
    private final Duration stepTimeout;
    private volatile boolean running;

    GracefulShutdown(RaftNode<?> node, Duration timeout) {
        if (timeout.isNegative()) {
            throw new InvalidConfigurationPropertyValueException(
                    "jangada.shutdown-timeout", timeout, "It is negative. Use 0 to close the node without waiting");
        }
        this.node = node;
        this.stepTimeout = timeout.dividedBy(2);
    }

    @Override
    public void start() {
        running = true;
    }

    @Override
    public void stop() {
        running = false;
        NodeStatus status = node.status();
        if (stepTimeout.isZero()
                || status.health() != NodeStatus.Health.RUNNING
                || status.removed()
                || status.raft().leader().isNone()) {
            return;
        }
        await("waiting for its commands", node.barrier(stepTimeout));
        RaftStatus raft = node.status().raft();
        if (raft.leads() && raft.currentMembership().voters().size() > 1) {
            await("a leadership transfer", node.transferLeadership(NodeId.NONE, stepTimeout));
        }
    }

    private void await(String step, Future<?> done) {
        try {
            done.get(stepTimeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            LOG.warn("The node closes without {}: {}", step, e.getMessage());
        } catch (TimeoutException e) {
            LOG.warn("The node closes without {}: half of jangada.shutdown-timeout has passed", step);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public boolean isPauseable() {
        return false;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }
}
