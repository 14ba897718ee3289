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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the text of member addresses: stored texts stay readable, unknown fields are ignored, and errors are explained.
 */
class MemberAddressTest {
    private static final MemberAddress FULL = new MemberAddress(
            "n1",
            List.of(new HttpUrl("10.0.0.1", 2380), new HttpUrl("[::1]", 2380)),
            List.of(new HttpUrl("10.0.0.1", 2379)));

    @Test
    void theTextFormatIsFixed() {
        assertThat(FULL.text())
                .isEqualTo("name=n1 peers=http://10.0.0.1:2380,http://[::1]:2380 clients=http://10.0.0.1:2379");
        assertThat(new MemberAddress("", List.of(new HttpUrl("a", 1)), List.of()).text())
                .isEqualTo("peers=http://a:1");
        assertThat(MemberAddress.parse(FULL.text())).isEqualTo(FULL);
    }

    @Test
    void theFurtherFieldsOfEarlierReleasesAreReadButNotWritten() {
        MemberAddress secure = MemberAddress.parse("name=n full-name=n1 peers=http://a:1 secure-peers=https://a:1"
                + " clients=http://c:3 secure-clients=https://b:2 socket-clients=unix://d:4 level=5");
        assertThat(secure.text()).isEqualTo("name=n1 peers=https://a:1 clients=http://c:3,https://b:2,unix://d:4");
        assertThat(MemberAddress.parse(secure.text())).isEqualTo(secure);

        MemberAddress socket = MemberAddress.parse("peers=http://localhost:0 socket-peers=unix://a:1");
        assertThat(socket.text()).isEqualTo("peers=unix://a:1");
        assertThat(MemberAddress.parse(socket.text())).isEqualTo(socket);
    }

    @Test
    void fieldsMayHaveAnyOrderAndUnknownOnesAreIgnored() {
        assertThat(MemberAddress.parse(" zone=eu=1  clients=http://b:2 peers=http://a:1 "))
                .isEqualTo(new MemberAddress("", List.of(new HttpUrl("a", 1)), List.of(new HttpUrl("b", 2))));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            10.0.0.1:2380                 | is not a member address
            name=n1                       | has no peer URL
            peers=                        | has no peer URL
            peers=a:1                     | 'a:1' is not a URL
            peers=http://a:1 peers=http://a:2 | contains 'peers' more than once
            peers=http://a:1 name=n/1     | 'n/1' is not a valid member name
            """)
    void invalidTextIsRejectedWithTheReason(String text, String reason) {
        assertThatThrownBy(() -> MemberAddress.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(reason);
        assertThat(MemberAddress.tryParse(text)).isEmpty();
    }

    @Test
    void aMemberOfAnotherProgramHasNoNameAndNoUrls() {
        NodeId id = NodeId.of(7);
        Membership foreign = Membership.ofVoters(Map.of(id, MemberInfo.at("10.0.0.1:7000")));
        assertThat(Member.of(id, foreign)).isEqualTo(new Member(id, "", List.of(), List.of(), false, 0));
    }
}
