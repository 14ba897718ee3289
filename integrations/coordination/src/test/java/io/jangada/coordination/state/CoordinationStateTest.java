package io.jangada.coordination.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.Timers;
import io.jangada.coordination.state.GroupAnswer.Status;
import io.jangada.seeds.Seeds;
import io.jangada.testkit.machine.StateMachineSimulator;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class CoordinationStateTest {
    private final CoordinationState state = new CoordinationState();
    private long index;

    private GroupAnswer apply(GroupRequest command) {
        return state.apply(++index, 1, command.encode());
    }

    private long open() {
        long owner = index + 1;
        apply(new GroupRequest.Open(owner, "instance", 1_000)).accepted();
        return owner;
    }

    private byte[] snapshot() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        var snapshot = state.snapshot().orElseThrow();
        assertThat(snapshot.isFrozen()).isTrue();
        snapshot.writeTo(bytes);
        return bytes.toByteArray();
    }

    private static byte[] randomCommand(Random random) {
        long owner = 1L + random.nextInt(12);
        String name = "n" + random.nextInt(2);
        GroupRequest command = switch (random.nextInt(12)) {
            case 0, 1 -> new GroupRequest.Open(owner, name, 1_000 + random.nextInt(3_000));
            case 2 -> new GroupRequest.Renew(owner);
            case 3 -> random.nextInt(4) == 0 ? new GroupRequest.Close(owner) : new GroupRequest.GetMap(name);
            case 4 -> new GroupRequest.Release(owner, random.nextInt(4));
            case 5 -> new GroupRequest.Add(name, random.nextInt(3) - 1);
            case 6, 7 ->
                new GroupRequest.Put(
                        name,
                        "k" + random.nextInt(3),
                        false,
                        null,
                        random.nextInt(4) == 0 ? null : name,
                        random.nextBoolean() ? 0 : owner,
                        random.nextBoolean() ? Timers.NEVER : random.nextInt(20_000));
            default ->
                new GroupRequest.Acquire(
                        owner, random.nextInt(4), name, 2, random.nextInt(3), random.nextInt(5) > 0, "t");
        };
        return command.encode();
    }

    @Test
    void replicasStayEqualThroughSnapshotsAndRestarts() {
        StateMachineSimulator.of(() -> new CoordinationState().inSessions(), CoordinationStateTest::randomCommand)
                .run(1, Seeds.count(10));
    }

    @Test
    void anyBytesGetAnAnswer() {
        Random random = new Random(1);
        Set<Status> answers = new HashSet<>();
        for (int i = 0; i < 100_000; i++) {
            byte[] bytes = randomCommand(random);
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            answers.add(
                    state.apply(++index, 1, random.nextInt(9) == 0 ? Arrays.copyOf(bytes, random.nextInt(60)) : bytes)
                            .status());
        }
        assertThat(answers).contains(Status.DONE, Status.WAITING, Status.REJECTED, Status.GONE);
    }

    @Test
    void anExpiredOwnerLeavesNothingAndFreesEachLimit() throws IOException {
        int emptyBytes = snapshot().length;
        long owner = open();
        for (int i = 0; i < StateLimits.CLAIMS; i++) {
            apply(new GroupRequest.Acquire(owner, i, "lock/" + i, 1, 1, true, "t"))
                    .accepted();
        }
        assertThat(apply(new GroupRequest.Acquire(owner, -1, "a", 1, 1, true, "t"))
                        .text())
                .contains("250000 holders and waiters");
        assertThat(state.query(new GroupRequest.GetClaims("", Integer.MAX_VALUE))
                        .rows())
                .hasSize(StateLimits.ROWS);
        IntStream.range(1, StateLimits.OWNERS).forEach(i -> open());
        assertThat(apply(new GroupRequest.Open(-1, "instance", 1_000)).text()).contains("4096 instances");
        String large = "x".repeat(StateLimits.VALUE_CHARS);
        assertThatThrownBy(() -> IntStream.range(0, 1_000)
                        .forEach(i -> apply(new GroupRequest.Put("m" + i, "k", false, null, large, owner, Timers.NEVER))
                                .accepted()))
                .hasMessageContaining("all maps");
        IntStream.range(0, StateLimits.COUNTERS).forEach(i -> apply(new GroupRequest.Add("c" + i, 1)));
        assertThat(apply(new GroupRequest.Add("c", 1)).text()).contains("100000 counters");
        IntStream.range(0, StateLimits.COUNTERS).forEach(i -> apply(new GroupRequest.Swap("c" + i, 1, 0)));
        while (state.nextTimerMillis() != Timers.NEVER) {
            state.timeReached(++index, 1, state.nextTimerMillis());
        }
        assertThat(snapshot()).hasSize(emptyBytes);
        assertThat(apply(new GroupRequest.Acquire(open(), 1, "a", 1, 1, true, "t"))
                        .status())
                .isEqualTo(Status.DONE);
    }

    @Test
    void twoInstancesNeverShareAnOwner() {
        assertThat(apply(new GroupRequest.Open(open(), "other", 1_000)).status())
                .isEqualTo(Status.REJECTED);
    }

    @Test
    void theClockOfANewLeaderTakesNoTime() {
        long owner = open();
        for (int term = 1; term <= 100; term++) {
            state.timeReached(++index, term, term * 60_000L);
        }
        assertThat(apply(new GroupRequest.Renew(owner)).status()).isEqualTo(Status.DONE);
    }

    @Test
    void theWaitAfterABackupWithoutOwnersIsTheTimeToLiveOfANewOne() throws IOException {
        index = 100;
        state.restore(index, 1, new ByteArrayInputStream(snapshot()));
        long now = 0;
        for (; now < 2_000; now += 50) {
            state.timeReached(++index, 1, now);
        }
        apply(new GroupRequest.Open(1, "instance", 10_000));
        GroupRequest attempt = new GroupRequest.Acquire(1, 1, "a", 1, 1, false, "t");
        for (; apply(attempt).status() == Status.REFUSED && now < 20_000; now += 50) {
            apply(new GroupRequest.Renew(1));
            state.timeReached(++index, 1, now);
        }
        assertThat(now).isBetween(12_000L, 12_200L);
    }

    /** Logs and snapshots outlive releases. */
    @Test
    void theBytesOfCommandsAndSnapshotsStay() throws IOException {
        long owner = open();
        StringBuilder commands = new StringBuilder();
        for (GroupRequest command : List.of(
                new GroupRequest.Open(2, "i", 1_000),
                new GroupRequest.Close(2),
                new GroupRequest.Renew(owner),
                new GroupRequest.Acquire(owner, 3, "r", 2, 1, true, "t"),
                new GroupRequest.Release(owner, 4),
                new GroupRequest.Add("c", 5),
                new GroupRequest.Swap("c", 5, 6),
                new GroupRequest.Put("m", "k", true, null, "v", owner, 7))) {
            assertThat(GroupRequest.decode(command.encode())).isEqualTo(command);
            commands.append(HexFormat.of().formatHex(command.encode()));
            commands.append(HexFormat.of().formatHex(GroupAnswer.CODEC.encode(apply(command))));
        }
        assertThat(commands.toString().hashCode()).isEqualTo(-1_124_281_464);
        assertThat(Arrays.hashCode(snapshot())).isEqualTo(-969119145);
    }

    @Test
    void aRecoveryEndsAHeldLockAndGrantsItAfterTheTimeToLiveOfItsHolder() {
        apply(new GroupRequest.Open(1, "holder", 10_000));
        long token =
                apply(new GroupRequest.Acquire(1, 1, "a", 1, 1, false, "t")).number();
        state.groupRecovered(++index, 1);
        assertThat(apply(new GroupRequest.Renew(1)).status()).isEqualTo(Status.GONE);
        long next = open();
        GroupRequest attempt = new GroupRequest.Acquire(next, 1, "a", 1, 1, false, "t");
        for (long now = 0; now <= 10_000; now += 50) {
            assertThat(apply(attempt).status()).isEqualTo(Status.REFUSED);
            apply(new GroupRequest.Renew(next));
            state.timeReached(++index, 1, now);
        }
        assertThat(apply(attempt).number()).isGreaterThan(token);
    }

    @Test
    void aJumpOfTheTimeDoesNotEndTheWaitOfTimedEntries() {
        state.epochStarted(++index, 1, 1L << 50);
        open();
        for (long millis : new long[] {1_000, 1_050, 3_600_000}) {
            state.timeReached(++index, 1, millis);
        }
        assertThat(state.count(EpochCounters.SINCE_RESTORE)).isBetween(50L, 200L);
    }

    @Test
    void beforeTheUpgradeARollbackReplacesAllCountersAsTheLastReleaseDoes() throws IOException {
        assertThat(state.inSessions().keepsOrder()).isFalse();
        byte[] backup = snapshot();
        apply(EpochCounters.protect("ids"));
        apply(new GroupRequest.Add("ids", 5));
        state.restore(++index, 1, new ByteArrayInputStream(backup));
        assertThat(state.count("ids")).isZero();
    }

    @Test
    void aRollbackKeepsTheTokensOfAnEpochThatIsAheadOfTheTime() throws IOException {
        open();
        byte[] backup = snapshot();
        long start = 1L << 55;
        state.epochStarted(++index, 1, start);
        state.restore(++index, 1, new ByteArrayInputStream(backup));
        long owner = open();
        for (long millis = 0; state.restoreWaitMillis() > 0; millis += 50) {
            apply(new GroupRequest.Renew(owner));
            state.timeReached(++index, 1, millis);
        }
        assertThat(apply(new GroupRequest.Acquire(owner, 1, "lock", 1, 1, true, "t"))
                        .number())
                .isGreaterThan(start);
    }
}
