package io.jangada.objects.outcome;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.StateSnapshot;
import io.jangada.session.SessionCommand;
import io.jangada.session.SessionReply;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The state machine as a function of bytes, and the bytes of {@code docs/internals/formats/transactions.md}. */
final class OutcomeMachineTest {
    private static final BatchOutcome.Id FIRST = BatchOutcome.Head.FIRST.id();

    private final OutcomeMachine machine = new OutcomeMachine();
    private long index;

    OutcomeMachineTest() {
        apply(SessionCommand.open(1));
    }

    private SessionReply<byte[]> apply(byte[] entry) {
        return machine.apply(++index, 1, entry);
    }

    private long request(long sequence, String text) {
        SessionReply<byte[]> reply = apply(SessionCommand.of(1, sequence, 0, 1, text.getBytes(UTF_8)));
        return OutcomeMachine.numberIn(((SessionReply.Done<byte[]>) reply).result());
    }

    private static byte[] outcome(BatchOutcome.Id previous, long sequence, long timeMillis, long number, String value) {
        return new BatchOutcome(
                        previous,
                        new BatchOutcome.Head(new BatchOutcome.Id(1, sequence), timeMillis, ""),
                        List.of(new TableSet.Change(".t", "k", value.getBytes(UTF_8))),
                        List.of(value.getBytes(UTF_8)),
                        Map.of(number, ("1R" + value).getBytes(UTF_8)))
                .encode();
    }

    private static byte[] bytesOf(StateSnapshot snapshot) throws IOException {
        assertThat(snapshot.isFrozen()).isTrue();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        snapshot.writeTo(out);
        return out.toByteArray();
    }

    private static byte[] hex(String... parts) {
        return HexFormat.of().parseHex(String.join("", parts).replace(" ", ""));
    }

    @Test
    void anOutcomeHasTheTextsOfADataStream() throws IOException {
        String key = IntStream.of(0, 1, 0x7F, 0x80, 0x7FF, 0x800, 0xD800, 0xFFFF)
                .mapToObj(Character::toString)
                .collect(Collectors.joining());
        BatchOutcome.Head head = new BatchOutcome.Head(FIRST, 1, key);
        ByteArrayOutputStream expected = new ByteArrayOutputStream();
        head.writeTo(new DataOutputStream(expected));

        byte[] entry = new BatchOutcome(FIRST, head, List.of(), List.of(), Map.of()).encode();

        assertThat(entry).containsSequence(expected.toByteArray());
        assertThat(BatchOutcome.decode(entry).head()).isEqualTo(head);
    }

    @Test
    void eachReplyIsFoundIfHandedRequestsOvertakeThoseOfTheLog() {
        ObjectVersion version = ObjectVersion.EMPTY;
        Map<Long, byte[]> logged = new TreeMap<>();
        List<Long> handed = new ArrayList<>();
        for (byte round = 0; round < 2; round++) {
            version = version.withRequests(version.requests.plus(0, new byte[0]));
            logged.put(version.requests.last(), new byte[] {round});
            var answer = new BatchOutcome.Answer(new HandedRequest.Name(1, round), 0, new byte[] {9});
            version = version.after(
                    new BatchOutcome(FIRST, BatchOutcome.Head.FIRST, List.of(), List.of(), Map.of(), List.of(answer)),
                    version.data());
            handed.add(version.requests.last());
        }
        ObjectVersion last = version.after(
                new BatchOutcome(FIRST, BatchOutcome.Head.FIRST, List.of(), List.of(), logged), version.data());

        logged.forEach((number, reply) -> assertThat(last.replyTo(number)).isEqualTo(reply));
        handed.forEach(number -> assertThat(last.replyTo(number)).containsExactly(9));
    }

    @Test
    void outcomeAndSnapshotHaveTheDocumentedBytes() throws IOException {
        long number = request(1, "2C1");
        request(2, "2C2");
        String head = "0000000000000001 0000000000000001 0000000000000002 0000";
        String replies = "00000001 00000000000003ea 00000003 315237";
        byte[] entry = hex(
                "324f 0000000000000000 0000000000000000",
                head,
                "00000001 00022e74 00016b 01 00000001 37",
                "00000001 00000001 37",
                replies);
        assertThat(outcome(FIRST, 1, 2, number, "7")).isEqualTo(entry);

        apply(entry);

        String zeros = "000f c080c080c080c080c080c080";
        byte[] snapshot = hex(
                "4a4f424a32",
                head,
                "00000001" + zeros + "03c3ab 00000003 324332 00000000000003eb",
                "00000001" + zeros + "03c3aa 0000001b 0000000000000002" + replies,
                "00000001" + zeros + "07c390 00000001 37 00000000000007d0",
                "00000000",
                "00000001 00022e74 00000001 00016b 00000001 37");
        assertThat(bytesOf(machine.version())).isEqualTo(snapshot);
        assertThat(bytesOf(ObjectVersion.readFrom(new ByteArrayInputStream(snapshot))))
                .isEqualTo(snapshot);
    }

    @Test
    void eventIdsOfAnEpochAreAboveThoseOfALostGroupWhoseClockWasAhead() {
        apply(outcome(FIRST, 1, 9_000, request(1, "2C1"), "1"));
        machine.epochStarted(++index, 1, 5_000_000);
        apply(outcome(new BatchOutcome.Id(1, 1), 2, 9_000, request(2, "2C2"), "2"));
        assertThat(machine.version().events.last()).isGreaterThan(9_000_000 + 1_000_000_000);
    }

    @Test
    void outcomeAfterAnotherRunOfTheSameRequestsIsIgnored() {
        long first = request(1, "2C1");
        long second = request(2, "2C2");
        assertThat(request(1, "2C1")).isEqualTo(first);
        assertThat(OutcomeMachine.wasApplied(apply(outcome(FIRST, 3, 1, first, "3"))))
                .isTrue();

        assertThat(OutcomeMachine.wasApplied(apply(outcome(FIRST, 1, 1, first, "1"))))
                .isFalse();
        assertThat(OutcomeMachine.wasApplied(apply(outcome(new BatchOutcome.Id(1, 1), 2, 1, second, "2"))))
                .isFalse();
        assertThat(machine.version().data().table(".t").rows().get("k"))
                .asString()
                .isEqualTo("3");
        assertThat(machine.version().requests.has(second)).isTrue();
    }

    @Test
    void aSnapshotHasTheRecentRepliesAndTheOpenRequests() throws IOException {
        long expired = request(1, "2C1");
        long answered = request(2, "2C2");
        long open = request(3, "2C3");
        apply(outcome(FIRST, 1, 1, expired, "1"));
        apply(outcome(new BatchOutcome.Id(1, 1), 2, 700_000, answered, "2"));

        OutcomeMachine follower = new OutcomeMachine();
        follower.restore(
                index, 1, new ByteArrayInputStream(bytesOf(machine.snapshot().orElseThrow())));

        assertThat(follower.version().replyTo(expired)).isNull();
        assertThat(follower.version().replyTo(answered)).asString().isEqualTo("1R2");
        assertThat(follower.version().requests.has(open)).isTrue();
        follower.apply(++index, 1, outcome(new BatchOutcome.Id(1, 2), 3, 700_000, open, "3"));
        assertThat(follower.version().replyTo(open)).asString().isEqualTo("1R3");
    }

    @Test
    void groupContinuesGivenEventsAndTheirIds() {
        ObjectVersion start = ObjectVersion.initial(TableSet.EMPTY, Map.of(7L, new byte[1]), 9_000);
        BatchOutcome emits =
                new BatchOutcome(FIRST, BatchOutcome.Head.FIRST, List.of(), List.of(new byte[1]), Map.of());

        assertThat(start.after(emits, start.data()).events().rows().keySet())
                .map(RowMap::numberOf)
                .containsExactly(7L, 9_000L);
    }

    @Test
    void logOfAnotherFormatIsRefused() {
        assertThatThrownBy(() -> request(1, "1Sstate Bank")).hasMessageContaining("in format 2");
    }
}
