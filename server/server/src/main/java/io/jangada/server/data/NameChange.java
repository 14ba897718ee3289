package io.jangada.server.data;

import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.server.cluster.Identity;
import io.jangada.server.cluster.Member;
import io.jangada.server.cluster.MovedMembers;
import io.jangada.server.config.PeerTlsSettings;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.StartException;
import io.jangada.storage.ForcedMembership;
import io.jangada.transport.tls.PemFile;
import io.jangada.transport.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.security.cert.CertificateParsingException;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Distinguishes a member with a new name from a server that has the folder of another member, or a copy of it. Two
 * servers with one identity would break the cluster.
 *
 * @param known the identity in the folder, whose name differs from the configured one
 */
record NameChange(ServerConfig config, Identity known) {
    private static final String MEMBER_URI = "jangada:member:";

    /**
     * Returns the identity with the configured name.
     *
     * @throws StartException if this server may be another member, or if the others would reject the name
     */
    Identity apply(DataFolder folder) throws IOException {
        MembershipAt stored = Files.isDirectory(folder.log())
                ? ForcedMembership.describe(folder.log()).membership()
                : null;
        Membership members = stored == null ? known.initial() : stored.membership();
        String obstacle = obstacle(members);
        if (obstacle != null) {
            throw new StartException("the data folder " + config.dataDir() + " (--data-dir) belongs to the member '"
                    + known.name() + "', which cannot take the name '" + config.name() + "' (--name): " + obstacle
                    + ". If this server is that member, start it with --name " + known.name()
                    + ". Otherwise set --data-dir to the folder of '" + config.name() + "'");
        }
        return new Identity(known.cluster(), known.self(), config.name(), known.token(), known.initial());
    }

    private @Nullable String obstacle(Membership members) throws IOException {
        if (config.members().stream().anyMatch(member -> member.name().equals(known.name()))) {
            return "--initial-cluster lists both names";
        }
        if (members.members().stream()
                .anyMatch(id -> !id.equals(known.self())
                        && Member.of(id, members).name().equals(config.name()))) {
            return "another member has that name";
        }
        if (members.members().equals(List.of(known.self()))) {
            return null;
        }
        if (!new MovedMembers(config).isReachable(known.self(), members)) {
            return "the cluster does not know it at " + config.advertisePeerUrl()
                    + ". Change the peer URL first, and the name in a second restart";
        }
        PeerTlsSettings tls = config.security().peers();
        return tls == null || (acceptsBothNames(tls.files()) && acceptsBothNames(tls.client()))
                ? null
                : "the other members would reject its certificate. For the change, it needs both URIs " + MEMBER_URI
                        + known.name() + " and " + MEMBER_URI + config.name() + ", or no such URI";
    }

    /** The others compare a certificate with the name in the membership, which changes only after the start. */
    private boolean acceptsBothNames(@Nullable TlsFiles files) throws IOException {
        try {
            Collection<List<?>> all = files == null
                    ? null
                    : PemFile.read(files.certificates()).certificates().get(0).getSubjectAlternativeNames();
            List<String> names = all == null
                    ? List.of()
                    : all.stream()
                            .map(name -> String.valueOf(name.get(1)))
                            .filter(name -> name.startsWith(MEMBER_URI))
                            .map(name -> name.substring(MEMBER_URI.length()))
                            .toList();
            return names.isEmpty()
                    || names.contains(known.self().toString())
                    || (names.contains(known.name()) && names.contains(config.name()));
        } catch (CertificateParsingException e) {
            throw new IOException("the peer certificate has damaged names. Create it again", e);
        }
    }
}
