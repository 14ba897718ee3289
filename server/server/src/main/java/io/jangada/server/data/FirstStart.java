package io.jangada.server.data;

import io.jangada.core.model.Membership;
import io.jangada.server.cluster.Identity;
import io.jangada.server.cluster.Member;
import io.jangada.server.config.HttpUrl;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.StartException;
import io.jangada.transport.PeerTls;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Determines the identity of a server. It is in the data folder after the first start. At the first start, it comes
 * from the configuration or, if the server joins a running cluster, from that cluster's members.
 */
final class FirstStart {
    private static final Logger LOG = LoggerFactory.getLogger(FirstStart.class);

    private FirstStart() {}

    /**
     * Returns the identity and stores it in the folder at the first start.
     *
     * @param tls how this server connects to members; null without TLS
     * @throws StartException if it cannot be determined
     */
    static Identity identity(ServerConfig config, DataFolder folder, @Nullable PeerTls tls) throws IOException {
        IdentityFile file = new IdentityFile(folder.path());
        Optional<Identity> known;
        try {
            known = file.read();
        } catch (IOException e) {
            // The access to the folder is checked, so the content is the cause, and a restart cannot help.
            throw new StartException("cannot start member " + config.name() + ": " + e.getMessage());
        }
        if (known.isPresent()) {
            if (!known.get().token().equals(config.clusterToken())) {
                LOG.info("the cluster keeps its token: --initial-cluster-token has no effect after the first start");
            }
            Identity identity = withCurrentName(config, folder, known.get());
            warnOfOtherMembers(config, identity);
            return identity;
        }
        if (Files.exists(folder.path().resolve(ServerConfig.RESTORING))) {
            throw new StartException("a restore into the data folder " + config.dataDir() + " (--data-dir) was"
                    + " interrupted. Repeat 'jangada snapshot restore', or delete the folder to start without data");
        }
        boolean old = Files.exists(folder.log());
        Identity identity =
                config.joins() && !old ? new ClusterJoin(config, tls).identity() : Identity.ofFounder(config);
        file.write(identity);
        return identity;
    }

    private static Identity withCurrentName(ServerConfig config, DataFolder folder, Identity known) throws IOException {
        if (known.name().equals(config.name())) {
            return known;
        }
        Identity renamed = new NameChange(config, known).apply(folder);
        new IdentityFile(folder.path()).write(renamed);
        LOG.info("the member {} changes its name from '{}' to '{}'", known.self(), known.name(), config.name());
        return renamed;
    }

    /** After the first start, the members are in the log, so changing this option has no effect. */
    private static void warnOfOtherMembers(ServerConfig config, Identity known) {
        Membership first = known.initial();
        if (config.joins()
                || config.membersMoved()
                || first.isNone()
                || config.members().size() == 1) {
            return;
        }
        Membership named = Identity.ofFounder(config).initial();
        if (!addresses(named).equals(addresses(first))) {
            LOG.warn(
                    "the data folder was created for a cluster of {}, but --initial-cluster contains {}. The option"
                            + " has no effect after the first start. Change the members with 'jangada member'",
                    describe(first),
                    describe(named));
        }
    }

    /**
     * Returns the addresses of all members. They stay the same when a cluster moves from http to https, when a member
     * gets another name, and when a restore gives its members other ids.
     */
    private static Set<String> addresses(Membership membership) {
        return membership.members().stream()
                .map(node -> Member.of(node, membership))
                .flatMap(member -> member.peerUrls().stream().map(HttpUrl::address))
                .collect(Collectors.toSet());
    }

    private static String describe(Membership membership) {
        return membership.members().stream()
                .map(node -> ForcedRecovery.describe(Member.of(node, membership)))
                .collect(Collectors.joining(", "));
    }
}
