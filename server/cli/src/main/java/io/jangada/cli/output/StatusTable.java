package io.jangada.cli.output;

import io.jangada.api.internal.SafeText;
import io.jangada.cli.client.AdminClient;
import io.jangada.etcd.admin.Archive;
import io.jangada.etcd.admin.MemberState;
import io.jangada.etcd.admin.Progress;
import io.jangada.etcd.admin.StateResponse;
import io.jangada.etcd.rpc.StatusResponse;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The tables of {@code jangada status}. */
public final class StatusTable {
    /** An alarm of a server: the member, the type, and the detail with the remedy. */
    private static final Pattern ALARM = Pattern.compile("^memberID:(\\d+) (alarm:\\w+) (.+)", Pattern.DOTALL);

    private StatusTable() {}

    /**
     * Returns a row for each endpoint.
     *
     * @param answers the answers by endpoint; those that did not answer have a problem instead
     * @param states the states by endpoint; servers other than Jangada have none
     */
    public static TextTable endpoints(
            List<String> endpoints,
            Map<String, StatusResponse> answers,
            Map<String, StateResponse> states,
            Map<String, String> problems) {
        TextTable table = new TextTable(
                "endpoint",
                "member",
                "role",
                "leader",
                "term",
                "committed",
                "applied",
                "snapshot",
                "revision",
                "size",
                "version",
                "index",
                "problems");
        for (String endpoint : endpoints) {
            StatusResponse answer = answers.get(endpoint);
            if (answer == null) {
                String problem = String.valueOf(problems.get(endpoint));
                table.row(endpoint, "-", "-", "-", "-", "-", "-", "-", "-", "-", "-", "-", problem);
                continue;
            }
            StateResponse state = states.getOrDefault(endpoint, StateResponse.getDefaultInstance());
            long member = answer.getHeader().getMemberId();
            table.row(
                    endpoint,
                    MemberTable.nameOf(member, state),
                    role(answer, member),
                    answer.getLeader() == 0 ? "none" : MemberTable.nameOf(answer.getLeader(), state),
                    Long.toUnsignedString(answer.getRaftTerm()),
                    Long.toUnsignedString(answer.getRaftIndex()),
                    Long.toUnsignedString(answer.getRaftAppliedIndex()),
                    state.getSnapshotIndex() == 0 ? "-" : Long.toString(state.getSnapshotIndex()),
                    Long.toString(answer.getHeader().getRevision()),
                    size(answer.getDbSize()),
                    state.getVersion().isEmpty() ? "-" : state.getVersion(),
                    state.getIndexLimitBytes() == 0
                            ? "-"
                            : 100 * state.getIndexBytes() / state.getIndexLimitBytes() + " % full",
                    problems.getOrDefault(endpoint, answer.getErrorsCount() == 0 ? "none" : problemsOf(answer)));
        }
        return table;
    }

    private static String problemsOf(StatusResponse answer) {
        return answer.getErrorsList().stream()
                .map(error -> ALARM.matcher(error).replaceFirst("$2"))
                .distinct()
                .collect(Collectors.joining("; "));
    }

    /** Returns each alarm once, with its members and its remedy. Every endpoint reports those of all members. */
    public static List<String> alarms(Collection<StatusResponse> answers, StateResponse state) {
        Map<String, StringJoiner> members = new LinkedHashMap<>();
        answers.stream()
                .flatMap(answer -> answer.getErrorsList().stream())
                .distinct()
                .map(ALARM::matcher)
                .filter(Matcher::matches)
                .forEach(alarm -> members.computeIfAbsent(
                                alarm.group(3), detail -> new StringJoiner(", ", alarm.group(2) + " of ", ": "))
                        .add(MemberTable.nameOf(Long.parseUnsignedLong(alarm.group(1)), state)));
        List<String> lines = new ArrayList<>();
        members.forEach((detail, names) -> lines.addAll(List.of("", names + detail)));
        return lines;
    }

    /** Returns a line about the archive as the leader sees it, and one for each other member with a problem. */
    public static List<String> archive(Collection<StateResponse> states) {
        List<StateResponse> sorted = states.stream()
                .sorted(Comparator.comparing(
                        state -> state.getLeader() != state.getHeader().getMemberId()))
                .toList();
        List<String> lines = new ArrayList<>();
        if (sorted.stream().noneMatch(StateResponse::hasArchive)) {
            return lines;
        }
        lines.add("");
        boolean described = false;
        for (StateResponse state : sorted) {
            String start = "continuous backup, seen by "
                    + MemberTable.nameOf(state.getHeader().getMemberId(), state) + ": ";
            Archive archive = state.getArchive();
            if (!state.hasArchive()) {
                lines.add(start + "this member has no backup-url. Set it on all members");
            } else if (!described || hasProblem(archive)) {
                described = true;
                lines.add(start + describe(archive, state.getLeader() != 0));
            }
        }
        return lines;
    }

    public static boolean hasProblem(Archive archive) {
        return archive.getLate() || !archive.getProblem().isEmpty();
    }

    private static String describe(Archive archive, boolean hasLeader) {
        String lag = archive.getLagMillis() == 0 ? "up to date" : "lag " + (archive.getLagMillis() + 999) / 1000 + " s";
        String content = archive.getNewestMomentMillis() == 0
                ? "content not known yet"
                : "revision " + archive.getRevision() + ", newest moment " + time(archive.getNewestMomentMillis())
                        + ", full backup " + time(archive.getNewestFullMillis());
        content += archive.getGaps() == 0 ? "" : ", but earlier moments are missing (see 'jangada backup list')";
        String problem = archive.getProblem().isEmpty() && archive.getLate()
                ? hasLeader
                        ? "the store is slow or does not answer, or the members do not share it"
                        : "this member has no leader. Check its log and the other members"
                : archive.getProblem();
        return lag + ", " + content + (problem.isEmpty() ? "" : "; " + SafeText.escape(problem));
    }

    private static String time(long millis) {
        return millis == 0 ? "none" : Instant.ofEpochSecond(millis / 1000).toString();
    }

    /** Returns the progress of each follower as the leader sees it, with a title. Empty if there are no followers. */
    public static List<String> followers(StateResponse leader) {
        TextTable table =
                new TextTable("member", "role", "replication", "last entry", "entries to send", "last contact");
        for (MemberState member : leader.getMembership().getMembersList()) {
            if (member.hasProgress()) {
                Progress progress = member.getProgress();
                table.row(
                        AdminClient.nameOf(member),
                        MemberTable.role(member, leader),
                        progress.getState().toLowerCase(Locale.ROOT),
                        Long.toString(progress.getMatchIndex()),
                        Long.toString(Math.max(0, leader.getLastIndex() - progress.getMatchIndex())),
                        progress.getUnheardForMillis() + " ms ago");
            }
        }
        List<String> lines = table.lines();
        if (lines.size() < 2) {
            return List.of();
        }
        List<String> titled = new ArrayList<>(List.of("", "Followers, as the leader sees them:", ""));
        titled.addAll(lines);
        return titled;
    }

    private static String role(StatusResponse answer, long member) {
        if (answer.getLeader() == member) {
            return "leader";
        }
        return answer.getIsLearner() ? "learner" : answer.getLeader() == 0 ? "no leader" : "follower";
    }

    public static String size(long bytes) {
        if (bytes < 10_000) {
            return bytes + " B";
        }
        return bytes < 10_000_000 ? bytes / 1_000 + " kB" : bytes / 1_000_000 + " MB";
    }
}
