package io.jangada.cli;

import io.grpc.StatusRuntimeException;
import io.jangada.cli.client.ClientException;
import io.jangada.cli.output.MessageJson;
import io.jangada.etcd.rpc.AlarmMember;
import io.jangada.etcd.rpc.AlarmRequest;
import io.jangada.etcd.rpc.AlarmResponse;
import io.jangada.server.client.CallProblem;
import io.jangada.server.client.ServerEndpoint;
import io.jangada.server.command.ExitCode;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;

/**
 * {@code jangada alarm list}. Only the server itself knows that its disk is nearly full, so all endpoints are asked.
 */
@Command(
        name = "list",
        description = "Lists the alarms of all endpoints. Prints nothing if there are none.",
        exitCodeList = {
            "0:every endpoint answered",
            "1:an endpoint did not answer",
            "2:the command line is wrong",
            "3:no server can be reached"
        })
final class AlarmListCommand extends ClientCommand {

    @Override
    public Integer call() {
        AlarmResponse.Builder answer = AlarmResponse.newBuilder();
        Set<AlarmMember> alarms = new LinkedHashSet<>();
        List<String> unreachable = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        List<ServerEndpoint> endpoints = endpoints();
        for (ServerEndpoint endpoint : endpoints) {
            try {
                AlarmResponse response = endpoint.maintenance().alarm(AlarmRequest.getDefaultInstance());
                answer.setHeader(response.getHeader());
                alarms.addAll(response.getAlarmsList());
            } catch (StatusRuntimeException e) {
                if (CallProblem.neverSent(e)) {
                    unreachable.add(CallProblem.unreachable(endpoint, e));
                    problems.add(endpoint + ": " + CallProblem.unreachable(e));
                } else {
                    problems.add(endpoint + ": " + CallProblem.message(endpoint, e) + " ("
                            + e.getStatus().getCode() + ")");
                }
            }
        }
        if (unreachable.size() == endpoints.size()) {
            throw ClientException.unreachable(unreachable);
        }
        if (isJson()) {
            out().println(MessageJson.of(answer.addAllAlarms(alarms)));
        } else {
            alarms.forEach(alarm -> out().println(text(alarm)));
        }
        problems.forEach(err()::println);
        return problems.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
    }

    /** Returns the line that etcdctl prints for this alarm. */
    static String text(AlarmMember alarm) {
        return "memberID:" + Long.toUnsignedString(alarm.getMemberID()) + " alarm:" + alarm.getAlarm();
    }
}
