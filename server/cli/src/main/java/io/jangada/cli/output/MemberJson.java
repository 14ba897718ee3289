package io.jangada.cli.output;

import com.google.gson.stream.JsonWriter;
import io.jangada.etcd.admin.ChangeResponse;
import io.jangada.etcd.admin.MemberState;
import io.jangada.etcd.admin.Membership;
import io.jangada.etcd.admin.Progress;
import io.jangada.etcd.admin.StateResponse;
import io.jangada.etcd.admin.TransferResponse;
import java.io.IOException;
import java.util.List;

/** Members and their state as JSON. Names are those of etcdctl where it has the same value; IDs are unsigned. */
public final class MemberJson {
    private MemberJson() {}

    public static String state(StateResponse state) {
        return JsonLine.of(json -> state(json, state));
    }

    static void state(JsonWriter json, StateResponse state) throws IOException {
        JsonLine.value(json.beginObject().name("header"), state.getHeader());
        json.name("role").value(state.getRole());
        json.name("leader").value(JsonLine.unsigned(state.getLeader()));
        json.name("firstIndex").value(state.getFirstIndex());
        json.name("lastIndex").value(state.getLastIndex());
        json.name("commitIndex").value(state.getCommitIndex());
        json.name("appliedIndex").value(state.getAppliedIndex());
        json.name("snapshotIndex").value(state.getSnapshotIndex());
        json.name("version").value(state.getVersion());
        json.name("indexBytes").value(state.getIndexBytes());
        json.name("indexLimitBytes").value(state.getIndexLimitBytes());
        if (state.hasArchive()) {
            JsonLine.value(json.name("archive"), state.getArchive());
        }
        membership(json, state.getMembership());
        json.endObject();
    }

    /** Returns the result of a change, with the lines of the configuration if it has added a member. */
    public static String change(ChangeResponse response, List<String> config) {
        return JsonLine.of(json -> {
            JsonLine.value(json.beginObject().name("header"), response.getHeader());
            json.name("ID").value(JsonLine.unsigned(response.getId()));
            membership(json, response.getMembership());
            if (!config.isEmpty()) {
                json.name("config").value(String.join("\n", config) + "\n");
            }
            json.endObject();
        });
    }

    public static String transfer(TransferResponse response) {
        return JsonLine.of(json -> {
            JsonLine.value(json.beginObject().name("header"), response.getHeader());
            json.name("leader").value(JsonLine.unsigned(response.getLeader()));
            json.endObject();
        });
    }

    private static void membership(JsonWriter json, Membership membership) throws IOException {
        json.name("membershipIndex").value(membership.getIndex());
        json.name("joint").value(membership.getJoint());
        json.name("members").beginArray();
        for (MemberState member : membership.getMembersList()) {
            member(json, member);
        }
        json.endArray();
    }

    private static void member(JsonWriter json, MemberState member) throws IOException {
        json.beginObject();
        json.name("ID").value(JsonLine.unsigned(member.getId()));
        json.name("name").value(member.getName());
        JsonLine.value(json.name("peerURLs"), member.getPeerUrlsList());
        JsonLine.value(json.name("clientURLs"), member.getClientUrlsList());
        json.name("isLearner").value(!member.getVoter() && !member.getOutgoing());
        json.name("voter").value(member.getVoter());
        json.name("outgoing").value(member.getOutgoing());
        json.name("promoting").value(member.getPromoting());
        json.name("priority").value(member.getPriority());
        if (member.hasProgress()) {
            Progress progress = member.getProgress();
            json.name("progress").beginObject();
            json.name("state").value(progress.getState());
            json.name("matchIndex").value(progress.getMatchIndex());
            json.name("nextIndex").value(progress.getNextIndex());
            json.name("unheardForMillis").value(progress.getUnheardForMillis());
            json.endObject();
        }
        json.endObject();
    }
}
