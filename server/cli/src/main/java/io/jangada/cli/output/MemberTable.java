package io.jangada.cli.output;

import io.jangada.etcd.admin.MemberState;
import io.jangada.etcd.admin.StateResponse;

/** The members of a cluster as a table. */
public final class MemberTable {
    private MemberTable() {}

    public static TextTable of(StateResponse state) {
        TextTable table = new TextTable("id", "name", "role", "peer URLs", "client URLs");
        for (MemberState member : state.getMembership().getMembersList()) {
            table.row(
                    Long.toHexString(member.getId()),
                    orDash(member.getName()),
                    role(member, state),
                    orDash(String.join(",", member.getPeerUrlsList())),
                    orDash(String.join(",", member.getClientUrlsList())));
        }
        return table;
    }

    /** Returns the role of a member, and the next one if a membership change is in progress. */
    public static String role(MemberState member, StateResponse state) {
        if (member.getId() == state.getLeader()) {
            return "leader";
        }
        if (member.getPromoting()) {
            return member.getReplaces() == 0
                    ? "learner, will vote"
                    : "learner, will replace " + nameOf(member.getReplaces(), state);
        }
        if (member.getOutgoing() && !member.getVoter()) {
            return "voter, leaving";
        }
        return member.getVoter() ? "voter" : "learner";
    }

    /** Returns the name of the member with this ID, or the ID if it has no name. */
    public static String nameOf(long id, StateResponse state) {
        return state.getMembership().getMembersList().stream()
                .filter(member -> member.getId() == id && !member.getName().isEmpty())
                .map(MemberState::getName)
                .findFirst()
                .orElse(Long.toHexString(id));
    }

    private static String orDash(String text) {
        return text.isEmpty() ? "-" : text;
    }
}
