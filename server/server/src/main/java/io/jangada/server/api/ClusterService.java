package io.jangada.server.api;

import com.google.protobuf.MessageLite;
import io.grpc.ServerServiceDefinition;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.etcd.rpc.ClusterGrpc;
import io.jangada.etcd.rpc.Member;
import io.jangada.etcd.rpc.MemberAddRequest;
import io.jangada.etcd.rpc.MemberAddResponse;
import io.jangada.etcd.rpc.MemberListRequest;
import io.jangada.etcd.rpc.MemberListResponse;
import io.jangada.etcd.rpc.MemberPromoteRequest;
import io.jangada.etcd.rpc.MemberPromoteResponse;
import io.jangada.etcd.rpc.MemberRemoveRequest;
import io.jangada.etcd.rpc.MemberRemoveResponse;
import io.jangada.etcd.rpc.MemberUpdateRequest;
import io.jangada.etcd.rpc.MemberUpdateResponse;
import io.jangada.server.api.call.Backend;
import io.jangada.server.api.call.StoreReads;
import io.jangada.server.api.call.UnaryCall;
import io.jangada.server.api.message.EtcdHeaders;
import io.jangada.server.cluster.ClusterView;
import io.jangada.server.cluster.MemberAddress;
import io.jangada.server.cluster.MemberChanges;
import io.jangada.server.cluster.MembershipRequests;
import io.jangada.server.config.HttpUrl;
import java.util.List;
import java.util.function.Supplier;

/** The Cluster service: lists the members and changes them. Learners reject its calls ({@link Gate}). */
final class ClusterService {
    private final ClusterView clusterView;
    private final MembershipRequests membership;
    private final EtcdHeaders headers;
    private final StoreReads reads;

    ClusterService(Backend backend, EtcdHeaders headers) {
        this.clusterView = backend.clusterView();
        this.membership = backend.membership();
        this.headers = headers;
        this.reads = new StoreReads(backend.readPool());
    }

    ServerServiceDefinition definition(Backend backend) {
        return new ServiceMethods(backend, ClusterGrpc.getServiceDescriptor())
                .unary(ClusterGrpc.getMemberListMethod(), "member list", this::memberList)
                .unary(ClusterGrpc.getMemberAddMethod(), "member add", this::memberAdd)
                .unary(ClusterGrpc.getMemberRemoveMethod(), "member remove", this::memberRemove)
                .unary(ClusterGrpc.getMemberUpdateMethod(), "member update", this::memberUpdate)
                .unary(ClusterGrpc.getMemberPromoteMethod(), "member promote", this::memberPromote)
                .build();
    }

    void memberList(MemberListRequest request, UnaryCall<MemberListResponse> call) {
        if (!request.getLinearizable()) {
            reads.sendNow(call, StoreReads.whole(this::list));
            return;
        }
        call.whenCurrent(() -> reads.send(call, StoreReads.whole(this::list)));
    }

    private MemberListResponse list() {
        return MemberListResponse.newBuilder()
                .setHeader(headers.at(0))
                .addAllMembers(members())
                .build();
    }

    /**
     * Adds a member and completes when the new membership is committed. A new voter is started later and votes only
     * after it has received the state.
     */
    void memberAdd(MemberAddRequest request, UnaryCall<MemberAddResponse> call) {
        call.asRoot(() -> {
            List<HttpUrl> urls = MemberChanges.peerUrls(request.getPeerURLsList());
            MemberAddress address = new MemberAddress("", urls, List.of());
            NodeId id = MemberChanges.newIdentity();
            MembershipRequests.Plan plan = request.getIsLearner()
                    ? now -> MemberChanges.addLearner(now.membership(), id, address)
                    : now -> MemberChanges.addVoter(now.membership(), id, address);
            reads.sendAfterChange(
                    call,
                    membership.add(id, plan, call.deadlineNanos(), call.eventLoop()),
                    now -> MemberAddResponse.newBuilder()
                            .setHeader(headers.at(0))
                            .setMember(describe(id, now.membership()))
                            .addAllMembers(members(now.membership()))
                            .build());
        });
    }

    void memberRemove(MemberRemoveRequest request, UnaryCall<MemberRemoveResponse> call) {
        NodeId id = new NodeId(request.getID());
        change(
                call,
                now -> MemberChanges.remove(now.membership(), id),
                () -> MemberRemoveResponse.newBuilder()
                        .setHeader(headers.at(0))
                        .addAllMembers(members())
                        .build());
    }

    void memberUpdate(MemberUpdateRequest request, UnaryCall<MemberUpdateResponse> call) {
        NodeId id = new NodeId(request.getID());
        change(
                call,
                now -> MemberChanges.move(now.membership(), id, MemberChanges.peerUrls(request.getPeerURLsList())),
                () -> MemberUpdateResponse.newBuilder()
                        .setHeader(headers.at(0))
                        .addAllMembers(members())
                        .build());
    }

    void memberPromote(MemberPromoteRequest request, UnaryCall<MemberPromoteResponse> call) {
        NodeId id = new NodeId(request.getID());
        change(
                call,
                now -> MemberChanges.promote(now.membership(), id),
                () -> MemberPromoteResponse.newBuilder()
                        .setHeader(headers.at(0))
                        .addAllMembers(members())
                        .build());
    }

    private <T extends MessageLite> void change(UnaryCall<T> call, MembershipRequests.Plan plan, Supplier<T> answer) {
        call.asRoot(() -> reads.sendAfterChange(
                call, membership.change(plan, call.deadlineNanos(), call.eventLoop()), now -> answer.get()));
    }

    private List<Member> members() {
        return members(clusterView.currentMembership());
    }

    private static List<Member> members(Membership membership) {
        return membership.members().stream().map(id -> describe(id, membership)).toList();
    }

    private static Member describe(NodeId id, Membership membership) {
        var member = io.jangada.server.cluster.Member.of(id, membership);
        return Member.newBuilder()
                .setID(id.value())
                .setName(member.name())
                .addAllPeerURLs(texts(member.peerUrls()))
                .addAllClientURLs(texts(member.clientUrls()))
                .setIsLearner(member.learner())
                .build();
    }

    private static List<String> texts(List<HttpUrl> urls) {
        return urls.stream().map(HttpUrl::toString).toList();
    }
}
