package io.jangada.objects.contract;

import static io.jangada.objects.contract.ObjectInstances.add;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.NodeEvent;
import io.jangada.api.NodeStatus;
import io.jangada.api.error.RaftException;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.CommandFailedException;
import io.jangada.objects.OutboxListener;
import io.jangada.objects.Replicated;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The promises of {@code docs/library/objects/deprecated-mode.md}. */
@Timeout(180)
@Deprecated
final class ObjectsContractTest {
    static final class Diary {
        final List<String> lines = new ArrayList<>();
    }

    record Write(String line) implements Command<Diary, Integer> {
        @Override
        public Integer applyTo(Diary diary, CommandContext context) {
            diary.lines.add(line);
            context.emit(line);
            if (line.equals("wrong")) {
                throw new IllegalArgumentException("a wrong line");
            }
            if (line.equals("fatal")) {
                throw new LinkageError("a missing class");
            }
            return diary.lines.size();
        }
    }

    record Draw() implements Command<Diary, String> {
        @Override
        public String applyTo(Diary diary, CommandContext context) {
            String drawn = context.now() + " " + context.random().nextLong();
            diary.lines.add(drawn);
            return drawn;
        }
    }

    private record Event(long id, String line) {}

    private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();

    @RegisterExtension
    final ObjectInstances instances = new ObjectInstances();

    private static Replicated.Builder<Diary> diary(OutboxListener<String> listener) {
        return Replicated.builder(Diary::new).commands(Write.class, Draw.class).onEvent(String.class, listener);
    }

    private Replicated.Builder<Diary> diary() {
        return diary((id, line) -> events.add(new Event(id, line)));
    }

    @Test
    void allMembersGetTheSameTimeAndRandomNumbers() throws Exception {
        try (Replicated<Diary> first = instances.start(1, diary());
                Replicated<Diary> second = instances.start(2, diary())) {
            add(first, new MembershipStep.AddLearner(NodeId.of(2), instances.info(2)));
            List<String> drawn = List.of(
                    first.execute(new Draw()).get(), second.execute(new Draw()).get());
            assertThat(drawn).doesNotHaveDuplicates();
            assertThat(first.read(diary -> diary.lines).get()).isEqualTo(drawn);
            assertThat(second.read(diary -> diary.lines).get()).isEqualTo(drawn);
            assertThat(first.node().compareStates(Duration.ofMinutes(1)).get().equal())
                    .hasSize(2);
        }
    }

    @Test
    void aFailedCommandKeepsItsEarlierChangesAndEvents() throws Exception {
        try (Replicated<Diary> member = instances.start(1, diary())) {
            assertThatThrownBy(member.execute(new Write("wrong"))::get)
                    .cause()
                    .isInstanceOf(CommandFailedException.class)
                    .hasMessage("a wrong line");
            assertThat(member.read(diary -> diary.lines).get()).containsExactly("wrong");
            assertThat(events.take().line()).isEqualTo("wrong");
        }
    }

    @Test
    void aLinkageErrorInACommandStopsTheMember() throws Exception {
        try (Replicated<Diary> member = instances.start(1, diary())) {
            CompletableFuture<NodeEvent.HealthChanged> changed = new CompletableFuture<>();
            member.node().observe(NodeEvent.HealthChanged.class, changed::complete);
            CompletableFuture<Integer> result = member.execute(new Write("fatal"));
            assertThat(changed.get().health()).isEqualTo(NodeStatus.Health.FAILED);
            assertThatThrownBy(result::get).hasCauseInstanceOf(RaftException.class);
        }
    }

    @Test
    void anEventIsRepeatedWithItsIdUntilTheListenerReturnsAndLaterOnesWait() throws Exception {
        AtomicInteger calls = new AtomicInteger();
        try (Replicated<Diary> member = instances.start(1, diary((id, line) -> {
            events.add(new Event(id, line));
            if (calls.incrementAndGet() == 1) {
                throw new IOException("the mail server is unreachable");
            }
        }))) {
            member.execute(new Write("a")).get();
            member.execute(new Write("b")).get();
            List<Event> got = List.of(events.take(), events.take(), events.take());
            assertThat(got).extracting(Event::line).containsExactly("a", "a", "b");
            assertThat(got.get(1).id())
                    .isEqualTo(got.get(0).id())
                    .isLessThan(got.get(2).id());
        }
    }

    @Test
    void theNextLeaderDeliversWhatThePreviousOneCouldNot() throws Exception {
        CompletableFuture<Long> attempted = new CompletableFuture<>();
        try (Replicated<Diary> second = instances.start(2, diary());
                Replicated<Diary> first = instances.start(1, diary((id, line) -> {
                    attempted.complete(id);
                    throw new IOException("the mail server is unreachable");
                }))) {
            add(first, new MembershipStep.AddVoter(NodeId.of(2), instances.info(2)));
            second.execute(new Write("a")).get();
            long id = attempted.get();
            assertThat(events).isEmpty();
            first.node().transferLeadership(NodeId.of(2), Duration.ofMinutes(1)).get();
            assertThat(events.take()).isEqualTo(new Event(id, "a"));
        }
    }

    @Test
    void undeliveredEventsSurviveARestart() throws Exception {
        try (Replicated<Diary> member = instances.start(1, diary().deliverEventsWhile(() -> false))) {
            member.execute(new Write("a")).get();
        }
        assertThat(events).isEmpty();
        try (Replicated<Diary> member = instances.start(1, diary())) {
            member.execute(new Write("b")).get();
            assertThat(List.of(events.take().line(), events.take().line())).containsExactly("a", "b");
        }
    }
}
