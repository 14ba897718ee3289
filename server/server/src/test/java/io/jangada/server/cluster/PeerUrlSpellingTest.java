package io.jangada.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.server.config.HttpUrl;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PeerUrlSpellingTest {
    private static final String LONG = "http://[fd00:0:0:0:0:0:0:1]:2380";

    @Test
    void twoMembersCannotHaveOneAddressInTwoSpellings() {
        Membership members = Membership.ofVoters(Map.of(
                NodeId.of(1), MemberInfo.at("name=n1 peers=http://[fd00::1]:2380 clients="),
                NodeId.of(2), MemberInfo.at("name=n2 peers=http://[fd00::2]:2380 clients=")));
        assertThatThrownBy(() -> MemberChanges.move(members, NodeId.of(2), List.of(HttpUrl.parse(LONG))))
                .hasMessageContaining("Peer URLs already exists");
    }

    /** The ids of the first members and of the cluster depend on the text. */
    @Test
    void aUrlKeepsItsSpelling() {
        assertThat(MemberChanges.peerUrls(List.of(LONG, "http://[FD00::1]:2380")))
                .singleElement()
                .hasToString(LONG);
    }
}
