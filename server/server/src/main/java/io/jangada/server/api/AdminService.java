package io.jangada.server.api;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.jangada.api.DiskStatus;
import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.api.error.ChangeRefusedException;
import io.jangada.api.error.TransferFailedException;
import io.jangada.backup.write.ArchiveStatus;
import io.jangada.backup.write.ArchiveThreads;
import io.jangada.core.RaftStatus;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.PeerProgress;
import io.jangada.etcd.admin.AdminGrpc;
import io.jangada.etcd.admin.Archive;
import io.jangada.etcd.admin.ChangeRequest;
import io.jangada.etcd.admin.ChangeResponse;
import io.jangada.etcd.admin.Disk;
import io.jangada.etcd.admin.EndLeaseWaitRequest;
import io.jangada.etcd.admin.EndLeaseWaitResponse;
import io.jangada.etcd.admin.FullBackupRequest;
import io.jangada.etcd.admin.FullBackupResponse;
import io.jangada.etcd.admin.MemberState;
import io.jangada.etcd.admin.Membership;
import io.jangada.etcd.admin.Progress;
import io.jangada.etcd.admin.StateRequest;
import io.jangada.etcd.admin.StateResponse;
import io.jangada.etcd.admin.TransferRequest;
import io.jangada.etcd.admin.TransferResponse;
import io.jangada.etcd.admin.UsageRequest;
import io.jangada.etcd.admin.UsageResponse;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.KvCommands;
import io.jangada.kv.UsageQuery;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.model.RecoveryRequest;
import io.jangada.kv.model.RestoreState;
import io.jangada.server.api.call.Backend;
import io.jangada.server.api.call.RootCalls;
import io.jangada.server.api.call.StoreReads;
import io.jangada.server.api.call.UnaryCall;
import io.jangada.server.api.message.EtcdHeaders;
import io.jangada.server.auth.AccessControl;
import io.jangada.server.cluster.ClusterRequests;
import io.jangada.server.cluster.ClusterView;
import io.jangada.server.cluster.IndexQuota;
import io.jangada.server.cluster.Member;
import io.jangada.server.cluster.MemberAddress;
import io.jangada.server.cluster.MemberChanges;
import io.jangada.server.cluster.MembershipRequests;
import io.jangada.server.config.HttpUrl;
import io.jangada.server.config.ProductVersion;
import io.jangada.server.config.ServerLimits;
import io.jangada.server.net.ExplainedException;
import io.jangada.server.net.MembershipErrors;
import io.jangada.server.net.ServerError;
import io.jangada.server.net.ServerException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * The gRPC service for operations of Jangada's command line that the etcd API does not have. Error texts contain
 * advice.
 */
final class AdminService extends AdminGrpc.AdminImplBase {
    private final RaftNode<?> node;
    private final ClusterView clusterView;
    private final MembershipRequests membership;
    private final AccessControl access;
    private final RootCalls asRoot;
    private final EtcdHeaders headers;
    private final ServerLimits limits;
    private final StoreReads reads;
    private final KeyUsage usage;
    private final KeyValueStore store;
    private final IndexQuota quota;
    private final ClusterRequests<KvResponse> requests;
    private final @Nullable ArchiveThreads archive;

    AdminService(Backend backend, EtcdHeaders headers, ServerLimits limits, KeyUsage usage) {
        this.node = backend.node();
        this.clusterView = backend.clusterView();
        this.membership = backend.membership();
        this.access = backend.access();
        this.asRoot = new RootCalls(backend);
        this.headers = headers;
        this.limits = limits;
        this.usage = usage;
        this.store = backend.store();
        this.archive = backend.archive();
        this.requests = backend.requests();
        this.quota = new IndexQuota(backend);
        this.reads = new StoreReads(backend.readPool());
    }

    @Override
    public void state(StateRequest request, StreamObserver<StateResponse> observer) {
        UnaryCall<StateResponse> call = UnaryCall.begin("state", observer, limits);
        reads.sendNow(call, StoreReads.whole(this::state));
    }

    private StateResponse state() {
        NodeStatus status = node.status();
        RaftStatus raft = status.raft();
        StateResponse.Builder state = StateResponse.newBuilder();
        if (archive != null) {
            state.setArchive(describe(archive.status()));
        }
        return state.setHeader(headers.at(0, status))
                .setRole(clusterView.isLearner() ? "LEARNER" : raft.role().name())
                .setLeader(raft.leader().value())
                .setFirstIndex(raft.firstIndex())
                .setLastIndex(raft.lastIndex())
                .setCommitIndex(raft.commitIndex())
                .setAppliedIndex(status.appliedIndex())
                .setSnapshotIndex(raft.snapshotIndex())
                .setMembership(describe(raft.membership()))
                .setDisk(describe(status.disk()))
                .setVersion(ProductVersion.CURRENT.number())
                .setIndexBytes(store.indexBytes())
                .setIndexLimitBytes(quota.limitBytes())
                .build();
    }

    @Override
    public void fullBackup(FullBackupRequest request, StreamObserver<FullBackupResponse> observer) {
        UnaryCall<FullBackupResponse> call = UnaryCall.begin("full backup", observer, limits);
        asRoot.run(call, () -> {
            if (!node.status().raft().leads()) {
                throw new ServerException(ServerError.NOT_LEADER);
            }
            if (archive == null) {
                throw new ExplainedException(Status.FAILED_PRECONDITION.withDescription(
                        "etcdserver: the leader has no archive. Set backup-url, or use 'jangada snapshot save'"));
            }
            long ticket = archive.requestFullBackup(request.getTicket());
            call.reply(() -> FullBackupResponse.newBuilder()
                    .setTicket(ticket)
                    .setDone(archive.hasFullBackup(ticket))
                    .setArchive(describe(archive.status()))
                    .build());
        });
    }

    @Override
    public void endLeaseWait(EndLeaseWaitRequest request, StreamObserver<EndLeaseWaitResponse> observer) {
        UnaryCall<EndLeaseWaitResponse> call = UnaryCall.begin("lease end-wait", observer, limits);
        asRoot.run(call, () -> {
            RestoreState state = store.restoreState();
            if (state.waitSeconds() == 0) {
                call.reply(EndLeaseWaitResponse::getDefaultInstance);
                return;
            }
            byte[] command = KvCommands.encode(new RecoveryRequest.EndWait(state.epochIndex()));
            call.replyAfter(
                    requests.propose(command, call.deadlineNanos(), call.eventLoop()),
                    done -> EndLeaseWaitResponse.newBuilder().setEnded(true).build());
        });
    }

    private static Archive describe(ArchiveStatus archive) {
        return Archive.newBuilder()
                .setRevision(archive.revision())
                .setNewestMomentMillis(archive.newestMomentMillis())
                .setNewestFullMillis(archive.newestFullMillis())
                .setLagMillis(archive.lagMillis())
                .setLate(archive.isLate())
                .setProblem(archive.problem())
                .setGaps(archive.gaps())
                .build();
    }

    private static Disk describe(DiskStatus disk) {
        return Disk.newBuilder()
                .setLevel(disk.space().level().name())
                .setUsableBytes(disk.space().usableBytes())
                .setReserveBytes(disk.space().reserveBytes())
                .setStalledMillis(disk.stall().forNanos() / 1_000_000)
                .setWaitingWrites(disk.stall().waitingWrites())
                .build();
    }

    @Override
    public void usage(UsageRequest request, StreamObserver<UsageResponse> observer) {
        UnaryCall<UsageResponse> call = UnaryCall.begin("usage", observer, limits);
        call.step(() -> {
            UsageQuery query = UsageMessages.query(request);
            call.concerns(query.range());
            // Clients without the permission must not fill the queue.
            access.require(call.caller(), query.range());
            reads.sendLarge(call, meter -> {
                // The scan can take most of the call's time, so a wait for memory must come before it.
                meter.accept(UsageMessages.maxResponseBytes(query));
                return UsageMessages.response(usage.measure(call.caller(), query, call.deadlineNanos()), headers);
            });
        });
    }

    @Override
    public void change(ChangeRequest request, StreamObserver<ChangeResponse> observer) {
        UnaryCall<ChangeResponse> call = UnaryCall.begin("membership change", observer, limits);
        asRoot.run(call, () -> {
            boolean adds =
                    switch (request.getKind()) {
                        case ADD_VOTER, ADD_LEARNER, REPLACE -> true;
                        case PROMOTE, DEMOTE, REMOVE -> false;
                        case UNKNOWN, UNRECOGNIZED ->
                            throw new ExplainedException(Status.INVALID_ARGUMENT.withDescription(
                                    "etcdserver: this version does not support this type of membership change."
                                            + " Upgrade the server"));
                    };
            requireUsedFields(request, adds);
            NodeId subject = adds ? MemberChanges.newIdentity() : new NodeId(request.getId());
            MembershipRequests.Plan plan = plan(request, subject);
            CompletableFuture<MembershipAt> done = adds
                    ? membership.add(subject, plan, call.deadlineNanos(), call.eventLoop())
                    : membership.change(plan, call.deadlineNanos(), call.eventLoop());
            reads.sendAfterChange(call, explained(done), now -> ChangeResponse.newBuilder()
                    .setHeader(headers.at(0))
                    .setId(subject.value())
                    .setMembership(describe(now))
                    .setStrictAuth(access.isStrict())
                    .build());
        });
    }

    private static void requireUsedFields(ChangeRequest request, boolean adds) {
        boolean unused = adds
                ? request.getId() != 0 && request.getKind() != ChangeRequest.Kind.REPLACE
                : !request.getName().isEmpty() || request.getPeerUrlsCount() > 0;
        if (unused) {
            throw new ExplainedException(
                    Status.INVALID_ARGUMENT.withDescription("etcdserver: a change of the kind " + request.getKind()
                            + " cannot have " + (adds ? "an id" : "a name or peer_urls") + ". Omit the field"));
        }
    }

    private static MembershipRequests.Plan plan(ChangeRequest request, NodeId subject) {
        return now -> {
            MembershipChange change = plan(request, subject, now.membership());
            return request.getForce() ? change.forced() : change;
        };
    }

    private static MembershipChange plan(ChangeRequest request, NodeId subject, io.jangada.core.model.Membership now) {
        return switch (request.getKind()) {
            case ADD_VOTER -> MemberChanges.addVoter(now, subject, address(request));
            case ADD_LEARNER -> MemberChanges.addLearner(now, subject, address(request));
            case REPLACE -> MemberChanges.replace(now, subject, address(request), new NodeId(request.getId()));
            case PROMOTE -> MemberChanges.promote(now, subject);
            case DEMOTE -> MemberChanges.demote(now, subject);
            case REMOVE, UNKNOWN, UNRECOGNIZED -> MemberChanges.remove(now, subject);
        };
    }

    private static MemberAddress address(ChangeRequest request) {
        List<HttpUrl> urls = MemberChanges.peerUrls(request.getPeerUrlsList());
        try {
            return new MemberAddress(request.getName(), urls, List.of());
        } catch (IllegalArgumentException e) {
            throw new ExplainedException(Status.INVALID_ARGUMENT.withDescription("etcdserver: " + e.getMessage()));
        }
    }

    @Override
    public void transfer(TransferRequest request, StreamObserver<TransferResponse> observer) {
        UnaryCall<TransferResponse> call = UnaryCall.begin("transfer", observer, limits);
        asRoot.run(
                call,
                () -> call.replyAfter(
                        explained(membership.transfer(
                                new NodeId(request.getTarget()), call.deadlineNanos(), call.eventLoop())),
                        leader -> TransferResponse.newBuilder()
                                .setHeader(headers.at(0))
                                .setLeader(leader.value())
                                .build()));
    }

    private static <T> CompletableFuture<T> explained(CompletableFuture<T> done) {
        return done.exceptionallyCompose(failure -> {
            Throwable cause =
                    failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
            if (cause instanceof ChangeRefusedException refused) {
                cause = new ExplainedException(MembershipErrors.explained(refused.reason()));
            } else if (cause instanceof TransferFailedException refused) {
                cause = new ExplainedException(MembershipErrors.explained(refused.outcome()));
            }
            return CompletableFuture.failedFuture(cause);
        });
    }

    private Membership describe(MembershipAt at) {
        Map<NodeId, PeerProgress> progress = new HashMap<>();
        node.progress().forEach(peer -> progress.put(peer.node(), peer));
        Membership.Builder described = Membership.newBuilder()
                .setIndex(at.index())
                .setJoint(at.membership().isJoint());
        for (NodeId id : at.membership().members()) {
            described.addMembers(describe(id, at.membership(), progress.get(id)));
        }
        return described.build();
    }

    private static MemberState describe(
            NodeId id, io.jangada.core.model.Membership membership, @Nullable PeerProgress progress) {
        Member known = Member.of(id, membership);
        MemberState.Builder state = MemberState.newBuilder()
                .setId(id.value())
                .setName(known.name())
                .setVoter(membership.voters().contains(id))
                .setOutgoing(membership.outgoing().contains(id))
                .setPriority(membership.infoOf(id).priority());
        known.peerUrls().forEach(url -> state.addPeerUrls(url.toString()));
        known.clientUrls().forEach(url -> state.addClientUrls(url.toString()));
        NodeId replaced = membership.promotions().get(id);
        if (replaced != null) {
            state.setPromoting(true).setReplaces(replaced.value());
        }
        if (progress != null) {
            state.setProgress(Progress.newBuilder()
                    .setState(progress.state().name())
                    .setMatchIndex(progress.matchIndex())
                    .setNextIndex(progress.nextIndex())
                    .setUnheardForMillis(progress.unheardForNanos() / 1_000_000));
        }
        return state.build();
    }
}
