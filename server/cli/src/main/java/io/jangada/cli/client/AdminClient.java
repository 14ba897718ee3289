package io.jangada.cli.client;

import io.jangada.cli.client.EndpointLoop.Retry;
import io.jangada.etcd.admin.AdminGrpc;
import io.jangada.etcd.admin.ChangeRequest;
import io.jangada.etcd.admin.ChangeResponse;
import io.jangada.etcd.admin.EndLeaseWaitRequest;
import io.jangada.etcd.admin.EndLeaseWaitResponse;
import io.jangada.etcd.admin.FullBackupRequest;
import io.jangada.etcd.admin.FullBackupResponse;
import io.jangada.etcd.admin.MemberState;
import io.jangada.etcd.admin.StateRequest;
import io.jangada.etcd.admin.StateResponse;
import io.jangada.etcd.admin.TransferRequest;
import io.jangada.etcd.admin.TransferResponse;
import io.jangada.etcd.admin.UsageRequest;
import io.jangada.etcd.admin.UsageResponse;
import io.jangada.server.client.ServerEndpoint;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Reads and changes the membership, and transfers leadership. Not thread-safe.
 *
 * <p>All calls throw {@link ClientException}.
 */
public final class AdminClient {
    private final EndpointLoop endpoints;

    public AdminClient(List<ServerEndpoint> endpoints) {
        this.endpoints = new EndpointLoop(endpoints);
    }

    /** Returns the state of the first member that answers. */
    public StateResponse state() {
        return call(stub -> stub.state(StateRequest.getDefaultInstance()), Retry.IF_UNAVAILABLE);
    }

    /** Returns the usage of the keys on the first member that answers. */
    public UsageResponse usage(UsageRequest request) {
        return call(stub -> stub.usage(request), Retry.IF_UNAVAILABLE);
    }

    /** Returns the member with this name. If there is none, returns the member with this hexadecimal ID. */
    public MemberState find(String nameOrId) {
        List<MemberState> members = state().getMembership().getMembersList();
        if (members.stream().filter(member -> member.getName().equals(nameOrId)).count() > 1) {
            throw new ClientException(
                    ClientException.Kind.FAILED,
                    "Several members have the name '" + nameOrId + "'. Use the ID that 'jangada member list' prints.");
        }
        return members.stream()
                .filter(member -> member.getName().equals(nameOrId))
                .findFirst()
                .or(() -> members.stream()
                        .filter(member -> isId(nameOrId) && member.getId() == HexFormat.fromHexDigitsToLong(nameOrId))
                        .findFirst())
                .orElseThrow(() -> new ClientException(
                        ClientException.Kind.FAILED,
                        "The cluster has no member '" + nameOrId + "'. Its members are "
                                + members.stream().map(AdminClient::nameOf).collect(Collectors.joining(", "))
                                + "."));
    }

    /** Returns the name of the member, or its ID if it never started and so has no name. */
    public static String nameOf(MemberState member) {
        return member.getName().isEmpty() ? Long.toHexString(member.getId()) : member.getName();
    }

    private static boolean isId(String text) {
        return text.matches("[0-9a-fA-F]{1,16}");
    }

    /** Starts a full backup if the ticket is 0, and returns its progress. */
    public FullBackupResponse fullBackup(long ticket) {
        return call(
                stub -> stub.fullBackup(
                        FullBackupRequest.newBuilder().setTicket(ticket).build()),
                Retry.never(""));
    }

    /** Ends the wait for the holders of leases from before a restore or recovery. */
    public EndLeaseWaitResponse endLeaseWait() {
        return call(
                stub -> stub.endLeaseWait(EndLeaseWaitRequest.getDefaultInstance()),
                Retry.never(". Repeat the command."));
    }

    /** Changes the membership. */
    public ChangeResponse change(ChangeRequest request) {
        return call(
                stub -> stub.change(request),
                Retry.never(". The outcome is unknown: check 'jangada member list' before you repeat the change."));
    }

    /**
     * Transfers leadership.
     *
     * @param target the ID of the next leader, or 0 for the voter with the most complete log
     */
    public TransferResponse transfer(long target) {
        TransferRequest request = TransferRequest.newBuilder().setTarget(target).build();
        return call(
                stub -> stub.transfer(request),
                Retry.never(". Check with 'jangada status' which member is the leader."));
    }

    private <T> T call(Function<AdminGrpc.AdminBlockingStub, T> action, Retry retry) {
        return endpoints.first(retry, endpoint -> action.apply(endpoint.admin()));
    }
}
