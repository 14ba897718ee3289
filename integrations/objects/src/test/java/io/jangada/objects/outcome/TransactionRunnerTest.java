package io.jangada.objects.outcome;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.Leadership;
import io.jangada.core.model.NodeId;
import io.jangada.objects.outcome.CommandEffect.Harm;
import io.jangada.session.SessionCommand;
import io.jangada.session.SessionReply;
import io.jangada.testkit.sim.Scheduler;
import io.jangada.testkit.virtual.VirtualProcess;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Orders of events that the simulation draws too rarely. Each command appends its letter to one row. */
final class TransactionRunnerTest {
    private static final HandedRequest.Ticket TICKET =
            new HandedRequest.Ticket(new HandedRequest.Origin(NodeId.of(1), 1), 2, 1);

    private record Proposal(Runnable commit, CompletableFuture<SessionReply<byte[]>> reply) {}

    private final Scheduler time = new Scheduler();
    private final VirtualProcess process = new VirtualProcess(time);
    private final OutcomeMachine machine = new OutcomeMachine();
    private final Deque<Proposal> proposals = new ArrayDeque<>();
    private final List<Long> commandTimes = new ArrayList<>();
    private final Map<HandedRequest.Name, HandedRequest> requests = new HashMap<>();
    private final HandedQueue queue = new HandedQueue(2, 1 << 20, this::repeat);
    private long index;
    private long sequence;

    TransactionRunnerTest() {
        apply(SessionCommand.open(process.epochMillis()));
    }

    private SessionReply<byte[]> apply(byte[] entry) {
        return machine.apply(++index, 1, entry);
    }

    private void request(String letter) {
        // One session for all requests would expire when the clock jumps.
        apply(SessionCommand.open(process.epochMillis()));
        var name = new HandedRequest.Name(index, 1);
        byte[] request = ("2C" + letter).getBytes(UTF_8);
        requests.put(name, new HandedRequest(HandedRequest.Kind.FIRST, TICKET, name, 0, request, process.nanoTime()));
        queue.add(requireNonNull(requests.get(name)));
    }

    private void repeat(HandedRequest declined) {
        process.after(100_000_000, () -> queue.add(requireNonNull(requests.get(declined.name))));
    }

    private void pass(long millis) {
        long endNanos = time.now() + millis * 1_000_000;
        time.at(endNanos, () -> {});
        while (time.now() < endNanos) {
            time.runNext();
        }
    }

    private void commitNext() {
        pass(300);
        if (!proposals.isEmpty()) {
            proposals.remove().commit.run();
        }
    }

    private static String lettersIn(TableSet data) {
        return new String(data.table("t").rows().getOrDefault("", new byte[0]), UTF_8);
    }

    private TransactionRunner lead(Consumer<String> duringCommand) {
        TransactionRunner.Program program = (request, call, nowMillis) -> {
            String letter = new String(request, 2, 1, UTF_8);
            duringCommand.accept(letter);
            commandTimes.add(nowMillis);
            var change = new TableSet.Change("t", "", (lettersIn(call.data) + letter).getBytes(UTF_8));
            return new CommandEffect(RequestCodec.Reply.RESULT.withText(""), List.of(change), List.of());
        };
        Surroundings surroundings = new Surroundings(process, task -> process.after(1, task), () -> {
            throw new AssertionError("no command needs a random number");
        });
        TransactionRunner runner = new TransactionRunner(
                new Term(queue.term),
                () -> CompletableFuture.completedFuture(Instant.ofEpochMilli(process.epochMillis())),
                machine,
                queue,
                program,
                TransactionRunner.Bounds.DEFAULT,
                Duration.ofMinutes(1),
                surroundings);
        runner.start();
        return runner;
    }

    @Test
    void aSlowCommandDoesNotContinueDiscardedData() {
        TransactionRunner runner = lead(letter -> {
            if (letter.equals("c") && lettersIn(machine.version().data()).isEmpty()) {
                Proposal first = proposals.remove();
                first.reply.completeExceptionally(new TimeoutException());
                first.commit.run();
                pass(500);
            }
        });
        request("a");
        pass(1);
        request("b");
        request("c");
        runner.wake();
        for (int i = 0; i < 5; i++) {
            commitNext();
        }
        assertThat(lettersIn(machine.version().data())).isEqualTo("acb");
    }

    @Test
    void anOpenRequestWithoutAnAnnouncementNeverRuns() {
        apply(SessionCommand.of(1, ++sequence, 0, process.epochMillis(), "2Cx".getBytes(UTF_8)));
        long open = machine.version().requests.last();

        lead(letter -> {});
        commitNext();
        commitNext();

        assertThat(commandTimes).as("the runs").isEmpty();
        assertThat(machine.version().replyTo(open)).asString().startsWith("1X");
    }

    @Test
    void aLeaderRejectsOpenRequestsAndAnnouncedTimersAndThenServes() {
        List<Long> open = new ArrayList<>();
        for (String request : List.of("2Cx", "2Ly")) {
            apply(SessionCommand.of(1, ++sequence, 0, process.epochMillis(), request.getBytes(UTF_8)));
            open.add(machine.version().requests.last());
        }
        long dueMillis = process.epochMillis() - 1;
        var timer = TimerRows.schedule(TableSet.EMPTY, "timer", dueMillis, dueMillis, "2Ct".getBytes(UTF_8));
        String running = requireNonNull(PendingWork.requestAfter(machine.version(), 0)).id
                + requireNonNull(PendingWork.firstTimer(TableSet.EMPTY.with(timer))).id;
        BatchOutcome.Head head = new BatchOutcome.Head(new BatchOutcome.Id(1, 1), 0, running);
        apply(new BatchOutcome(BatchOutcome.Head.FIRST.id(), head, timer, List.of(), Map.of()).encode());
        request("a");

        lead(letter -> {});
        commitNext();

        assertThat(lettersIn(machine.version().data())).isEqualTo("a");
        assertThat(machine.version().requests.map().rows()).isEmpty();
        assertThat(open)
                .map(machine.version()::replyTo)
                .allSatisfy(
                        reply -> assertThat(reply).asString().startsWith("1X").contains("entry UPGRADE"));
        assertThat(requireNonNull(PendingWork.firstTimer(machine.version().data()))
                        .isSuspect())
                .isTrue();
    }

    @Test
    void thePausesOfARejectedTimerDoNotDependOnTheDowntime() {
        long day = Duration.ofDays(1).toMillis();
        TableSet data = TableSet.EMPTY.with(TimerRows.schedule(TableSet.EMPTY, "timer", 0, 0, "2Ct".getBytes(UTF_8)));
        List<Long> pauses = new ArrayList<>();

        for (long now = day; now <= 3 * day; now += day) {
            data = postponed(data, Harm.MAY_STALL, now);
            pauses.add(requireNonNull(PendingWork.firstTimer(data)).dueMillis - now);
        }

        assertThat(pauses).containsExactly(1_000L, 2_000L, 4_000L);
    }

    private static TableSet postponed(TableSet data, Harm harm, long nowMillis) {
        CommandEffect rejection = CommandEffect.rejected("").harming(harm);
        return data.with(requireNonNull(PendingWork.firstTimer(data)).completed(rejection, data, nowMillis).changes);
    }

    @Test
    void thePausesOfASuspectTimerGrowTenfoldUntilItReturns() {
        TableSet data = TableSet.EMPTY.with(TimerRows.schedule(TableSet.EMPTY, "timer", 0, 0, "2Ct".getBytes(UTF_8)));
        List<String> pauses = new ArrayList<>();

        for (Harm harm : List.of(Harm.NONE, Harm.MAY_END_JVM, Harm.MAY_END_JVM, Harm.NONE)) {
            data = postponed(data, harm, 0);
            PendingWork timer = requireNonNull(PendingWork.firstTimer(data));
            pauses.add(timer.dueMillis + (timer.isSuspect() ? " suspect" : ""));
        }

        assertThat(pauses).containsExactly("1000", "10000 suspect", "100000 suspect", "60000");
    }

    @Test
    void aTimerStaysAfterAnExceptionAndAfterAWrappedError() {
        TableSet data = TableSet.EMPTY.with(TimerRows.schedule(TableSet.EMPTY, "timer", 0, 0, "2Ct".getBytes(UTF_8)));
        PendingWork timer = requireNonNull(PendingWork.firstTimer(data));
        byte[] reply = RequestCodec.Reply.FAILED.withText("");

        assertThat(List.of(new TimeoutException(), new OutOfMemoryError()))
                .map(cause -> CommandEffect.thrown(reply, new IllegalStateException(cause)))
                .map(effect -> PendingWork.firstTimer(data.with(timer.completed(effect, data, 0).changes)) != null)
                .containsExactly(true, true);
    }

    @Test
    void eventsInFlightCountAndAListenerHasRoomInAFullState() {
        StateLimit limit = new StateLimit(machine, 16_000);
        PendingWork ofCaller = PendingWork.handed("a", 0, "2Ca".getBytes(UTF_8));
        PendingWork ofListener = PendingWork.handed("b", 0, "2Lb".getBytes(UTF_8));
        byte[] reply = RequestCodec.Reply.RESULT.withText("");
        CommandEffect emits = new CommandEffect(reply, List.of(), List.of(new byte[1]));
        CommandEffect reads = CommandEffect.none(reply);
        assertThat(limit.check(ofCaller, emits, TableSet.EMPTY)).isSameAs(emits);

        limit.uncommittedEventBytes = 12_000;
        assertThat(limit.check(ofCaller, emits, TableSet.EMPTY).text()).contains("maxStateBytes is 16000");
        assertThat(limit.check(ofListener, emits, TableSet.EMPTY)).isSameAs(emits);

        limit.uncommittedEventBytes = 20_000;
        assertThat(limit.check(ofListener, emits, TableSet.EMPTY).text()).contains("maxStateBytes is 16000");
        assertThat(limit.check(ofCaller, reads, TableSet.EMPTY)).isSameAs(reads);
    }

    @Test
    void theTimeOfCommandsWaitsForASmallErrorOfTheClockButNotForALargeOne() {
        TransactionRunner runner = lead(letter -> {});
        long day = Duration.ofDays(1).toMillis();
        for (long shiftMillis : List.of(0L, -10_000L, day, -day)) {
            process.shiftWallClock(shiftMillis);
            request("a");
            runner.wake();
            commitNext();
        }

        assertThat(commandTimes.get(1)).isEqualTo(commandTimes.get(0));
        assertThat(commandTimes.get(3)).isLessThan(commandTimes.get(0) + 10_000);
    }

    private final class Term implements Leadership<SessionReply<byte[]>> {
        private final long number;

        Term(long number) {
            this.number = number;
        }

        @Override
        public long term() {
            return number;
        }

        @Override
        public boolean isActive() {
            return true;
        }

        @Override
        public CompletableFuture<Void> ended() {
            return new CompletableFuture<>();
        }

        @Override
        public CompletableFuture<SessionReply<byte[]>> propose(byte[] entry) {
            CompletableFuture<SessionReply<byte[]>> reply = new CompletableFuture<>();
            proposals.add(new Proposal(() -> reply.complete(apply(entry)), reply));
            return reply;
        }
    }
}
