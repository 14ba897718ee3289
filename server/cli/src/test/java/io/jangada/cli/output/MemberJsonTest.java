package io.jangada.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.etcd.admin.ChangeResponse;
import io.jangada.etcd.admin.MemberState;
import io.jangada.etcd.admin.Membership;
import io.jangada.etcd.admin.Progress;
import io.jangada.etcd.admin.StateResponse;
import io.jangada.etcd.admin.TransferResponse;
import io.jangada.etcd.rpc.ResponseHeader;
import io.jangada.etcd.rpc.StatusResponse;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Programs read this JSON, so names, order and types of the fields must stay the same. */
class MemberJsonTest {
    private static final ResponseHeader HEADER =
            ResponseHeader.newBuilder().setClusterId(-2).setMemberId(-1).build();
    private static final String HEADER_JSON =
            "\"header\":{\"cluster_id\":18446744073709551614,\"member_id\":18446744073709551615}";

    private static final Membership MEMBERSHIP = Membership.newBuilder()
            .setIndex(7)
            .setJoint(true)
            .addMembers(MemberState.newBuilder()
                    .setId(-1)
                    .setName("n1")
                    .addPeerUrls("http://a:1")
                    .addPeerUrls("http://b:1")
                    .addClientUrls("http://a:2")
                    .setVoter(true)
                    .setPriority(3))
            .addMembers(MemberState.newBuilder()
                    .setId(2)
                    .setName("\"quoted\" \\ \n")
                    .setPromoting(true)
                    .setProgress(Progress.newBuilder()
                            .setState("PROBE")
                            .setMatchIndex(5)
                            .setNextIndex(6)
                            .setUnheardForMillis(70)))
            .addMembers(MemberState.newBuilder().setId(3).setOutgoing(true))
            .build();
    private static final String MEMBERSHIP_JSON = "\"membershipIndex\":7,\"joint\":true,\"members\":["
            + "{\"ID\":18446744073709551615,\"name\":\"n1\",\"peerURLs\":[\"http://a:1\",\"http://b:1\"],"
            + "\"clientURLs\":[\"http://a:2\"],\"isLearner\":false,\"voter\":true,\"outgoing\":false,"
            + "\"promoting\":false,\"priority\":3},"
            + "{\"ID\":2,\"name\":\"\\\"quoted\\\" \\\\ \\n\",\"peerURLs\":[],\"clientURLs\":[],\"isLearner\":true,"
            + "\"voter\":false,\"outgoing\":false,\"promoting\":true,\"priority\":0,\"progress\":{\"state\":\"PROBE\","
            + "\"matchIndex\":5,\"nextIndex\":6,\"unheardForMillis\":70}},"
            + "{\"ID\":3,\"name\":\"\",\"peerURLs\":[],\"clientURLs\":[],\"isLearner\":false,\"voter\":false,"
            + "\"outgoing\":true,\"promoting\":false,\"priority\":0}]";

    private static final StateResponse STATE = StateResponse.newBuilder()
            .setHeader(HEADER)
            .setRole("LEADER")
            .setLeader(-1)
            .setFirstIndex(1)
            .setLastIndex(9)
            .setCommitIndex(8)
            .setAppliedIndex(7)
            .setVersion("0.4.0")
            .setMembership(MEMBERSHIP)
            .build();
    private static final String STATE_JSON = "{" + HEADER_JSON + ",\"role\":\"LEADER\",\"leader\":18446744073709551615,"
            + "\"firstIndex\":1,\"lastIndex\":9,\"commitIndex\":8,\"appliedIndex\":7,\"snapshotIndex\":0,"
            + "\"version\":\"0.4.0\",\"indexBytes\":0,\"indexLimitBytes\":0," + MEMBERSHIP_JSON + "}";

    @Test
    void aStateHasAllFields() {
        assertThat(MemberJson.state(STATE)).isEqualTo(STATE_JSON);
    }

    @Test
    void aChangeHasTheNewMembership() {
        ChangeResponse response = ChangeResponse.newBuilder()
                .setHeader(HEADER)
                .setId(-1)
                .setMembership(MEMBERSHIP)
                .build();
        String start = "{" + HEADER_JSON + ",\"ID\":18446744073709551615," + MEMBERSHIP_JSON;
        assertThat(MemberJson.change(response, List.of())).isEqualTo(start + "}");
        assertThat(MemberJson.change(response, List.of("name: n2"))).isEqualTo(start + ",\"config\":\"name: n2\\n\"}");
    }

    @Test
    void aTransferHasTheNewLeader() {
        assertThat(MemberJson.transfer(TransferResponse.newBuilder()
                        .setHeader(HEADER)
                        .setLeader(-1)
                        .build()))
                .isEqualTo("{" + HEADER_JSON + ",\"leader\":18446744073709551615}");
    }

    @Test
    void aStatusHasTheFieldsOfEtcdctlAndTheStateOfServersThatHaveOne() {
        Map<String, StatusResponse> statuses = new LinkedHashMap<>();
        statuses.put(
                "a:2379",
                StatusResponse.newBuilder()
                        .setHeader(HEADER)
                        .setVersion("3.5.21")
                        .setDbSize(10)
                        .setLeader(-1)
                        .setRaftIndex(9)
                        .setRaftTerm(2)
                        .setRaftAppliedIndex(8)
                        .setDbSizeInUse(5)
                        .setIsLearner(true)
                        .addErrors("alarm:NOSPACE \"x\"")
                        .addErrors("b")
                        .build());
        statuses.put("b:2379", StatusResponse.newBuilder().setVersion("3.4.0").build());
        assertThat(JsonOutput.statuses(statuses, Map.of("a:2379", STATE)))
                .isEqualTo("[{\"Endpoint\":\"a:2379\",\"Status\":{" + HEADER_JSON + ",\"version\":\"3.5.21\","
                        + "\"dbSize\":10,\"leader\":18446744073709551615,\"raftIndex\":9,\"raftTerm\":2,"
                        + "\"raftAppliedIndex\":8,\"dbSizeInUse\":5,\"isLearner\":true,\"errors\":"
                        + "[\"alarm:NOSPACE \\\"x\\\"\",\"b\"]},\"State\":" + STATE_JSON + "},"
                        + "{\"Endpoint\":\"b:2379\",\"Status\":{\"header\":{\"cluster_id\":0},"
                        + "\"version\":\"3.4.0\"}}]");
    }
}
