package io.jangada.cli.pod;

import io.jangada.etcd.rpc.Member;
import io.jangada.server.client.ServerEndpoint;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the members whose pods the StatefulSet has lost by shrinking. Such a pod removes its member before it stops,
 * because the majority may need its vote for that. The other pods remove the members of pods that were down.
 */
public final class SurplusRemoval {
    private static final Logger LOG = LoggerFactory.getLogger(SurplusRemoval.class);
    private static final long CHECK_SECONDS = 5;

    /** Without a change of the replicas, only every so many checks ask the cluster, which can cost a login. */
    private static final int CHECKS_PER_LIST = 60;

    /** The grace period of the pod must be longer. */
    private static final Duration LEAVE_LIMIT = Duration.ofSeconds(60);

    private final PodName pod;
    private final Supplier<List<ServerEndpoint>> endpoints;
    private final KubernetesApi kubernetes;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "jangada-replicas");
        thread.setDaemon(true);
        return thread;
    });

    private int checkedReplicas = -1;
    private int checks;
    private boolean failing;

    public SurplusRemoval(PodName pod, Supplier<List<ServerEndpoint>> endpoints, KubernetesApi kubernetes) {
        this.pod = pod;
        this.endpoints = endpoints;
        this.kubernetes = kubernetes;
    }

    /** Starts the regular checks. */
    public void begin() {
        timer.scheduleWithFixedDelay(this::check, CHECK_SECONDS, CHECK_SECONDS, TimeUnit.SECONDS);
    }

    /** Ends the checks, and removes the member of this pod if it is surplus. A second call only waits for the first. */
    public synchronized void beforeStop() {
        if (timer.isShutdown()) {
            return;
        }
        timer.shutdown();
        try {
            if (pod.isSurplus(pod.toString(), kubernetes.replicas())) {
                Attempts.repeat("leave the cluster", LEAVE_LIMIT, this::removeSurplus);
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn("this pod stops as a member: {}", e.getMessage());
        }
    }

    private void check() {
        try {
            int count = kubernetes.replicas();
            if (count != checkedReplicas || ++checks % CHECKS_PER_LIST == 0) {
                checkedReplicas = -1;
                removeSurplus();
                checkedReplicas = count;
            }
            failing = false;
        } catch (IOException | RuntimeException e) {
            if (!failing) {
                LOG.info("cannot compare the members with the pods, and will try again: {}", e.getMessage());
            }
            failing = true;
        }
    }

    private void removeSurplus() throws IOException {
        try (RunningCluster cluster = RunningCluster.at(endpoints.get())) {
            // The count must be newer than the list. Otherwise, a member that has just joined could seem surplus.
            int count = kubernetes.replicas();
            IOException failure = null;
            for (Member member : cluster.members()) {
                if (pod.isSurplus(member.getName(), count)) {
                    try {
                        cluster.remove(member);
                        LOG.info("removed {}, because the StatefulSet has {} replicas", member.getName(), count);
                    } catch (IOException e) {
                        // The majority may need this member until one that is down has been removed.
                        failure = e;
                    }
                }
            }
            if (failure != null) {
                throw failure;
            }
        }
    }
}
