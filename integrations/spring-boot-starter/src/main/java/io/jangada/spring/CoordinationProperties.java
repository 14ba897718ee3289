package io.jangada.spring;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties of the coordination. The node of a member has those of {@link JangadaProperties}.
 *
 * @param enabled Whether to start a Coordination if jangada-coordination is on the class path.
 * @param alone Whether this instance is its own group in memory, for development. It excludes all addresses.
 * @param connectTo Addresses (host:port) at which the members serve clients. Makes this instance a remote client,
 *     unless it is in jangada-group.members.
 * @param serveClients Address (host:port) at which this member accepts remote clients.
 * @param clientPortOffset Distance from each port in jangada-group.members to the port for remote clients. 0 opens
 *     none.
 * @param instanceName Name of this instance in lists and logs. The default is the process id and the host name.
 * @param timeToLive Time after which the group takes the locks of this instance if it gets no renewal.
 * @param requestTimeout Longest wait for an answer of the group.
 * @param gracePeriod Longest wait for holders of locks and for scheduled runs at shutdown.
 * @param newGroupWait Time for which a new group grants no locks. The default is the longest time to live.
 * @param roles Roles of Spring Integration for which this instance is a candidate and publishes leader events.
 */
@ConfigurationProperties(prefix = CoordinationProperties.PREFIX, ignoreUnknownFields = false)
record CoordinationProperties(
        @DefaultValue("true") boolean enabled,
        @DefaultValue("false") boolean alone,
        @DefaultValue List<String> connectTo,
        @Nullable String serveClients,
        @DefaultValue("100") int clientPortOffset,
        @Nullable String instanceName,
        @DefaultValue("10s") Duration timeToLive,
        @DefaultValue("10s") Duration requestTimeout,
        @DefaultValue("10s") Duration gracePeriod,
        @Nullable Duration newGroupWait,
        @DefaultValue List<String> roles,
        @Nullable ClientTls clientTls) {
    static final String PREFIX = "jangada-coordination";

    /**
     * The files for mutual TLS between remote clients and members.
     *
     * @param bundle Name of an SSL bundle with a keystore and a truststore, instead of the files.
     * @param certificate PEM file with the certificate chain of this instance.
     * @param key PEM file with the private key of this instance.
     * @param authorities PEM file with the authorities that sign the certificates of the other side.
     */
    record ClientTls(
            @Nullable String bundle,
            @Nullable String certificate,
            @Nullable String key,
            @Nullable String authorities) {}
}
