package io.jangada.objects.transactional;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.error.CommandRejectedException;
import io.jangada.api.error.CommandTooLargeException;
import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.CommandFailedException;
import io.jangada.objects.KeyReusedException;
import io.jangada.objects.Replicated;
import io.jangada.objects.RowJob;
import io.jangada.objects.Table;
import io.jangada.objects.TableIndex;
import io.jangada.objects.TestObject;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class TestObjectTest {
    static final class Club {
        final Table<Integer, String> names = new Table<>();
        final TableIndex<String, Integer, String> byName = names.unique(name -> name);
        int ticks;
        boolean broken;

        Club() {
            names.put(0, "founder");
        }
    }

    record Ticked(Instant time) {}

    sealed interface Action {}

    record Join(String name, int count) implements Action, Command<Club, Integer> {
        @Override
        public Integer applyTo(Club club, CommandContext context) {
            IntStream.range(0, count).forEach(i -> club.names.put(club.names.size(), name + i));
            return club.names.size();
        }
    }

    record Tick() implements Action, Command<Club, Long> {
        @Override
        public Long applyTo(Club club, CommandContext context) {
            club.ticks++;
            context.emit(new Ticked(context.now()));
            if (club.broken) {
                throw new IllegalStateException("the club is broken");
            }
            return context.random().nextLong();
        }
    }

    record Daily(boolean broken) implements Action, Command<Club, Boolean> {
        @Override
        public Boolean applyTo(Club club, CommandContext context) {
            context.every("tick", Duration.ofDays(1), new Tick());
            club.broken = broken;
            return true;
        }
    }

    record Spin() implements Action, Command<Club, Boolean> {
        @Override
        public Boolean applyTo(Club club, CommandContext context) {
            context.schedule("spin", context.now(), this);
            return true;
        }
    }

    record Rename(String prefix) implements Action, RowJob<Club, Integer, String> {
        @Override
        public Map<Integer, String> rows(Club club) {
            return club.names;
        }

        @Override
        public void visit(Club club, Integer id, String name, CommandContext context) {
            club.names.put(id, prefix + name);
        }
    }

    record Leave(int id) implements Action, Command<Club, Boolean> {
        @Override
        public Boolean applyTo(Club club, CommandContext context) {
            return club.names.remove(id) != null;
        }
    }

    record Purge() implements Action, RowJob<Club, Integer, String> {
        @Override
        public Map<Integer, String> rows(Club club) {
            return club.names;
        }

        @Override
        public void visit(Club club, Integer id, String name, CommandContext context) {
            if (id > 20) {
                club.names.remove(id);
            }
        }
    }

    private final TestObject<Club> club = TestObject.of(builder());

    private static Replicated.Builder<Club> builder() {
        return Replicated.transactional(Club::new)
                .commands(Action.class)
                .onEvent(Ticked.class, (id, event) -> {
                    throw new AssertionError("a test object calls no listener");
                })
                .migration("old", steps -> steps.drop("Club.motto"))
                .maxStateBytes(1 << 20)
                .secret(Path.of("absent.secret"));
    }

    private int ticks() {
        return club.read(state -> state.ticks);
    }

    @Test
    void eachRepetitionOfAYearRunsAtItsOwnTime() {
        Instant start = club.now();
        club.execute(new Daily(false));
        club.advance(Duration.ofDays(1).minusMillis(1));
        assertThat(club.takeEvents()).isEmpty();

        club.advance(Duration.ofDays(364).plusMillis(1));

        assertThat(club.takeEvents())
                .isEqualTo(IntStream.rangeClosed(1, 365)
                        .mapToObj(day -> new Ticked(start.plus(Duration.ofDays(day))))
                        .toList());
        assertThat(club.takeEvents()).isEmpty();
        assertThat(club.execute(new Join("ana", 1))).isEqualTo(2);
    }

    @Test
    void aFailedScheduledCommandStopsTheClockAndIsRetried() {
        Instant start = club.now();
        club.execute(new Daily(true));

        assertThatThrownBy(() -> club.advance(Duration.ofDays(9)))
                .isInstanceOf(AssertionError.class)
                .hasMessageContainingAll("\"tick\"", "IllegalStateException", "the club is broken");
        assertThat(club.now()).isEqualTo(start.plus(Duration.ofDays(1)));
        assertThatThrownBy(() -> club.advance(Duration.ofSeconds(1))).isInstanceOf(AssertionError.class);
        assertThat(club.scheduled()).singleElement().matches(tick -> tick.failures() == 2);

        club.execute(new Daily(false));
        club.advance(Duration.ofSeconds(2));
        assertThat(ticks()).isEqualTo(1);
    }

    @Test
    void failuresHaveTheExceptionsOfProductionAndLeaveNothing() {
        club.execute(new Join("ana", 1));
        club.execute(new Daily(true));

        assertThatThrownBy(() -> club.execute(new Tick())).isInstanceOf(CommandFailedException.class);
        assertThatThrownBy(() -> club.execute(new Join("ana", 1)))
                .isInstanceOf(CommandRejectedException.class)
                .hasMessageContaining("is unique");
        assertThatThrownBy(() -> club.execute(new Join("bia", 7_000)))
                .isInstanceOf(CommandRejectedException.class)
                .hasMessageContaining("maxStateBytes");
        assertThatThrownBy(() -> club.execute(new Join("x".repeat(3 << 20), 0)))
                .isInstanceOf(CommandTooLargeException.class);
        assertThatThrownBy(() -> club.execute((state, context) -> 1)).isInstanceOf(CommandRejectedException.class);
        assertThatThrownBy(() -> club.read(state -> List.of().getFirst())).isInstanceOf(CommandFailedException.class);
        club.read(state -> state.names.remove(0) != null);

        assertThat(club.<Map<Integer, String>>read(state -> state.names)).containsOnlyKeys(0, 1);
        assertThat(ticks()).isZero();
        assertThat(club.takeEvents()).isEmpty();
    }

    @Test
    void aJobAndACommandWithAKeyRemoveRowsFromAFullState() {
        TestObject<Club> full = TestObject.of(builder().maxStateBytes(100_000));
        assertThatThrownBy(() -> IntStream.range(0, 1_000).forEach(i -> full.execute(new Join(i + "-", 1))))
                .hasMessageContaining("maxStateBytes");

        assertThat(full.execute("leave 1", new Leave(1))).isTrue();
        assertThatThrownBy(() -> full.execute(new Join("a".repeat(300), 1))).hasMessageContaining("maxStateBytes");
        full.execute(new Purge());

        assertThat(full.<Map<Integer, String>>read(state -> state.names)).hasSize(20);
    }

    @Test
    void aKeyExpiresWithTheClock() {
        long first = club.execute("key", new Tick());
        club.advance(Duration.ofHours(23));
        assertThat(club.execute("key", new Tick())).isEqualTo(first);
        assertThatThrownBy(() -> club.execute("key", new Spin())).isInstanceOf(KeyReusedException.class);
        assertThatThrownBy(() -> club.execute("", new Tick())).isInstanceOf(CommandRejectedException.class);

        club.advance(Duration.ofHours(2));

        assertThat(club.execute("key", new Tick())).isNotEqualTo(first);
        assertThat(TestObject.of(builder()).execute(new Tick())).isEqualTo(first);
    }

    @Test
    void aJobEndsWithinTheCallThatStartsIt() {
        club.execute(new Join("ana", 600));
        club.execute(new Rename("dear "));
        assertThat(club.<Map<Integer, String>>read(state -> state.names).values())
                .hasSize(601)
                .allMatch(name -> name.lastIndexOf("dear ") == 0);

        assertThatThrownBy(() -> club.execute(new Rename("x".repeat(5_000)))).isInstanceOf(AssertionError.class);
    }

    @Test
    void anEndlessChainOfCommandsFailsTheTest() {
        assertThatThrownBy(() -> club.execute(new Spin()))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("the clock cannot move");
    }

    @Test
    void theClockRejectsInvalidTimes() {
        for (Duration bad : List.of(Duration.ofMillis(-1), Duration.ofNanos(1), Duration.ofSeconds(Long.MAX_VALUE))) {
            assertThatIllegalArgumentException().isThrownBy(() -> club.advance(bad));
        }
        assertThatIllegalArgumentException().isThrownBy(() -> TestObject.of(builder(), Instant.MAX));

        TestObject<Club> early = TestObject.of(builder(), Instant.EPOCH);
        early.execute(new Tick());
        early.advance(Duration.ofDays(365_000));
        early.execute(new Tick());
        assertThat(early.takeEvents()).containsExactly(new Ticked(Instant.EPOCH), new Ticked(early.now()));
    }
}
