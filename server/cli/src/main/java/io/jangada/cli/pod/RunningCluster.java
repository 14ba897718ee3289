package io.jangada.cli.pod;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.cli.client.ClientException;
import io.jangada.cli.client.EndpointLoop;
import io.jangada.cli.client.EndpointLoop.Retry;
import io.jangada.etcd.admin.AdminGrpc;
import io.jangada.etcd.admin.ChangeRequest;
import io.jangada.etcd.admin.ChangeResponse;
import io.jangada.etcd.rpc.ClusterGrpc;
import io.jangada.etcd.rpc.Member;
import io.jangada.etcd.rpc.MemberListRequest;
import io.jangada.etcd.rpc.MemberListResponse;
import io.jangada.server.client.EndpointConnection;
import io.jangada.server.client.ServerEndpoint;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A connection to a cluster, and its members as a majority has confirmed them. Each attempt of a pod has a new
 * connection, so that the service of Kubernetes selects a server that is ready.
 */
final class RunningCluster implements AutoCloseable {
    private final ServerEndpoint endpoint;
    private final EndpointConnection connection;
    private final MemberListResponse list;

    private RunningCluster(ServerEndpoint endpoint) {
        this.endpoint = endpoint;
        this.connection = endpoint.connect();
        try {
            this.list = ClusterGrpc.newBlockingStub(connection.channel())
                    .withDeadlineAfter(endpoint.timeout().toMillis(), TimeUnit.MILLISECONDS)
                    .memberList(
                            MemberListRequest.newBuilder().setLinearizable(true).build());
        } catch (RuntimeException e) {
            connection.close();
            throw e;
        }
    }

    /** Connects to the first endpoint that lists the members. */
    static RunningCluster at(List<ServerEndpoint> endpoints) throws IOException {
        try {
            return new EndpointLoop(endpoints)
                    .first(new Retry(EnumSet.allOf(Status.Code.class), ""), RunningCluster::new);
        } catch (ClientException e) {
            throw new IOException("no cluster with a majority answers (" + e.problem() + ")", e);
        }
    }

    long id() {
        return list.getHeader().getClusterId();
    }

    List<Member> members() {
        return list.getMembersList();
    }

    /** Adds a member that votes when it has caught up, and returns its ID. */
    long add(String name, String peerUrl) throws IOException {
        return change(
                        "add " + name,
                        ChangeRequest.newBuilder()
                                .setKind(ChangeRequest.Kind.ADD_VOTER)
                                .setName(name)
                                .addPeerUrls(peerUrl))
                .getId();
    }

    /** Removes a member. The cluster rejects this if no majority of the remaining voters is reachable. */
    void remove(Member member) throws IOException {
        change(
                "remove " + member.getName(),
                ChangeRequest.newBuilder().setKind(ChangeRequest.Kind.REMOVE).setId(member.getID()));
    }

    private ChangeResponse change(String action, ChangeRequest.Builder request) throws IOException {
        try {
            return AdminGrpc.newBlockingStub(connection.channel())
                    .withDeadlineAfter(endpoint.timeout().toMillis(), TimeUnit.MILLISECONDS)
                    .change(request.build());
        } catch (StatusRuntimeException e) {
            throw new IOException("cannot " + action + ": " + EndpointLoop.describe(endpoint, e), e);
        }
    }

    @Override
    public void close() {
        connection.close();
    }
}
