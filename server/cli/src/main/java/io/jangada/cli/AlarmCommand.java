package io.jangada.cli;

import io.jangada.cli.client.ClusterClient;
import io.jangada.cli.client.EndpointLoop;
import io.jangada.cli.output.MessageJson;
import io.jangada.etcd.rpc.AlarmMember;
import io.jangada.etcd.rpc.AlarmRequest;
import io.jangada.etcd.rpc.AlarmRequest.AlarmAction;
import io.jangada.etcd.rpc.AlarmResponse;
import io.jangada.server.command.ExitCode;
import java.util.LinkedHashSet;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code jangada alarm}. */
@Command(
        name = "alarm",
        description = {
            "Lists and disarms the alarms of the servers.",
            "%nNOSPACE: a store exceeds its quota, or a disk is nearly full. The alarm ends when there is space.",
            "%nCORRUPT: a server has other data than the majority and serves no keys. Replace that member.%n"
        })
final class AlarmCommand extends CommandGroup {

    static CommandLine commandLine() {
        return new CommandLine(new AlarmCommand())
                .addSubcommand("list", new AlarmListCommand())
                .addSubcommand("disarm", new AlarmDisarmCommand());
    }

    /**
     * {@code jangada alarm list}. Only the server itself knows that its disk is nearly full, so all endpoints are
     * asked.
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
    static final class AlarmListCommand extends ClientCommand {

        @Override
        public Integer call() {
            AlarmResponse.Builder answer = AlarmResponse.newBuilder();
            Set<AlarmMember> alarms = new LinkedHashSet<>();
            EndpointLoop.Outcomes<AlarmResponse> outcomes = new EndpointLoop(endpoints())
                    .each("", endpoint -> endpoint.maintenance().alarm(AlarmRequest.getDefaultInstance()));
            for (AlarmResponse response : outcomes.answers().values()) {
                answer.setHeader(response.getHeader());
                alarms.addAll(response.getAlarmsList());
            }
            if (isJson()) {
                out().println(MessageJson.of(answer.addAllAlarms(alarms)));
            } else {
                alarms.forEach(alarm -> out().println(text(alarm)));
            }
            outcomes.problems().forEach((address, problem) -> err().println(address + ": " + problem));
            return outcomes.problems().isEmpty() ? ExitCode.OK : ExitCode.FAILED;
        }

        /** Returns the line that etcdctl prints for this alarm. */
        static String text(AlarmMember alarm) {
            return "memberID:" + Long.toUnsignedString(alarm.getMemberID()) + " alarm:" + alarm.getAlarm();
        }
    }

    /** {@code jangada alarm disarm}. */
    @Command(
            name = "disarm",
            description =
                    "Disarms all alarms of the cluster and prints them. An alarm whose cause remains returns soon.")
    static final class AlarmDisarmCommand extends ClientCommand {

        @Override
        public Integer call() {
            ClusterClient client = clusterClient();
            AlarmResponse active = client.alarm(AlarmRequest.getDefaultInstance());
            AlarmResponse.Builder answer = AlarmResponse.newBuilder().setHeader(active.getHeader());
            // etcd disarms only one alarm per request.
            for (AlarmMember alarm : active.getAlarmsList()) {
                AlarmRequest disarm = AlarmRequest.newBuilder()
                        .setAction(AlarmAction.DEACTIVATE)
                        .setMemberID(alarm.getMemberID())
                        .setAlarm(alarm.getAlarm())
                        .build();
                answer.addAllAlarms(client.alarm(disarm).getAlarmsList());
            }
            if (isJson()) {
                out().println(MessageJson.of(answer));
            } else {
                answer.getAlarmsList().forEach(alarm -> out().println(AlarmListCommand.text(alarm)));
            }
            return ExitCode.OK;
        }
    }
}
