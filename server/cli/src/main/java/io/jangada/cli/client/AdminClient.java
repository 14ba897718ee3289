package io.jangada.cli.client;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.etcd.admin.AdminGrpc;
import io.jangada.etcd.admin.ChangeRequest;
import io.jangada.etcd.admin.ChangeResponse;
import io.jangada.etcd.admin.FullBackupRequest;
import io.jangada.etcd.admin.FullBackupResponse;
import io.jangada.etcd.admin.MemberState;
import io.jangada.etcd.admin.StateRequest;
import io.jangada.etcd.admin.StateResponse;
import io.jangada.etcd.admin.TransferRequest;
import io.jangada.etcd.admin.TransferResponse;
import io.jangada.etcd.admin.UsageRequest;
import io.jangada.etcd.admin.UsageResponse;
import io.jangada.server.client.CallProblem;
import io.jangada.server.client.ServerEndpoint;
import io.jangada.server.net.ServerError;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Reads and changes the membership, and transfers leadership. Tries the next endpoint if a server cannot be reached, is
 * a learner, or is not the leader and the request needs the leader. Not thread-safe.
 *
 * <p>All calls throw {@link ClientException}.
 */
public final class AdminClient {
    private static final Set<String> WRONG_SERVER = Set.of(
            ServerError.REBUILDING.text(),
            ServerError.BEHIND_FULL_DISK.text(),
            ServerError.NOT_FOR_LEARNERS.text(),
            ServerError.NOT_LEADER.text());

    private final List<ServerEndpoint> endpoints;

    public AdminClient(List<ServerEndpoint> endpoints) {
        this.endpoints = List.copyOf(endpoints);
    }

    /** Returns the state of the first member that answers. */
    public StateResponse state() {
        return call(stub -> stub.state(StateRequest.getDefaultInstance()), "");
    }

    /** Returns the usage of the keys on the first member that answers. */
    public UsageResponse usage(UsageRequest request) {
        return call(stub -> stub.usage(request), "");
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
                "");
    }

    /** Changes the membership. */
    public ChangeResponse change(ChangeRequest request) {
        return call(
                stub -> stub.change(request),
                ". The outcome is unknown: check 'jangada member list' before you repeat the change.");
    }

    /**
     * Transfers leadership.
     *
     * @param target the ID of the next leader, or 0 for the voter with the most complete log
     */
    public TransferResponse transfer(long target) {
        TransferRequest request = TransferRequest.newBuilder().setTarget(target).build();
        return call(stub -> stub.transfer(request), ". Check with 'jangada status' which member is the leader.");
    }

    private <T> T call(Function<AdminGrpc.AdminBlockingStub, T> action, String adviceIfUnknown) {
        List<String> problems = new ArrayList<>();
        List<String> unreachable = new ArrayList<>();
        boolean reached = false;
        for (ServerEndpoint endpoint : endpoints) {
            try {
                return action.apply(endpoint.admin());
            } catch (StatusRuntimeException e) {
                String text = String.valueOf(e.getStatus().getDescription());
                if (CallProblem.neverSent(e)) {
                    problems.add(endpoint + ": " + CallProblem.unreachable(e));
                    unreachable.add(CallProblem.unreachable(endpoint, e));
                } else if (WRONG_SERVER.contains(text)) {
                    reached = true;
                    problems.add(endpoint + ": " + text);
                } else {
                    throw failed(endpoint, e, adviceIfUnknown);
                }
            }
        }
        if (reached) {
            throw new ClientException(
                    ClientException.Kind.FAILED,
                    "No endpoint can execute the request: " + String.join("; ", problems)
                            + ". Name the leader with --endpoints; for membership changes, any voter will do.");
        }
        throw ClientException.unreachable(unreachable);
    }

    private static ClientException failed(ServerEndpoint endpoint, StatusRuntimeException e, String adviceIfUnknown) {
        Status.Code code = e.getStatus().getCode();
        if (code == Status.Code.UNIMPLEMENTED) {
            return new ClientException(
                    ClientException.Kind.FAILED,
                    endpoint + " does not know this request: it is not a Jangada server, or an older version.");
        }
        boolean late = code == Status.Code.DEADLINE_EXCEEDED;
        String text = late ? endpoint + " did not answer in time (--timeout)" : CallProblem.message(endpoint, e);
        boolean unknown = late
                || CallProblem.lostConnection(e)
                || text.equals(ServerError.TIMED_OUT.text())
                || text.equals(ServerError.LEADER_FAILED.text())
                || text.equals(ServerError.STOPPED.text());
        return new ClientException(
                ClientException.Kind.FAILED, text + " (" + code + ")" + (unknown ? adviceIfUnknown : ""));
    }
}
