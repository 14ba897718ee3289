package io.jangada.server;

import static java.util.Objects.requireNonNull;

import io.jangada.Jangada;
import io.jangada.LocalNetwork;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.backup.write.ArchiveSettings;
import io.jangada.backup.write.RecordingStore;
import io.jangada.core.config.Limits;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.model.KvResponse;
import io.jangada.node.SnapshotPolicy;
import io.jangada.server.auth.NameCheck;
import io.jangada.server.cluster.DamageWatch;
import io.jangada.server.cluster.Identity;
import io.jangada.server.cluster.Member;
import io.jangada.server.cluster.MemberAddress;
import io.jangada.server.cluster.MovedMembers;
import io.jangada.server.config.HttpUrl;
import io.jangada.server.config.PeerTlsSettings;
import io.jangada.server.config.SecuritySettings;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.ServerLimits;
import io.jangada.server.data.ServerData;
import io.jangada.transport.PeerTls;
import io.jangada.transport.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Opens the store of a server and starts its Raft node.
 *
 * @param network connects the members if they run in this JVM; null if they use TCP
 * @param tls how this member connects to others; null with a secret or without TLS
 */
record NodeFactory(
        ServerConfig config,
        ServerData data,
        Identity identity,
        @Nullable LocalNetwork network,
        @Nullable PeerTls tls) {

    /** Entries that stay longer survive collections, and the heap fills with them after the log has dropped them. */
    private static final long TAIL_BYTES = 8L << 20;

    /** A running node with its store, and what records its changes for an archive. Close the node first. */
    record Started(KeyValueStore store, @Nullable RecordingStore recording, RaftNode<KvResponse> node) {}

    /**
     * Starts the node. If the store turns out to be damaged, replaces the store and tries once more.
     *
     * @param whenDisowned gets the reason if other members reject this node
     */
    Started start(Consumer<String> whenDisowned) throws IOException {
        try {
            return start(data.openStore(identity), whenDisowned);
        } catch (RuntimeException e) {
            data.reportDamage(DamageWatch.damageOf(e).orElseThrow(() -> e));
            return start(data.openStore(identity), whenDisowned);
        }
    }

    /** Starts the node. If that fails, closes the store. */
    private Started start(KeyValueStore store, Consumer<String> whenDisowned) throws IOException {
        ArchiveSettings archive = config.archive();
        RecordingStore recording = null;
        try {
            store.responses().enable();
            recording = archive == null ? null : new RecordingStore(store, archive);
            return new Started(store, recording, startNode(recording == null ? store : recording, whenDisowned));
        } catch (Throwable e) {
            if (recording != null) {
                recording.close();
            }
            store.close();
            throw e;
        }
    }

    private RaftNode<KvResponse> startNode(StateMachine<KvResponse> store, Consumer<String> whenDisowned)
            throws IOException {
        SnapshotLimits limits = SnapshotLimits.DEFAULT;
        MovedMembers moved = new MovedMembers(config);
        Jangada<KvResponse> node = Jangada.builder(store)
                .cluster(identity.cluster())
                .self(identity.self(), config.advertisePeerUrl().address())
                .membership(identity.initial())
                .addressReader(text -> MemberAddress.tryParse(text)
                        .map(address -> Stream.of(
                                        moved.peerUrls(address.name(), address.peerUrls()), address.previousUrls())
                                .flatMap(List::stream)
                                .map(HttpUrl::address)
                                .collect(Collectors.joining(",")))
                        .orElse(null))
                .whenDisowned(whenDisowned)
                .timing(config.timing())
                .limits(limitsForHeap())
                .requestTimeout(config.limits().requestTimeout())
                .snapshots(new SnapshotPolicy(
                        config.storage().count(), config.storage().bytes()))
                .retainedSnapshots(config.storage().retained())
                .snapshotLimits(new SnapshotLimits(
                        config.storage().catchUpEntries(), limits.maxChunkBytes(), limits.bytesPerSecond()));
        nameFurtherMembers(node);
        data.placeLog(node);
        if (network != null) {
            node.network(network);
        } else {
            node.listen(config.listenPeerUrl().address());
            config.listenPeerUrls().stream().skip(1).forEach(url -> node.alsoListen(url.address()));
            if (tls != null) {
                node.tls(tls);
            } else {
                node.protectLike(config.security()::peerProtection);
            }
        }
        RaftNode<KvResponse> started = node.start();
        moved.warnIfUnreachable(identity.self(), started.status().raft().currentMembership());
        return started;
    }

    /** Members that were added only to the settings may have bootstrapped a second cluster, so the node asks them. */
    private void nameFurtherMembers(Jangada<?> node) {
        if (!config.joins() && !identity.initial().isNone() && config.members().size() > 1) {
            Membership named = Identity.ofFounder(config).initial();
            List<Member> first = identity.initial().members().stream()
                    .map(id -> Member.of(id, identity.initial()))
                    .toList();
            for (NodeId id : named.members()) {
                Member member = Member.of(id, named);
                // A member that has changed its name still has its address.
                boolean known = first.stream()
                        .anyMatch(other -> other.name().equals(member.name())
                                || other.peerUrls().stream()
                                        .anyMatch(member.peerUrls().get(0)::hasAddressOf));
                if (!known
                        && !member.name().equals(config.name())
                        && !identity.initial().isMember(id)) {
                    node.peer(id, member.peerUrls().get(0).address());
                }
            }
        }
    }

    /**
     * Returns the default limits, with fewer entries in memory if the heap is small. The size of commands does not
     * depend on a setting, because a member must replicate the requests that others accept.
     */
    private static Limits limitsForHeap() {
        Limits usual = Limits.DEFAULT;
        long share = Runtime.getRuntime().maxMemory() / 30;
        return usual.withMaxCommandBytes(ServerLimits.MAX_REQUEST_BYTES)
                .withMaxInflightBytes(Math.min(usual.maxInflightBytes(), share))
                .withMaxTailBytes(Math.min(TAIL_BYTES, share));
    }

    /** Returns how this member connects to others; null with a secret or without TLS. */
    static @Nullable PeerTls peerTls(SecuritySettings security) {
        PeerTlsSettings settings = security.peers();
        if (settings == null || settings.secret() != null) {
            return null;
        }
        TlsFiles files = settings.files();
        PeerTls tls = files == null
                ? PeerTls.withoutAuthentication()
                : PeerTls.ofFiles(files.certificates(), files.key(), requireNonNull(files.authorities()));
        Path revocations = files == null ? null : files.revocations();
        if (revocations != null) {
            tls = tls.withRevocations(revocations);
        }
        TlsFiles client = settings.client();
        if (client != null) {
            tls = tls.withClientCertificate(client.certificates(), client.key());
        }
        return tls.withPlainText(settings.plainText())
                .withCertificateCheck(new NameCheck(security.allowedPeers())::problemOf)
                .withMemberNames(text ->
                        MemberAddress.tryParse(text).map(MemberAddress::name).orElse(null));
    }
}
