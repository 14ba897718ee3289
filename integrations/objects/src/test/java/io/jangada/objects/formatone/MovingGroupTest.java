package io.jangada.objects.formatone;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.StateSnapshot;
import io.jangada.objects.FormatOneClasses;
import io.jangada.objects.outcome.OutcomeMachine;
import io.jangada.seeds.Seeds;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Draws crashes, snapshots and changes of the leader during the move, on one log and on virtual nodes. */
final class MovingGroupTest {
    private static final NewClasses CLASSES = FormatOneClasses.of(OldEntries.builder());

    private final List<byte[]> log = new ArrayList<>();

    private final class Member {
        OutcomeMachine target = new OutcomeMachine();
        MovingMachine machine = new MovingMachine(target, CLASSES);
        byte[] snapshot = {};
        int snapshotIndex;
        int applied;

        void applyTo(int index) {
            for (; applied < index; applied++) {
                machine.apply(applied + 1, 1, log.get(applied));
            }
        }

        void takeSnapshot() {
            StateSnapshot state;
            try {
                state = machine.snapshot().orElseThrow();
            } catch (IllegalStateException e) {
                assertThat(machine.moved).isNotDone();
                return;
            }
            snapshot = MovingMachine.bytesOf(state);
            snapshotIndex = applied;
        }

        void restore(Member source) throws IOException {
            snapshot = source.snapshot;
            snapshotIndex = source.snapshotIndex;
            applied = snapshotIndex;
            if (applied > 0) {
                machine.restore(applied, 1, new ByteArrayInputStream(snapshot));
            }
        }

        void crash() throws IOException {
            target = new OutcomeMachine();
            machine = new MovingMachine(target, CLASSES);
            restore(this);
        }
    }

    /** Returns a member whose old snapshot covers the opening of the session, the schema and this many commands. */
    private Member memberAfter(int commands, OldEntries old) throws IOException {
        Member member = new Member();
        if (commands >= 0) {
            OldLog state = OldEntries.logWith("[\"MAP\",\"a\"," + OldEntries.box(commands) + "]", OldEntries.box(0));
            for (int i = 0; i < commands + 2; i++) {
                state.sessions.apply(i + 1, 1, old.entries.get(i));
            }
            state.tail.clear();
            member.snapshot = MovingMachine.bytesOf(state.sessions.snapshot().orElseThrow());
            member.snapshotIndex = commands + 2;
            member.crash();
        }
        return member;
    }

    /** Appends the first pieces of a leader, which can repeat them after an unknown outcome. */
    private void lead(Member leader, Random random) {
        leader.applyTo(log.size());
        OldLog old = leader.machine.old;
        for (int attempts = 1 + random.nextInt(2); old != null && attempts > 0; attempts--) {
            byte[] snapshot = MovingMachine.bytesOf(new TailReplay(CLASSES, old).run(old.tail));
            int size = 1 + random.nextInt(snapshot.length);
            for (int offset = 0; offset < snapshot.length && random.nextInt(4) > 0; offset += size) {
                log.add(MovingMachine.piece(snapshot, offset, Math.min(size, snapshot.length - offset)));
            }
        }
    }

    @Test
    void allMembersGetOneStateWithEachCommand() throws IOException {
        for (int seed = 0; seed < Seeds.count(300); seed++) {
            Random random = new Random(seed);
            int commands = 1 + random.nextInt(6);
            OldEntries old = new OldEntries().request("1S" + OldEntries.SCHEMA);
            old.steps(Stream.generate(() -> "count a").limit(commands).toArray(String[]::new));
            log.clear();
            log.addAll(old.entries);
            List<Member> members = new ArrayList<>();
            while (members.size() < 3) {
                members.add(memberAfter(random.nextInt(commands + 2) - 1, old));
            }
            for (int step = 0; step < 40 || members.stream().noneMatch(each -> each.machine.isSettled); step++) {
                act(members.get(random.nextInt(3)), members.get(random.nextInt(3)), random);
            }
            members.forEach(member -> member.applyTo(log.size()));
            assertThat(members.stream()
                            .map(each -> Arrays.toString(MovingMachine.bytesOf(each.target.version())))
                            .distinct())
                    .as("seed %d", seed)
                    .hasSize(1);
            assertThat(members.get(0)
                            .target
                            .version()
                            .data()
                            .table(".boxes")
                            .rows()
                            .values()
                            .iterator()
                            .next())
                    .as("seed %d", seed)
                    .asString()
                    .isEqualTo(OldEntries.box(commands));
        }
    }

    /** Returns the situations that have occurred. */
    private static Set<String> run(long first, long count) {
        Set<String> seen = new TreeSet<>();
        for (long seed = first; seed < first + count; seed++) {
            try {
                seen.addAll(new MovingRun(seed).run());
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError("-Dsim.from=" + seed + " -Dsim.count=1: " + e, e);
            }
        }
        return seen;
    }

    @Test
    @Tag("long")
    void virtualNodesWithFreshSeeds() {
        long count = Long.getLong("sim.count", 500);
        Set<String> seen = run(Long.getLong("sim.from", System.currentTimeMillis()), count);
        if (count >= 100) {
            assertThat(seen)
                    .containsAll(
                            Stream.of(MovingRun.Fault.values()).map(Enum::name).toList())
                    .contains("old snapshot", "command that only a log has");
        }
    }

    private void act(Member member, Member other, Random random) throws IOException {
        switch (random.nextInt(5)) {
            case 0 -> lead(member, random);
            case 1 -> member.crash();
            case 2 -> member.applyTo(member.applied + random.nextInt(log.size() - member.applied + 1));
            case 3 -> {
                // A member has no reason for a snapshot before the first request.
                if (member.applied > 1) {
                    member.takeSnapshot();
                }
            }
            default -> {
                if (other.snapshotIndex > member.applied) {
                    member.restore(other);
                }
            }
        }
    }
}
