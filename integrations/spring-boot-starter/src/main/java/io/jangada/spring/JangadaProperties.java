package io.jangada.spring;

import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * The properties of the node. IDEs show these descriptions as plain text.
 *
 * @param enabled Whether to start a node for the StateMachine bean.
 * @param id Identity of this node, a key of jangada.members. Required without jangada-group.members.
 * @param members Address (host:port) of each initial member by its identity, including this node.
 * @param directory Folder for the log and the snapshots of this node. Required.
 * @param listen Address (host:port) to listen on, if it differs from the one in jangada.members.
 * @param secret File with the secret that members, clients and administrators prove. Required beyond loopback
 *     addresses.
 * @param insecure Whether to use plain text and check no caller, instead of a secret or TLS.
 * @param acceptPlainText Whether to accept plain text too, while a running group gets a secret.
 * @param cluster Identity of the cluster, the same on all nodes.
 * @param join Whether a new node waits until a running group adds it.
 * @param requestTimeout Time after which a command or read fails.
 * @param shutdownTimeout Longest wait for open commands and the leadership transfer at shutdown. 0 skips both.
 * @param leaseReads Whether to enable reads with the level LEASE. The same on all nodes.
 * @param clockDriftPercent Largest difference between the speeds of two clocks that lease reads tolerate, 0 to 50.
 * @param diskReserve Free space below which the node rejects commands.
 */
@ConfigurationProperties(prefix = "jangada", ignoreUnknownFields = false)
record JangadaProperties(
        @DefaultValue("true") boolean enabled,
        @Nullable Long id,
        @Nullable Map<Long, String> members,
        @Nullable String directory,
        @Nullable String listen,
        @Nullable String secret,
        @DefaultValue("false") boolean insecure,
        @DefaultValue("false") boolean acceptPlainText,
        @DefaultValue("1") long cluster,
        @DefaultValue("false") boolean join,
        @DefaultValue("5s") Duration requestTimeout,
        @DefaultValue("10s") Duration shutdownTimeout,
        @DefaultValue("false") boolean leaseReads,
        @DefaultValue("10") int clockDriftPercent,
        @DefaultValue("256MB") DataSize diskReserve,
        @DefaultValue Times timing,
        @DefaultValue Snapshots snapshots,
        @Nullable Tls tls) {

    /**
     * The times of the protocol.
     *
     * @param heartbeatInterval Time between heartbeats of the leader. The same on all nodes.
     * @param electionTimeout Shortest time without a leader before an election. The longest is twice as long.
     */
    record Times(
            @DefaultValue("50ms") Duration heartbeatInterval,
            @DefaultValue("500ms") Duration electionTimeout) {}

    /**
     * The policy for snapshots.
     *
     * @param everyEntries Number of entries after which the node takes a snapshot.
     * @param everyBytes Size of the entries after which the node takes a snapshot.
     * @param retained Number of snapshots to keep.
     */
    record Snapshots(
            @DefaultValue("100000") long everyEntries,
            @DefaultValue("64MB") DataSize everyBytes,
            @DefaultValue("2") int retained) {}

    /**
     * The files for TLS between the nodes.
     *
     * @param bundle Name of an SSL bundle with a keystore and a truststore, instead of the files.
     * @param certificate PEM file with the certificate chain of this node.
     * @param key PEM file with the private key of this node.
     * @param authorities PEM file with the authorities that sign the certificates of the nodes.
     */
    record Tls(
            @Nullable String bundle,
            @Nullable String certificate,
            @Nullable String key,
            @Nullable String authorities) {}
}
