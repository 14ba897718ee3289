package io.jangada.cli.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.etcd.admin.MemberReport;
import io.jangada.etcd.admin.MemberState;
import io.jangada.etcd.admin.StateRequest;
import io.jangada.etcd.admin.StateResponse;
import io.jangada.etcd.rpc.StatusRequest;
import io.jangada.server.client.ServerEndpoint;
import io.jangada.server.config.HttpUrl;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The reports of all members of a cluster.
 *
 * @param named the outcomes at the endpoints of the command
 * @param others the reports of the remaining members, by their names
 * @param silent the members without a report
 */
public record ClusterReports(
        EndpointLoop.Outcomes<MemberReport> named, Map<String, MemberReport> others, List<MemberState> silent) {

    /**
     * Asks the endpoints. One of them asks the remaining members over the peer ports, because their client URLs may be
     * unreachable from here. A member that does not answer there is asked at its client URLs.
     */
    public static ClusterReports of(List<ServerEndpoint> endpoints) {
        EndpointLoop.Outcomes<MemberReport> named = new EndpointLoop(endpoints).each("", ClusterReports::ask);
        ClusterReports all = new ClusterReports(named, new LinkedHashMap<>(), new ArrayList<>());
        endpoints.stream()
                .filter(endpoint -> all.stateAt(endpoint).hasMembership())
                .max(Comparator.comparingLong(endpoint -> all.stateAt(endpoint).getCommitIndex()))
                .ifPresent(all::addOthers);
        return all;
    }

    private StateResponse stateAt(ServerEndpoint endpoint) {
        return named.answers()
                .getOrDefault(endpoint.toString(), MemberReport.getDefaultInstance())
                .getState();
    }

    private void addOthers(ServerEndpoint newest) {
        List<MemberState> missing = stateAt(newest).getMembership().getMembersList().stream()
                .filter(member -> named.answers().values().stream().noneMatch(report -> idOf(report) == member.getId()))
                .toList();
        Map<Long, MemberReport> relayed = missing.isEmpty() ? Map.of() : relayedBy(newest);
        for (MemberState member : missing) {
            Optional.ofNullable(relayed.get(member.getId()))
                    .or(() -> askDirectly(member, newest))
                    .ifPresentOrElse(
                            report -> others.put(AdminClient.nameOf(member), report), () -> silent.add(member));
        }
    }

    private static Map<Long, MemberReport> relayedBy(ServerEndpoint endpoint) {
        Map<Long, MemberReport> reports = new HashMap<>();
        try {
            StateRequest request =
                    StateRequest.newBuilder().setWithReports(true).build();
            for (ByteString bytes : endpoint.admin().state(request).getReportsList()) {
                MemberReport report = MemberReport.parseFrom(bytes);
                reports.put(idOf(report), report);
            }
        } catch (StatusRuntimeException | InvalidProtocolBufferException e) {
            // The caller asks these members directly, or reports them as silent.
            reports.clear();
        }
        return reports;
    }

    private Optional<MemberReport> askDirectly(MemberState member, ServerEndpoint model) {
        List<ServerEndpoint> untried = member.getClientUrlsList().stream()
                .flatMap(url -> model.at(HttpUrl.parse(url)).stream())
                .filter(endpoint -> !named.problems().containsKey(endpoint.toString()))
                .toList();
        try {
            return untried.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new EndpointLoop(untried)
                                    .first(EndpointLoop.Retry.IF_UNAVAILABLE, ClusterReports::ask))
                            .filter(report -> idOf(report) == member.getId());
        } catch (ClientException e) {
            return Optional.empty();
        }
    }

    private static MemberReport ask(ServerEndpoint endpoint) {
        MemberReport.Builder report =
                MemberReport.newBuilder().setStatus(endpoint.maintenance().status(StatusRequest.getDefaultInstance()));
        try {
            report.setState(endpoint.admin().state(StateRequest.getDefaultInstance()));
        } catch (StatusRuntimeException e) {
            // Another server with the etcd API, such as etcd, has a status but no state.
            if (e.getStatus().getCode() != Status.Code.UNIMPLEMENTED) {
                throw e;
            }
        }
        return report.build();
    }

    private static long idOf(MemberReport report) {
        return report.getStatus().getHeader().getMemberId();
    }
}
