package io.jangada.cli;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.cli.client.ClientException;
import io.jangada.cli.output.JsonOutput;
import io.jangada.cli.output.StatusTable;
import io.jangada.etcd.admin.StateRequest;
import io.jangada.etcd.admin.StateResponse;
import io.jangada.etcd.rpc.StatusRequest;
import io.jangada.etcd.rpc.StatusResponse;
import io.jangada.server.client.CallProblem;
import io.jangada.server.client.ServerEndpoint;
import io.jangada.server.command.ExitCode;
import io.jangada.server.config.HttpUrl;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/** {@code jangada status}: prints the state of each endpoint. */
@Command(
        name = "status",
        description = "Prints the state of each endpoint and the progress of the followers.",
        exitCodeList = {
            "0:every endpoint answered and reports no problem",
            "1:an endpoint did not answer or reports a problem, such as a missing leader",
            "2:the command line is wrong",
            "3:no server can be reached"
        })
final class StatusCommand extends ClientCommand {

    @Override
    public Integer call() {
        Map<String, StatusResponse> answers = new LinkedHashMap<>();
        Map<String, StateResponse> states = new LinkedHashMap<>();
        Map<String, String> problems = new LinkedHashMap<>();
        List<String> unreachable = new ArrayList<>();
        List<ServerEndpoint> endpoints = endpoints();
        for (ServerEndpoint endpoint : endpoints) {
            String address = endpoint.toString();
            try {
                answers.put(address, endpoint.maintenance().status(StatusRequest.getDefaultInstance()));
                states.put(address, endpoint.admin().state(StateRequest.getDefaultInstance()));
            } catch (StatusRuntimeException e) {
                if (answers.containsKey(address) && e.getStatus().getCode() == Status.Code.UNIMPLEMENTED) {
                    // Another server with the etcd API, such as etcd: it has a status, but no state.
                    continue;
                }
                if (CallProblem.neverSent(e)) {
                    unreachable.add(CallProblem.unreachable(endpoint, e));
                }
                problems.put(
                        address,
                        CallProblem.neverSent(e)
                                ? CallProblem.unreachable(e)
                                : CallProblem.message(endpoint, e) + " ("
                                        + e.getStatus().getCode() + ")");
            }
        }
        if (answers.isEmpty() && unreachable.size() == endpoints.size()) {
            throw ClientException.unreachable(unreachable);
        }
        if (isJson()) {
            out().println(JsonOutput.statuses(answers, states));
            problems.forEach((address, problem) -> err().println(address + ": " + problem));
        } else {
            List<String> addresses =
                    endpoints.stream().map(ServerEndpoint::toString).toList();
            StatusTable.endpoints(addresses, answers, states, problems).lines().forEach(out()::println);
            StateResponse any = states.values().stream().findFirst().orElse(StateResponse.getDefaultInstance());
            StatusTable.alarms(answers.values(), any).forEach(out()::println);
            StatusTable.archive(states.values()).forEach(out()::println);
            states.values().stream()
                    .filter(state -> state.getLeader() == state.getHeader().getMemberId())
                    .forEach(state -> StatusTable.followers(state).forEach(out()::println));
            states.values().stream()
                    .findFirst()
                    .map(StatusCommand::openToOthers)
                    .filter(urls -> !urls.isEmpty())
                    .ifPresent(urls -> out().println("without TLS for other machines: " + urls));
        }
        boolean healthy = problems.isEmpty()
                && states.values().stream().noneMatch(state -> StatusTable.hasProblem(state.getArchive()))
                && answers.values().stream().allMatch(answer -> answer.getErrorsCount() == 0);
        return healthy ? ExitCode.OK : ExitCode.FAILED;
    }

    private static String openToOthers(StateResponse state) {
        return state.getMembership().getMembersList().stream()
                .flatMap(
                        member -> Stream.concat(member.getPeerUrlsList().stream(), member.getClientUrlsList().stream()))
                .map(HttpUrl::parse)
                .filter(url -> !url.secure() && !url.isLoopback())
                .map(HttpUrl::toString)
                .collect(Collectors.joining(", "));
    }
}
