package io.jangada.transport;

import io.jangada.core.model.NodeId;
import io.jangada.transport.address.SocketPath;
import io.jangada.transport.tls.CertificateText;
import io.jangada.transport.tls.HostNames;
import io.jangada.transport.tls.TlsSetup;
import io.jangada.transport.tls.Validity;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the certificate of a connection belongs to the node that uses it. Each method returns the reason for
 * a refusal, which says what to do, or null.
 */
final class PeerCertificates {
    /** The start of the URIs that restrict a certificate to some members. */
    static final String MEMBER_URI = "jangada:member:";

    private static final int URI = 6;
    private static final List<String> SERVER_PURPOSES = List.of("1.3.6.1.5.5.7.3.1", "2.5.29.37.0");

    private final TlsSetup credentials;
    private final PeerTls settings;
    private final MemberDirectory directory;

    PeerCertificates(TlsSetup credentials, PeerTls settings, MemberDirectory directory) {
        this.credentials = credentials;
        this.settings = settings;
        this.directory = directory;
    }

    /**
     * Checks the certificate of a dialer.
     *
     * @param host its host, if the membership does not contain it
     */
    @Nullable
    String problemOfDialer(Channel channel, NodeId peer, String host) {
        SslHandler handler = channel.pipeline().get(SslHandler.class);
        if (handler == null) {
            return settings.acceptsPlainText()
                    ? null
                    : "it does not use TLS, but this node requires it; configure TLS on " + nameOf(peer)
                            + " with the same secret or authority. If it runs release 0.7.0, or until all have the"
                            + " secret, call acceptPlainText() on the other nodes; for certificates,"
                            + " PeerTls.withPlainText(true)";
        }
        if (!credentials.isMutual()) {
            return null;
        }
        X509Certificate[] chain = chain(handler);
        if (chain.length == 0) {
            return "it has sent no certificate; configure the certificate of " + nameOf(peer);
        }
        String expired = Validity.problemOfSession(handler.engine().getSession(), Instant.now());
        if (expired != null) {
            return expired;
        }
        try {
            credentials.requireTrusted(chain);
            List<String> purposes = chain[0].getExtendedKeyUsage();
            if (!settings.hasClientCertificate()
                    && purposes != null
                    && purposes.stream().noneMatch(SERVER_PURPOSES::contains)) {
                return CertificateText.describe(chain[0]) + " is only for clients, not for nodes; use one for clients"
                        + " and servers, or configure a separate client certificate on all nodes";
            }
        } catch (CertificateException e) {
            return TransportContext.describe(e);
        }
        return problemOfMember(channel, peer, host);
    }

    /**
     * Checks that a verified certificate belongs to this member and has not been revoked since its connection was
     * opened.
     *
     * @param host its host, if the membership does not contain it
     */
    @Nullable
    String problemOfMember(Channel channel, NodeId peer, String host) {
        SslHandler handler = channel.pipeline().get(SslHandler.class);
        if (handler == null || !credentials.isMutual()) {
            return null;
        }
        String revoked = revoked(channel);
        if (revoked != null || credentials.isSecret()) {
            return revoked;
        }
        X509Certificate certificate = chain(handler)[0];
        String unwanted = settings.problemOf(certificate);
        if (unwanted != null) {
            return unwanted;
        }
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return problemOfNames(certificate, names == null ? List.of() : names, peer, host);
        } catch (CertificateException e) {
            return CertificateText.describe(certificate) + " has damaged names; create it again";
        }
    }

    private @Nullable String problemOfNames(
            X509Certificate certificate, Collection<List<?>> names, NodeId peer, String host) {
        var known = directory.addressOf(peer);
        String wanted = known == null ? host : SocketPath.hostOf(known);
        List<String> hosts = new ArrayList<>(List.of(wanted));
        directory.alternativesOf(peer).forEach(address -> hosts.add(SocketPath.hostOf(address)));
        if (names.stream().noneMatch(name -> hosts.stream().anyMatch(own -> HostNames.isHost(name, own)))) {
            return CertificateText.describe(certificate) + " is not valid for '" + wanted + "', the host of "
                    + nameOf(peer)
                    + ", but only for " + describe(names)
                    + "; create one with this host as a subject alternative name, or correct the address of the node";
        }
        List<String> members = names.stream()
                .filter(name ->
                        name.get(0).equals(URI) && String.valueOf(name.get(1)).startsWith(MEMBER_URI))
                .map(name -> String.valueOf(name.get(1)).substring(MEMBER_URI.length()))
                .toList();
        List<String> accepted = new ArrayList<>(List.of(peer.toString()));
        String memberName = settings.memberName(directory.textOf(peer));
        if (memberName != null) {
            accepted.add(memberName);
        }
        // A name that is not known yet is checked when the membership contains it.
        boolean unknown = !directory.isMember(peer) || "".equals(memberName);
        return members.isEmpty() || unknown || members.stream().anyMatch(accepted::contains)
                ? null
                : CertificateText.describe(certificate) + " belongs to " + String.join(", ", members) + " ("
                        + MEMBER_URI + "), not to node " + String.join(" or ", accepted)
                        + "; give each node its own certificate. With a list of members, omit that URI";
    }

    /** Checks that a verified certificate is valid for the host that a node without an id has connected to. */
    static @Nullable String problemOfHost(X509Certificate certificate, String host) {
        try {
            Collection<List<?>> found = certificate.getSubjectAlternativeNames();
            Collection<List<?>> names = found == null ? List.of() : found;
            return names.stream().anyMatch(name -> HostNames.isHost(name, host))
                    ? null
                    : CertificateText.describe(certificate) + " is not valid for '" + host + "', but only for "
                            + describe(names) + "; use one of these hosts in the address of the node";
        } catch (CertificateException e) {
            return CertificateText.describe(certificate) + " has damaged names; create it again";
        }
    }

    /** Checks that no certificate of a connection has been revoked since it was opened. */
    @Nullable
    String revoked(Channel channel) {
        SslHandler handler = channel.pipeline().get(SslHandler.class);
        return handler == null
                ? null
                : credentials.revocationOf(handler.engine().getSession());
    }

    private static String nameOf(NodeId peer) {
        return peer.isNone() ? "the new node" : "node " + peer;
    }

    private static X509Certificate[] chain(SslHandler handler) {
        return TlsSetup.certificatesOf(handler.engine().getSession());
    }

    private static String describe(Collection<List<?>> names) {
        return names.isEmpty()
                ? "no host"
                : names.stream()
                        .map(name -> CertificateText.quoted(name.get(1)))
                        .collect(Collectors.joining(", "));
    }
}
