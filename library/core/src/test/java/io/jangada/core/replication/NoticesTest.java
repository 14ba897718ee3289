package io.jangada.core.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.message.ForwardOutcome;
import io.jangada.core.message.ForwardRequest;
import io.jangada.core.model.NodeId;
import io.jangada.core.notice.Notice;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The bytes of notices, which nodes of different releases exchange. */
class NoticesTest {
    private static final NodeId FROM = NodeId.of(1);
    private static final NodeId TO = NodeId.of(2);

    private static void check(Notice content, long id, String tail, long... header) {
        StringBuilder expected = new StringBuilder();
        Arrays.stream(header).forEach(field -> expected.append(HexFormat.of().toHexDigits(field)));
        byte[] bytes = HexFormat.of().parseHex(expected + tail);
        ForwardRequest message = new ForwardRequest(FROM, TO, 0, id, bytes);
        assertThat(Notices.encode(FROM, TO, content)).isEqualTo(message);
        assertThat(Notices.decode(message)).usingRecursiveComparison().isEqualTo(content);
        assertThat(Notices.decode(new ForwardRequest(FROM, TO, 1, id, bytes))).isNull();
        for (int length = 0; length < bytes.length; length++) {
            assertThat(Notices.decode(new ForwardRequest(FROM, TO, 0, id, Arrays.copyOf(bytes, length))))
                    .isNull();
        }
    }

    @Test
    void eachContentHasFixedBytesAndNeedsAllOfThem() {
        check(
                new Notice.Commands(7, -9, -10, List.of(new byte[] {-1}, new byte[0])),
                -5,
                "00000001ff00000000",
                7,
                -9,
                -10,
                2);
        check(new Notice.Answers(7, 9, 3, ForwardOutcome.NO_SPACE.code(), 0), -6, "", 7, 9, 3, 4, 0);
        check(new Notice.Transfer(7, TO), -7, "", 7, 2);
        check(new Notice.ReleaseQuery(5), -11, "", 5);
        check(new Notice.Release(5, 8, 9), -12, "", 5, 8, 9);
        check(new Notice.TableDigest(5, 8), -13, "", 5, 8);
        check(new Notice.OriginQuery(5), -14, "", 5);
        check(new Notice.Origin(5, true), -15, "", 5, 1);
        check(new Notice.ReportQuery(5), -16, "", 5);
        check(new Notice.Report(5, new byte[] {-1}), -17, "00000001ff", 5);
        check(new Notice.Program(List.of(new byte[] {-1}, new byte[0])), -18, "00000001ff00000000", 2);
    }

    @Test
    void eachTypeHasAnIdOfItsOwn() {
        assertThat(Notice.class.getPermittedSubclasses())
                .extracting(type -> Notice.Id.of(type).value())
                .doesNotHaveDuplicates()
                .allMatch(value -> value < Notice.Id.STATE);
    }

    @Test
    void aCountBeyondTheLimitIsIgnored() {
        Notice huge = new Notice.Answers(7, 9, Integer.MAX_VALUE, ForwardOutcome.APPENDED.code(), 1);
        assertThat(Notices.decode(Notices.encode(FROM, TO, huge))).isNull();
    }
}
