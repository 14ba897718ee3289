package io.jangada.server.observe;

import io.jangada.api.NodeStatus;
import io.jangada.core.model.NodeId;
import io.jangada.server.cluster.ClusterView;
import io.jangada.server.cluster.DamageWatch;
import io.jangada.server.cluster.ServerEvents;
import io.jangada.server.config.ServerConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs and reports status changes that matter to an operator: the leader, a rejection, and the failure of the node. */
public final class StatusLog {
    private static final Logger LOG = LoggerFactory.getLogger(StatusLog.class);

    private final ServerConfig config;
    private final ClusterView clusterView;
    private final ServerEvents events;
    private final FinalStop finalStop;
    private NodeId leader = NodeId.NONE;
    private long term = -1;
    private boolean failed;
    private boolean rejected;
    private boolean hadPeers;

    public StatusLog(ServerConfig config, ClusterView clusterView, ServerEvents events, FinalStop finalStop) {
        this.config = config;
        this.clusterView = clusterView;
        this.events = events;
        this.finalStop = finalStop;
    }

    /** Returns the steps with which a server that has lost its data folder becomes a member again. */
    private String adviceAfterErasure() {
        String member = config.name() + " --peer-url " + config.advertisePeerUrl();
        return "To join again, stop this server, delete the folder, run 'jangada member replace " + config.name() + " "
                + member + "', and start the server as that command prints. If the cluster has no member "
                + config.name() + ", run 'jangada member add " + member + "' instead";
    }

    public synchronized void changed(NodeStatus status) {
        if (status.health() == NodeStatus.Health.FAILED) {
            reportFailure(status);
            return;
        }
        reportRejection(status.rejectedBy());
        NodeId now = status.raft().leader();
        if (!hadPeers
                && !now.isNone()
                && status.raft().currentMembership().members().size() > 1) {
            hadPeers = true;
            events.hasPeers();
        }
        long nowTerm = status.raft().term();
        if (now.equals(leader) && (nowTerm == term || now.isNone())) {
            return;
        }
        if (now.isNone()) {
            LOG.info("no leader in term {}; the last known leader was {}", nowTerm, clusterView.nameOf(leader));
        } else if (now.equals(clusterView.self())) {
            LOG.info("this member is the leader of term {}", nowTerm);
        } else {
            LOG.info("{} is the leader of term {}", clusterView.nameOf(now), nowTerm);
        }
        leader = now;
        term = nowTerm;
        events.leader(now.isNone() ? "" : clusterView.nameOf(now), nowTerm);
    }

    /** The server continues to run: after a restart, it could found a cluster while that peer is unreachable. */
    private void reportRejection(NodeId peer) {
        if (!rejected && !peer.isNone() && !finalStop.isReported()) {
            LOG.error(
                    "this member does not start a new cluster: its data folder is empty, but {} belongs to an existing"
                            + " cluster that does not know this folder. {}. If that cluster is unrelated, correct"
                            + " --initial-cluster and use an empty folder",
                    clusterView.nameOf(peer),
                    adviceAfterErasure());
        }
        rejected = !peer.isNone();
    }

    private void reportFailure(NodeStatus status) {
        // The server repairs a damaged store, and reports a failure only if it cannot.
        if (failed || DamageWatch.damageOf(status.failure()).isPresent()) {
            return;
        }
        failed = true;
        Throwable failure = status.failure();
        Throwable cause = failure == null ? new IllegalStateException("no cause was given") : failure;
        if (FinalStop.isFinal(cause)) {
            finalStop.nodeFailed(cause);
            return;
        }
        LOG.error(
                "this node has FAILED and stopped; the other members continue without it. Fix the cause below,"
                        + " such as a full or broken disk. Then start this server again: it continues with the data on"
                        + " its disk",
                cause);
        events.failed(cause);
    }
}
