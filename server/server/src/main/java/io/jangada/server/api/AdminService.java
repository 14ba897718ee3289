package io.jangada.server.api;

import com.google.protobuf.ByteString;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.jangada.api.DiskStatus;
import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.api.error.ChangeRefusedException;
import io.jangada.api.error.TransferFailedException;
import io.jangada.api.internal.MemberReports;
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
import io.jangada.etcd.admin.LogoutRequest;
import io.jangada.etcd.admin.LogoutResponse;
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
import io.jangada.kv.UsageQuery;
import io.jangada.kv.model.RecoveryRequest;
import io.jangada.kv.model.RestoreState;
import io.jangada.server.api.call.Backend;
import io.jangada.server.api.call.StoreReads;
import io.jangada.server.api.call.UnaryCall;
import io.jangada.server.api.message.EtcdHeaders;
import io.jangada.server.auth.AccessControl;
import io.jangada.server.auth.Caller;
import io.jangada.server.auth.Logouts;
import io.jangada.server.cluster.ClusterView;
import io.jangada.server.cluster.Member;
import io.jangada.server.cluster.MemberAddress;
import io.jangada.server.cluster.MemberChanges;
import io.jangada.server.cluster.MembershipRequests;
import io.jangada.server.cluster.Writes.Kind;
import io.jangada.server.config.HttpUrl;
import io.jangada.server.config.ProductVersion;
import io.jangada.server.config.Setting;
import io.jangada.server.config.Settings;
import io.jangada.server.net.ExplainedException;
import io.jangada.server.net.MembershipErrors;
import io.jangada.server.net.ServerError;
import io.jangada.server.net.ServerException;
import java.time.Duration;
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
final class AdminService {
    /** The time after which a member that sends no report counts as silent. */
    private static final long REPORT_NANOS = 2_000_000_000;

    private final Backend backend;
    private final Commands commands;
    private final RaftNode<?> node;
    private final ClusterView clusterView;
    private final MembershipRequests membership;
    private final AccessControl access;
    private final EtcdHeaders headers;
    private final StoreReads reads;
    private final KeyUsage usage;
    private final KeyValueStore store;
    private final @Nullable ArchiveThreads archive;
    private final Map<Setting, Settings.Given> settings;

    AdminService(Backend backend, EtcdHeaders headers, Commands commands, KeyUsage usage) {
        this.backend = backend;
        this.commands = commands;
        this.node = backend.node();
        this.clusterView = backend.clusterView();
        this.membership = backend.membership();
        this.access = backend.access();
        this.headers = headers;
        this.usage = usage;
        this.store = backend.store();
        this.archive = backend.archive();
        this.settings = backend.settings();
        this.reads = new StoreReads(backend.readPool());
    }

    ServerServiceDefinition definition() {
        return new ServiceMethods(backend, AdminGrpc.getServiceDescriptor())
                .waiting(AdminGrpc.getStateMethod(), "state", this::state)
                .unary(AdminGrpc.getFullBackupMethod(), "full backup", this::fullBackup)
                .unary(AdminGrpc.getEndLeaseWaitMethod(), "end of the wait", this::endLeaseWait)
                .unary(AdminGrpc.getLogoutMethod(), "logout", this::logout)
                .unary(AdminGrpc.getUsageMethod(), "usage", this::usage)
                .unary(AdminGrpc.getChangeMethod(), "membership change", this::change)
                .unary(AdminGrpc.getTransferMethod(), "transfer", this::transfer)
                .build();
    }

    void state(StateRequest request, UnaryCall<StateResponse> call) {
        if (request.getWithReports() && node instanceof MemberReports members) {
            long limitNanos = Math.max(1, Math.min(REPORT_NANOS, (call.deadlineNanos() - call.nanoTime()) / 2));
            reads.sendAfterChange(call, members.collectReports(Duration.ofNanos(limitNanos)), reports -> {
                StateResponse.Builder state = state().toBuilder();
                reports.values().forEach(report -> state.addReports(ByteString.copyFrom(report)));
                return state.build();
            });
        } else {
            reads.sendNow(call, StoreReads.whole(this::state));
        }
    }

    StateResponse state() {
        NodeStatus status = node.status();
        RaftStatus raft = status.raft();
        StateResponse.Builder state = StateResponse.newBuilder();
        if (archive != null) {
            state.setArchive(describe(archive.status()));
        }
        Membership.Builder members = describe(raft.membership()).toBuilder();
        if (!backend.rebuild().mayAnswer() && !access.state().isEnabled()) {
            // This member may not know yet that the caller needs a user. The other fields are in its metrics too.
            members.getMembersBuilderList()
                    .forEach(member -> member.clearPeerUrls().clearClientUrls());
        }
        return state.setHeader(headers.at(0, status))
                .setRole(clusterView.isLearner() ? "LEARNER" : raft.role().name())
                .setLeader(raft.leader().value())
                .setFirstIndex(raft.firstIndex())
                .setLastIndex(raft.lastIndex())
                .setCommitIndex(raft.commitIndex())
                .setAppliedIndex(status.appliedIndex())
                .setSnapshotIndex(raft.snapshotIndex())
                .setMembership(members)
                .setDisk(describe(status.disk()))
                .setVersion(ProductVersion.CURRENT.number())
                .setIndexBytes(store.indexBytes())
                .setIndexLimitBytes(backend.writes().quota().limitBytes())
                .addAllUnusedAddresses(clusterView.settings().unusedAddresses())
                .addAllDifferentSettings(clusterView.settings().differences())
                .build();
    }

    void logout(LogoutRequest request, UnaryCall<LogoutResponse> call) {
        access.requireUser(call.caller());
        call.replyAfter(
                call.readBarrier()
                        .thenApplyAsync(index -> Logouts.of(call.caller(), access), call.eventLoop())
                        .thenCompose(end -> commands.propose(end, Caller.SERVER, call.eventLoop())),
                ended -> LogoutResponse.newBuilder()
                        .setHeader(headers.at(ended.revision()))
                        .build());
    }

    void fullBackup(FullBackupRequest request, UnaryCall<FullBackupResponse> call) {
        call.asRoot(() -> {
            NodeId keeper =
                    clusterView.settings().archiveKeeper(node.status().raft().leader());
            if (!keeper.equals(clusterView.self())) {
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

    void endLeaseWait(EndLeaseWaitRequest request, UnaryCall<EndLeaseWaitResponse> call) {
        call.asRoot(() -> {
            RestoreState state = store.restoreState();
            if (state.waitSeconds() == 0) {
                call.reply(EndLeaseWaitResponse::getDefaultInstance);
                return;
            }
            RecoveryRequest end = new RecoveryRequest.EndWait(state.epochIndex());
            call.replyAfter(
                    backend.writes().submit(end, Kind.OWN, call.deadlineNanos(), call.eventLoop()),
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

    void usage(UsageRequest request, UnaryCall<UsageResponse> call) {
        UsageQuery query = UsageMessages.query(request);
        call.concerns(query.range());
        // Clients without the permission must not fill the queue.
        access.require(call.caller(), query.range());
        reads.sendLarge(call, meter -> {
            // The scan can take most of the call's time, so a wait for memory must come before it.
            meter.accept(UsageMessages.maxResponseBytes(query));
            return UsageMessages.response(usage.measure(call.caller(), query, call.deadlineNanos()), headers);
        });
    }

    void change(ChangeRequest request, UnaryCall<ChangeResponse> call) {
        call.asRoot(() -> {
            boolean adds = switch (request.getKind()) {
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
            reads.sendAfterChange(
                    call,
                    explained(done),
                    now -> ChangeResponse.newBuilder()
                            .setHeader(headers.at(0))
                            .setId(subject.value())
                            .setMembership(describe(now))
                            .putAllSettings(adds ? givenSettings() : Map.of())
                            .build());
        });
    }

    private Map<String, String> givenSettings() {
        Map<String, String> given = new HashMap<>(Map.of(Setting.NAME.key(), Setting.NAME.defaultText()));
        settings.forEach((setting, value) -> given.put(setting.key(), value.value()));
        given.remove(Setting.INITIAL_CLUSTER_TOKEN.key());
        return given;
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

    void transfer(TransferRequest request, UnaryCall<TransferResponse> call) {
        call.asRoot(() -> call.replyAfter(
                explained(membership.transfer(new NodeId(request.getTarget()), call.deadlineNanos(), call.eventLoop())),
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
