package io.jangada.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.error.SessionExpiredException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A group takes over another history, in which another client has opened a session with the same id. */
final class ForeignSessionTest {

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
    void theLaterClientLosesItsSessionAndGetsNoResultOfTheOther(int millisBetween) {
        VirtualClock clock = new VirtualClock();
        clock.advance(Duration.ofMillis(1));
        FakeGroup backup = new FakeGroup(SessionLimits.DEFAULT);
        Session<String> owner =
                Session.open(backup, SessionOptions.DEFAULT, clock).join();
        owner.submit(RecordingMachine.line("old")).join();
        clock.advance(Duration.ofMillis(millisBetween));
        AtomicReference<FakeGroup> history = new AtomicReference<>(new FakeGroup(SessionLimits.DEFAULT));
        Proposer<String> group =
                command -> Objects.requireNonNull(history.get()).propose(command);
        Session<String> stranger =
                Session.open(group, SessionOptions.DEFAULT, clock).join();
        assertThat(stranger.id()).isEqualTo(owner.id());

        history.set(backup);
        List<CompletableFuture<String>> results =
                List.of(stranger.submit(RecordingMachine.line("new")), owner.submit(RecordingMachine.line("new")));

        assertThat(backup.replica.recorded.lines()).containsExactly("old", "new");
        assertThat(results.stream()
                        .map(result -> result.exceptionally(e -> e.getClass().getName())
                                .join()))
                .containsExactly(SessionExpiredException.class.getName(), "new#2");
        assertThat(stranger.isOver()).isTrue();
        assertThat(owner.isOver()).isFalse();
    }
}
