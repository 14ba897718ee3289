package io.jangada.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.error.NotLeaderException;
import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.core.model.NodeId;
import io.jangada.seeds.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Runs clients in virtual time with a network that loses, delays, repeats and reorders commands and replies. */
final class SessionLossyNetworkTest {
    private static final int RUNS = Seeds.count(100);
    private static final int CLIENTS = 3;
    private static final int COMMANDS = 60;
    private static final SessionLimits LIMITS = SessionLimits.DEFAULT.withTimeToLive(Duration.ofMinutes(5));
    private static final SessionOptions OPTIONS = SessionOptions.DEFAULT
            .withMaxInFlight(8)
            .withDeadline(Duration.ofHours(1))
            .withAttemptTimeout(Duration.ofMillis(300));

    private static final class LossyGroup {
        final VirtualClock clock = new VirtualClock();
        final Replica replica = new Replica(LIMITS).upgrade();
        final SplittableRandom random;
        int copies;

        LossyGroup(long seed) {
            random = new SplittableRandom(seed);
        }

        private long randomDelay() {
            return Duration.ofMillis(random.nextInt(random.nextInt(10) == 0 ? 1000 : 20))
                    .toNanos();
        }

        CompletableFuture<SessionReply<String>> propose(byte[] command) {
            CompletableFuture<SessionReply<String>> answer = new CompletableFuture<>();
            int reaction = random.nextInt(10);
            if (reaction == 0) {
                return CompletableFuture.failedFuture(new NotLeaderException(NodeId.NONE));
            }
            if (reaction == 1) {
                clock.after(randomDelay(), () -> answer.completeExceptionally(new OutcomeUnknownException("lost")));
                return answer;
            }
            clock.after(randomDelay(), () -> {
                SessionReply<String> reply = replica.apply(command);
                if (reaction == 2) {
                    answer.completeExceptionally(new OutcomeUnknownException("answer lost"));
                } else if (reaction > 3) {
                    clock.after(randomDelay(), () -> answer.complete(reply));
                }
            });
            if (reaction > 7) {
                // The network delivers the command again.
                copies++;
                clock.after(
                        randomDelay(), () -> assertThat(replica.apply(command)).isNotNull());
            }
            return answer;
        }
    }

    @Test
    void everyCommandTakesEffectOnceInOrderAndReturnsThatResult() {
        int copies = 0;
        for (long seed = 1; seed <= RUNS; seed++) {
            copies += run(seed);
        }
        assertThat(copies).isGreaterThan(RUNS);
    }

    private static int run(long seed) {
        LossyGroup group = new LossyGroup(seed);
        List<CompletableFuture<Session<String>>> opening = new ArrayList<>();
        for (int client = 0; client < CLIENTS; client++) {
            opening.add(Session.open(group::propose, OPTIONS, group.clock));
        }
        group.clock.advance(Duration.ofMinutes(1));
        Map<String, CompletableFuture<String>> results = new LinkedHashMap<>();
        int[] sent = new int[CLIENTS];
        while (results.size() < CLIENTS * COMMANDS) {
            int client = group.random.nextInt(CLIENTS);
            String line = "client " + client + " command " + sent[client];
            if (sent[client] < COMMANDS) {
                CompletableFuture<String> result = opening.get(client).join().submit(RecordingMachine.line(line));
                // Above maxInFlight, the command was not sent. A later iteration submits it again.
                if (!result.isCompletedExceptionally()) {
                    results.put(line, result);
                    sent[client]++;
                }
            }
            group.clock.advance(Duration.ofMillis(group.random.nextInt(60)));
        }
        group.clock.advance(Duration.ofMinutes(2));
        List<String> lines = group.replica.recorded.lines();
        assertThat(lines).as("seed %d", seed).containsExactlyInAnyOrderElementsOf(results.keySet());
        for (int client = 0; client < CLIENTS; client++) {
            Predicate<String> own = Pattern.compile("^client " + client).asPredicate();
            assertThat(lines.stream().filter(own))
                    .as("seed %d", seed)
                    .containsExactlyElementsOf(
                            results.keySet().stream().filter(own).toList());
        }
        results.forEach((line, result) ->
                assertThat(result).as("seed %d", seed).isCompletedWithValue(line + "#" + (lines.indexOf(line) + 1)));
        opening.forEach(each -> each.join().close());
        group.clock.advance(Duration.ofHours(2));
        // Lost replies can leave open sessions without a client. The next command of any client expires them.
        group.replica.apply(SessionCommand.open(group.clock.epochMillis()));
        assertThat(group.replica.machine.sessionCount()).isEqualTo(1);
        assertThat(group.replica.machine.resultBytes()).isZero();
        assertThat(group.clock.timers()).isZero();
        return group.copies;
    }
}
