package io.jangada.cli;

import io.jangada.cli.client.ClusterClient;
import io.jangada.cli.output.MessageJson;
import io.jangada.etcd.rpc.AlarmMember;
import io.jangada.etcd.rpc.AlarmRequest;
import io.jangada.etcd.rpc.AlarmRequest.AlarmAction;
import io.jangada.etcd.rpc.AlarmResponse;
import io.jangada.server.command.ExitCode;
import picocli.CommandLine.Command;

/** {@code jangada alarm disarm}. */
@Command(
        name = "disarm",
        description = "Disarms all alarms of the cluster and prints them. An alarm whose cause remains returns soon.")
final class AlarmDisarmCommand extends ClientCommand {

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
