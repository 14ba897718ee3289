package io.jangada.bench.measure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

final class LoadTest {
    private static final int STALL_MILLIS = 400;

    @Test
    void openLoopCountsTheWaitOfCommandsThatAreSentLateBecauseOfAStall() throws InterruptedException {
        // 40 % of the commands are due during the stall, and their median wait is half of it.
        Load.Result result = new Load(1, 16, 1, 500).run(stallOnce());

        assertThat(result.operations()).isEqualTo(500);
        assertThat(result.p99()).isGreaterThan(STALL_MILLIS * 900.0);
        assertThat(result.longest()).isGreaterThanOrEqualTo(STALL_MILLIS * 990.0);
    }

    @Test
    void closedLoopSendsNothingDuringAStall() throws InterruptedException {
        AtomicInteger open = new AtomicInteger();
        AtomicInteger mostOpen = new AtomicInteger();
        Function<byte[], CompletableFuture<?>> target = stallOnce();

        Load.Result result = Load.closed(1, 16, 1).run(command -> {
            mostOpen.accumulateAndGet(open.incrementAndGet(), Math::max);
            return target.apply(command).thenRun(open::decrementAndGet);
        });

        assertThat(result.longest()).isGreaterThanOrEqualTo(STALL_MILLIS * 990.0);
        assertThat(mostOpen).hasValue(1);
    }

    @Test
    void openLoopKeepsItsRate() throws InterruptedException {
        long begin = System.nanoTime();

        Load.Result result = new Load(100, 16, 1, 200).run(command -> CompletableFuture.completedFuture(null));

        assertThat(result.operations()).isEqualTo(200);
        assertThat(System.nanoTime() - begin).isGreaterThan(TimeUnit.MILLISECONDS.toNanos(990));
        assertThat(result.perSecond()).isLessThan(202);
    }

    @Test
    void aFailedCommandFailsTheLoad() {
        Function<byte[], CompletableFuture<?>> failing =
                command -> CompletableFuture.failedFuture(new IllegalStateException("disk full"));

        assertThatThrownBy(() -> Load.closed(2, 16, 1).run(failing)).hasRootCauseMessage("disk full");
        assertThatThrownBy(() -> new Load(2, 16, 1, 100).run(failing)).hasRootCauseMessage("disk full");
    }

    @Test
    void loadAndResultSurviveTheirTextForm() {
        Load load = new Load(64, 256, 5, 1_000);
        Load.Result result = new Load.Result(1_234.5, 1.5, 2.5, 3.5, 4.5, 6_000);

        assertThat(Load.of(load.toString())).isEqualTo(load);
        assertThat(Load.Result.of(result.toString())).isEqualTo(result);
    }

    /** Returns a target that answers at once, except for the first command. */
    private static Function<byte[], CompletableFuture<?>> stallOnce() {
        AtomicInteger commands = new AtomicInteger();
        return command -> {
            CompletableFuture<Void> answer = new CompletableFuture<>();
            if (commands.incrementAndGet() == 1) {
                answer.completeOnTimeout(null, STALL_MILLIS, TimeUnit.MILLISECONDS);
            } else {
                answer.completeOnTimeout(null, 100, TimeUnit.MICROSECONDS);
            }
            return answer;
        };
    }
}
