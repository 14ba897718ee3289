package io.jangada.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.error.OverloadedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Measures the heap memory of idle sessions and of commands in progress. */
final class SessionMemoryTest {
    private static final int SESSIONS = 200_000;
    private static final int LIMIT_BYTES = 200;

    private static final SessionLimits LIMITS = SessionLimits.DEFAULT.withMaxSessions(SESSIONS);

    private static long usedAfterCollection() {
        System.gc();
        Runtime runtime = Runtime.getRuntime();
        return runtime.totalMemory() - runtime.freeMemory();
    }

    private static SessionTable table(boolean withResult) {
        SessionTable table = new SessionTable(LIMITS, 0);
        for (long id = 1; id <= SESSIONS; id++) {
            table.open(id);
            SessionState session = table.use(id);
            if (session != null) {
                table.store(id, session, 1, new byte[8]);
                if (!withResult) {
                    table.acknowledge(id, session, 1);
                }
            }
        }
        return table;
    }

    @Test
    void anIdleSessionUsesLessThan200Bytes() {
        for (boolean withResult : new boolean[] {false, true}) {
            List<SessionTable> kept = new ArrayList<>();
            long before = usedAfterCollection();
            kept.add(table(withResult));
            long each = (usedAfterCollection() - before) / SESSIONS;
            assertThat(kept).allMatch(table -> table.size() == SESSIONS);
            assertThat(each)
                    .as("bytes for each session, with a result: %s", withResult)
                    .isBetween(40L, (long) LIMIT_BYTES);
        }
    }

    @Test
    void theLargeCommandsOfAllSessionsShareALimit() {
        byte[] command = new byte[900_000];
        long[] accepted = new long[2];
        for (int round = 0; round < 2; round++) {
            CompletableFuture<SessionReply<String>> reply = new CompletableFuture<>();
            Proposer<String> stalled = bytes -> bytes.length < 100
                    ? CompletableFuture.completedFuture(new SessionReply.Opened<>(1, 3_600_000))
                    : reply;
            for (int i = 0; i < 4; i++) {
                SessionOptions options =
                        SessionOptions.DEFAULT.withMaxInFlight(65_536).withDeadline(Duration.ofHours(1));
                try (Session<String> session =
                        Session.open(stalled, options, SessionClock.system()).join()) {
                    assertThat(session.submit(command))
                            .as("after full sessions")
                            .isNotDone();
                    while (!session.submit(command).isDone()) {
                        accepted[round] += command.length;
                        assertThat(accepted[round])
                                .isLessThan(Runtime.getRuntime().maxMemory() / 8);
                    }
                    assertThatThrownBy(session.submit(command)::join).hasCauseInstanceOf(OverloadedException.class);
                    assertThat(session.submit(new byte[1_000])).isNotDone();
                }
            }
            reply.complete(new SessionReply.Done<>("", false));
        }
        assertThat(accepted[1]).isEqualTo(accepted[0]);
    }
}
