package io.jangada.server.command;

import io.jangada.server.api.ApiVersion;
import io.jangada.server.cluster.ServerEvents;
import io.jangada.server.config.HttpUrl;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports that the server is ready, in the ways of etcd: with the log lines for which programs wait that start it, and
 * to systemd. Ends the process when the node has stopped.
 *
 * <p>{@link io.jangada.server.JangadaServer} itself logs "ready to serve client requests".
 */
final class ReadyReports implements ServerEvents {
    private static final Logger LOG = LoggerFactory.getLogger(ReadyReports.class);

    private final String addresses;
    private final boolean secure;
    private final @Nullable String notifySocket;
    private final ProcessExit exit;

    /** Creates the events of a server. {@code notifySocket} is null if systemd expects no message. */
    ReadyReports(List<HttpUrl> urls, @Nullable String notifySocket, ProcessExit exit) {
        this.addresses = urls.stream().map(HttpUrl::authority).collect(Collectors.joining(", "));
        this.secure = urls.stream().anyMatch(HttpUrl::secure);
        this.notifySocket = notifySocket;
        this.exit = exit;
    }

    /** Logs the line of etcd 3.3, which does not need a leader. Cluster launchers start the next member after it. */
    void listening() {
        LOG.info("listening for client requests on {}", addresses);
    }

    /** Logs the lines of etcd 3.5 and 3.4. */
    @Override
    public void serving() {
        // The end-to-end tests of etcd 3.4 wait for these two lines.
        LOG.info("published local member to cluster through raft");
        LOG.info("enabled capabilities for version {} of the etcd API", ApiVersion.CLUSTER);
        LOG.info("serving client traffic {}", secure ? "securely" : "insecurely, because no client URL uses https");
        LOG.info("serving {}client requests on {}", secure ? "" : "insecure ", addresses);
        if (notifySocket != null) {
            SystemdNotification.ready(notifySocket);
        }
    }

    @Override
    public void leader(String leader, long term) {}

    @Override
    public void removed() {
        exit.request(ExitCode.REMOVED);
    }

    @Override
    public void failed(Throwable cause) {
        exit.request(ExitCode.NODE_FAILED);
    }
}
