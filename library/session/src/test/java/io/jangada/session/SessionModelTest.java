package io.jangada.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.seeds.Seeds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Applies random commands with repetitions, wrong clocks and restarts, and compares each reply with a simple model. */
final class SessionModelTest {
    private static final int RUNS = Seeds.count(300);
    private static final int COMMANDS = 400;
    private static final SessionLimits LIMITS = new SessionLimits(500, 4, 5, 400);

    /** Counts the kinds of replies, to check that the runs cover all of them. */
    private final Map<String, Integer> seen = new TreeMap<>();

    @Test
    void everyReplyEqualsThatOfTheModel() throws IOException {
        for (long seed = 1; seed <= RUNS; seed++) {
            run(seed);
        }
        assertThat(seen.keySet())
                .containsExactlyInAnyOrder(
                        "opened",
                        "closed",
                        "alive",
                        "expired",
                        "stale",
                        "again",
                        "done",
                        "TOO_MANY_SESSIONS",
                        "TOO_MANY_RESULTS",
                        "TOO_MANY_RESULT_BYTES");
        assertThat(seen.values()).allMatch(count -> count > Seeds.count(100));
    }

    private void run(long seed) throws IOException {
        SplittableRandom random = new SplittableRandom(seed);
        SessionModel model = new SessionModel(LIMITS);
        Replica one = new Replica(LIMITS);
        Replica two = new Replica(LIMITS);
        List<Long> ids = new ArrayList<>(List.of(999L));
        long now = 1000;
        for (int i = 0; i < COMMANDS; i++) {
            now += random.nextInt(random.nextInt(20) == 0 ? 600 : 10);
            long stamp = Math.max(0, now - random.nextInt(40)); // Clients have different clocks.
            long session = ids.get(Math.max(0, ids.size() - 1 - random.nextInt(6)));
            byte[] command;
            String expected;
            int kind = random.nextInt(20);
            if (kind == 0) {
                command = SessionCommand.open(stamp);
                // The replicas number their entries 2, 4, 6 ...
                long index = 2L * (i + 1);
                expected = model.open(index, stamp);
                ids.add(index);
            } else if (kind == 1) {
                command = SessionCommand.close(session, stamp);
                expected = model.close(session, stamp);
            } else if (kind == 2) {
                long acknowledged = random.nextInt(i / 20 + 1);
                command = SessionCommand.keepAlive(session, acknowledged, stamp);
                expected = model.keepAlive(session, acknowledged, stamp);
            } else {
                // The range advances slowly, so most sequences are repeated, in any order.
                long sequence = Math.max(1, i / 20 - 3 + random.nextInt(10));
                long acknowledged = Math.max(0, Math.min(sequence - 1, i / 20 - random.nextInt(12)));
                String line = "s" + session + "c" + sequence;
                command = SessionCommand.of(session, sequence, acknowledged, stamp, RecordingMachine.line(line));
                expected = model.execute(session, sequence, acknowledged, stamp, line);
            }
            String reply = kindOf(one.apply(command));
            assertThat(reply).as("seed %d, command %d", seed, i).isEqualTo(expected);
            assertThat(kindOf(two.apply(command))).isEqualTo(expected);
            assertThat(one.machine.sessionCount()).isEqualTo((int) model.openSessions());
            assertThat(one.machine.resultBytes()).isEqualTo(model.bytes());
            seen.merge(reply.replaceFirst(" .*", ""), 1, Integer::sum);
            if (random.nextInt(40) == 0) {
                // A replica that restarts from a snapshot must equal one that has applied all commands.
                Replica restarted = new Replica(LIMITS);
                restarted.restore(two, two.snapshot());
                two = restarted;
                assertThat(two.snapshot()).as("seed %d, command %d", seed, i).isEqualTo(one.snapshot());
            }
        }
        assertThat(one.recorded.lines()).isEqualTo(model.executed).doesNotHaveDuplicates();
        assertThat(two.recorded.lines()).isEqualTo(model.executed);
        assertThat(two.snapshot()).isEqualTo(one.snapshot());
    }

    private static String kindOf(SessionReply<String> reply) {
        if (reply instanceof SessionReply.Done<String> done) {
            return (done.duplicate() ? "again " : "done ") + done.result();
        }
        if (reply instanceof SessionReply.Opened<String> opened) {
            return "opened " + opened.sessionId();
        }
        if (reply instanceof SessionReply.Refused<String> refused) {
            return refused.reason().name();
        }
        return reply.getClass().getSimpleName().toLowerCase(Locale.ROOT);
    }
}
