package io.jangada.cli;

import io.jangada.cli.client.AdminClient;
import io.jangada.cli.client.ClusterReports;
import io.jangada.cli.client.ErrorAdvice;
import io.jangada.cli.output.JsonOutput;
import io.jangada.cli.output.StatusTable;
import io.jangada.etcd.admin.MemberReport;
import io.jangada.etcd.admin.MemberState;
import io.jangada.etcd.admin.StateResponse;
import io.jangada.etcd.rpc.StatusResponse;
import io.jangada.server.client.ServerEndpoint;
import io.jangada.server.command.ExitCode;
import io.jangada.server.config.HttpUrl;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code jangada status}: prints the state of each member, and judges the cluster. */
@Command(
        name = "status",
        description = "Prints the state of all members and the progress of the followers. One endpoint is enough.",
        exitCodeList = {
            "0:every endpoint and voter answered, no member has a problem, and their shared settings are equal",
            "1:an endpoint or voter is silent, a member has a problem, or the shared settings differ",
            "2:the command line is wrong",
            "3:no server can be reached"
        })
final class StatusCommand extends ClientCommand {
    @Option(names = "--ignore-settings", description = "Succeed although settings differ, during a rolling change.")
    private boolean ignoreSettings;

    private final Map<String, StatusResponse> answers = new LinkedHashMap<>();
    private final Map<String, StateResponse> states = new LinkedHashMap<>();
    private final Map<String, String> problems = new LinkedHashMap<>();

    @Override
    public Integer call() {
        List<ServerEndpoint> endpoints = endpoints();
        ClusterReports reports = ClusterReports.of(endpoints);
        reports.named().answers().forEach(this::add);
        problems.putAll(reports.named().problems());
        if (isJson()) {
            out().println(JsonOutput.statuses(answers, states));
        }
        List<String> rows = new ArrayList<>();
        endpoints.forEach(endpoint -> rows.add(endpoint.toString()));
        reports.others().forEach((name, report) -> {
            rows.add("(" + name + ")");
            add("(" + name + ")", report);
        });
        for (MemberState member : reports.silent()) {
            String row = "(" + AdminClient.nameOf(member) + ")";
            rows.add(row);
            problems.put(row, "this " + (votes(member) ? "voter" : "learner") + " is silent. Check that it runs");
        }
        StateResponse newest = states.values().stream()
                .max(Comparator.comparingLong(state -> state.getMembership().getIndex()))
                .orElse(StateResponse.getDefaultInstance());
        List<String> differences = newest.getDifferentSettingsList();
        if (isJson()) {
            printProblems(differences);
        } else {
            printTables(rows, differences);
        }
        newest.getUnusedAddressesList().forEach(err()::println);
        problems.values().stream()
                .map(ErrorAdvice::of)
                .distinct()
                .flatMap(String::lines)
                .forEach(err()::println);
        boolean healthy = reports.named().problems().isEmpty()
                && reports.silent().stream().noneMatch(StatusCommand::votes)
                && newest.getUnusedAddressesCount() == 0
                && (ignoreSettings || differences.isEmpty())
                && states.values().stream().noneMatch(state -> StatusTable.hasProblem(state.getArchive()))
                && answers.values().stream().allMatch(answer -> answer.getErrorsCount() == 0);
        return healthy ? ExitCode.OK : ExitCode.FAILED;
    }

    private void add(String row, MemberReport report) {
        answers.put(row, report.getStatus());
        if (report.hasState()) {
            states.put(row, report.getState());
        }
    }

    private static boolean votes(MemberState member) {
        return member.getVoter() || member.getOutgoing();
    }

    private void printProblems(List<String> differences) {
        problems.forEach((row, problem) -> err().println(row + ": " + problem));
        answers.forEach((row, answer) -> answer.getErrorsList().forEach(error -> err().println(row + ": " + error)));
        states.forEach((row, state) -> {
            if (StatusTable.hasProblem(state.getArchive())) {
                err().println(row + ": the continuous backup is late or fails. "
                        + state.getArchive().getProblem());
            }
        });
        differences.forEach(err()::println);
    }

    private void printTables(List<String> rows, List<String> differences) {
        StatusTable.endpoints(rows, answers, states, problems).lines().forEach(out()::println);
        StateResponse any = states.values().stream().findFirst().orElse(StateResponse.getDefaultInstance());
        StatusTable.alarms(answers.values(), any).forEach(out()::println);
        StatusTable.archive(states.values()).forEach(out()::println);
        states.values().stream()
                .filter(state -> state.getLeader() == state.getHeader().getMemberId())
                .forEach(state -> StatusTable.followers(state).forEach(out()::println));
        if (!differences.isEmpty()) {
            out().println("");
            differences.forEach(out()::println);
            out().println("Give all members the same settings. 'jangada server --check' prints those of one.");
        }
        String open = openToOthers(any);
        if (!open.isEmpty()) {
            out().println("without TLS for other machines: " + open);
        }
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
