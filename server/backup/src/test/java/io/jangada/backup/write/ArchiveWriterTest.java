package io.jangada.backup.write;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.spi.Clock;
import io.jangada.backup.format.ArchiveObject;
import io.jangada.backup.read.ArchiveReplay;
import io.jangada.backup.read.ArchiveTimeline;
import io.jangada.backup.read.BackupArchive;
import io.jangada.backup.read.KeyHistory;
import io.jangada.backup.read.RestoreGoal;
import io.jangada.backup.write.ArchiveRig.RigMember;
import io.jangada.kv.model.AuthRequest;
import io.jangada.kv.model.AuthorizedRequest;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.CompactRequest;
import io.jangada.kv.model.LeaseGrantRequest;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The writers of several members, with faults of members and of the store. */
final class ArchiveWriterTest extends WithRigs {
    /** The interval for tests that wait for the check of the archive, which runs after every 60 intervals. */
    private static final Duration SHORT_INTERVAL = Duration.ofMillis(10);

    private final Random random = new Random(50);

    @Test
    void eachRevisionIsRestoredWithItsLeasesAndRoles() throws IOException {
        ArchiveRig rig = rig();
        RigMember leader = rig.leader();
        for (int i = 0; i < 4; i++) {
            rig.commitRandom(random, 12);
            leader.awaitArchived();
        }

        rig.assertComplete(1);
        ArchiveTimeline timeline = rig.timeline();
        for (long revision = 2; revision <= rig.revision(); revision++) {
            assertThat(rig.restore(timeline, RestoreGoal.ofRevision(revision))).isEqualTo(rig.hashAt(revision));
        }
    }

    @Test
    void aTimeSelectsTheChangesUpToIt() throws IOException {
        ArchiveRig rig = rig();
        RigMember leader = rig.leader();
        leader.objects.away = true;
        rig.commitRandom(random, 20);
        long hash = rig.currentHash();
        Instant between = Instant.now();
        ArchiveRig.await(() -> System.currentTimeMillis() > between.toEpochMilli(), () -> "the clock");
        rig.put("later", "in the same segment");
        leader.objects.away = false;
        leader.awaitArchived();

        assertThat(rig.restore(rig.timeline(), RestoreGoal.ofTime(between))).isEqualTo(hash);
        RestoreGoal idle = RestoreGoal.ofTime(Instant.now());
        ArchiveRig.await(() -> !rig.timeline().endsBefore(idle), () -> "the mark of an idle time");
        assertThat(rig.restore(rig.timeline(), idle)).isEqualTo(rig.currentHash());
        assertThatThrownBy(() -> rig.restore(rig.timeline(), RestoreGoal.ofTime(Instant.EPOCH)))
                .hasMessageContaining("The earliest moment that can be restored is revision 1")
                .hasMessageEndingWith("use --revision 1");
    }

    @Test
    void aRestartedFollowerContinuesForAKilledLeader() throws IOException {
        ArchiveRig rig = rig();
        RigMember follower = rig.add().start();
        RigMember leader = rig.leader();
        leader.objects.away = true;
        follower.objects.away = true;
        rig.commitRandom(random, 30);
        follower.kill();
        leader.kill();

        follower.start().leads = true;
        rig.commitRandom(random, 30);
        follower.awaitArchived();

        rig.assertComplete(1);
        assertThat(follower.status().gaps()).isZero();
    }

    @Test
    void aFollowerWritesIfTheLeaderCannotReachTheStore() throws IOException {
        ArchiveRig rig = rig();
        RigMember follower = rig.add().start();
        RigMember leader = rig.leader();
        leader.objects.away = true;
        rig.commitRandom(random, 30);
        follower.awaitArchived();

        rig.assertComplete(1);
        ArchiveRig.await(() -> leader.status().problem().equals("the store is away"), () -> "the leader's problem");
    }

    @Test
    void aStoppingMemberWritesItsLastChanges() throws IOException {
        ArchiveRig rig = rig();
        RigMember leader = rig.leader();
        leader.leads = false;
        rig.put("last", "one");
        leader.stop();
        ArchiveRig.awaitEndOfWriters();

        rig.assertComplete(1);
    }

    @Test
    void twoLeadersAndLostAnswersDoNoHarm() throws IOException {
        ArchiveRig rig = rig();
        rig.fullInterval = Duration.ofMillis(300);
        RigMember second = rig.add().start();
        RigMember first = rig.leader();
        second.leads = true;
        for (int i = 0; i < 12; i++) {
            // The second one sends a segment late, after the first one has continued from the same point.
            second.objects.blocks = "changes";
            first.objects.losesAnswers = i % 4 == 3;
            rig.commitRandom(random, 5);
            LockSupport.parkNanos(random.nextInt(80_000_000));
            rig.commitRandom(random, 5);
            LockSupport.parkNanos(random.nextInt(80_000_000));
            second.objects.blocks = "\n";
            first.objects.losesAnswers = false;
            LockSupport.parkNanos(random.nextInt(20_000_000));
        }
        second.kill();
        first.awaitArchived();
        first.kill();
        ArchiveRig.awaitEndOfWriters();

        rig.assertComplete(1);
    }

    @Test
    void theArchiveContinuesAfterAnOutage() throws IOException {
        ArchiveRig rig = rig();
        RigMember leader = rig.leader();
        leader.objects.away = true;
        // More than one segment, in several files of the buffer.
        for (int i = 0; i < 20; i++) {
            rig.put("large", i + "x".repeat(1 << 20));
            rig.commit(new CompactRequest(rig.revision(), false));
        }
        ArchiveRig.await(() -> leader.status().isLate(), () -> "the alert");
        leader.objects.away = false;
        leader.awaitArchived();

        rig.assertComplete(1);
        assertThat(rig.timeline().spans().get(0).segments()).hasSizeGreaterThan(1);
        ArchiveRig.await(() -> bytesIn(leader.buffer) < 12 << 20, () -> "the release of the buffer");
    }

    @Test
    void aLongOutageNeedsBoundedSpaceAndLeavesARecordedGap() throws IOException {
        ArchiveRig rig = rig();
        rig.bufferBytes = 1 << 20;
        RigMember leader = rig.leader();
        rig.put("before", "the gap");
        leader.awaitArchived();
        leader.objects.away = true;
        ArchiveRig.await(() -> leader.objects.refusals.get() > 0, () -> "the outage");
        Instant inGap = Instant.now().plusMillis(1);
        ArchiveRig.await(() -> Instant.now().isAfter(inGap.plusMillis(1)), () -> "the clock");
        for (int i = 0; i < 50; i++) {
            rig.put("large", "x".repeat(100_000));
            rig.commit(new CompactRequest(rig.revision(), false));
            assertThat(bytesIn(leader.buffer)).isLessThan(3 << 19);
        }
        leader.objects.away = false;
        leader.awaitArchived();

        rig.assertComplete(2);
        assertThat(leader.status().gaps()).isOne();
        assertThat(rig.restore(rig.timeline(), RestoreGoal.ofRevision(2))).isEqualTo(rig.hashAt(2));
        for (RestoreGoal lost : List.of(RestoreGoal.ofRevision(3), RestoreGoal.ofTime(inGap))) {
            assertThatThrownBy(() -> rig.restore(rig.timeline(), lost))
                    .hasMessageContaining("can be restored is revision 2:")
                    .hasMessageContaining("The next moment that can be restored is revision 52");
        }
    }

    @Test
    void aHangingUploadHoldsNeitherTheStateNorTheChanges() throws IOException {
        ArchiveRig rig = rig();
        RigMember leader = rig.add();
        leader.objects.blocks = "/full/";
        leader.start().leads = true;
        ArchiveRig.await(() -> leader.objects.blocked.get() > 0, () -> "the upload");
        rig.put("key", "one");
        rig.put("key", "two");
        rig.commit(new CompactRequest(rig.revision(), false));

        leader.store.physicalCompaction(rig.revision()).join();
        ArchiveRig.await(() -> leader.status().revision() == rig.revision(), () -> "the changes");
        assertThat(leader.status().lagMillis()).isPositive();
        leader.stop();
        leader.store.close();
    }

    @Test
    void theLagIncludesAChangeDuringThePreviousUpload() throws IOException {
        ArchiveRig rig = rig();
        RigMember leader = rig.leader();
        leader.objects.blocks = "-r2-";
        rig.put("key", "one");
        ArchiveRig.await(() -> leader.objects.blocked.get() == 1, () -> "the first upload");
        rig.put("key", "two");
        long changedNanos = System.nanoTime();
        ArchiveRig.await(() -> System.nanoTime() - changedNanos > 100_000_000, () -> "the clock");
        leader.objects.blocks = "-r3-";
        ArchiveRig.await(() -> leader.objects.blocked.get() == 2, () -> "the second upload");

        long ageMillis = (System.nanoTime() - changedNanos) / 1_000_000;
        assertThat(leader.status().lagMillis()).isGreaterThanOrEqualTo(ageMillis);
    }

    @Test
    void aDeletedArchiveOrSegmentIsFollowedByAFullBackup() throws IOException {
        ArchiveRig rig = rig();
        rig.interval = SHORT_INTERVAL;
        RigMember leader = rig.leader();
        rig.put("key", "first");
        leader.awaitArchived();
        // This comes first. After a gap, a check in progress would record the earlier span in the new archive.
        Files.move(rig.archive, folder.resolve("elsewhere"));
        ArchiveRig.await(() -> hasFullBackup(rig), () -> "a new archive");
        rig.assertComplete(1);

        for (int i = 0; i < 2; i++) {
            rig.put("key", "value" + i);
            leader.awaitArchived();
        }
        Files.delete(rig.archive.resolve(
                rig.timeline().spans().get(0).segments().get(0).path()));
        ArchiveRig.await(() -> rig.timeline().spans().size() == 2, () -> "a new full backup");
        assertThat(rig.restore(rig.timeline(), RestoreGoal.LATEST)).isEqualTo(rig.currentHash());
    }

    private static boolean hasFullBackup(ArchiveRig rig) {
        try (BackupArchive archive = rig.open()) {
            return !archive.timelines().get(0).spans().isEmpty();
        } catch (IOException e) {
            return false;
        }
    }

    @Test
    void retentionKeepsTheNeededObjectsAndForeignFiles() throws IOException {
        ArchiveRig rig = rig();
        rig.fullInterval = Duration.ofMillis(200);
        RigMember leader = rig.leader();
        List<ArchiveObject> fulls = List.of();
        while (fulls.size() < 4) {
            rig.put("key", "value" + rig.revision());
            leader.awaitArchived();
            fulls = rig.timeline().spans().get(0).fulls();
        }
        leader.kill();
        ArchiveRig.awaitEndOfWriters();
        Path foreign = Files.writeString(rig.archive.resolve(fulls.get(0).path() + ".copy"), "of an operator");
        Retention retention = new Retention(leader.objects, leader.settings(), Clock.SYSTEM);
        leader.objects.away = false;
        Instant kept = fulls.get(1).to().time();
        long keptHash = rig.restore(rig.timeline(), RestoreGoal.ofTime(kept));

        retention.keepLast(fulls.subList(0, 2));
        assertThat(rig.timeline().spans().get(0).first()).isEqualTo(fulls.get(1).to());
        assertThat(rig.restore(rig.timeline(), RestoreGoal.ofTime(kept))).isEqualTo(keptHash);

        retention.keepLast(rig.timeline().spans().get(0).fulls());
        rig.assertComplete(1);
        assertThat(rig.timeline().spans().get(0).fulls()).hasSize(1);
        assertThat(rig.timeline().notes()).singleElement().asString().contains(".copy is ignored");
        assertThat(foreign).exists();
    }

    @Test
    void theLeaderAppliesTheRetention() throws IOException {
        ArchiveRig rig = rig();
        rig.fullInterval = Duration.ofMillis(200);
        rig.retention = Duration.ofMillis(1);
        RigMember leader = rig.leader();
        rig.commitRandom(random, 20);
        leader.awaitArchived();
        ArchiveRig.await(
                () -> rig.timeline().spans().stream()
                        .anyMatch(span -> span.first().revision() == rig.revision()),
                () -> "the deletion of the first full backup");
    }

    @Test
    void theRetentionMakesRoomInAFullStore() throws IOException {
        ArchiveRig rig = rig();
        rig.interval = SHORT_INTERVAL;
        rig.fullInterval = Duration.ofMillis(200);
        RigMember leader = rig.leader();
        ArchiveRig.await(() -> rig.timeline().spans().get(0).fulls().size() > 1, () -> "a second full backup");
        leader.kill();
        ArchiveRig.awaitEndOfWriters();
        rig.retention = Duration.ofMillis(1);
        leader.objects.isFull = true;
        rig.put("key", "value");

        leader.start().leads = true;

        leader.awaitArchived();
    }

    @Test
    void theArchiveHasTheUserOfAChangeButNoKeyForTokens() throws IOException {
        ArchiveRig rig = rig();
        RigMember leader = rig.leader();
        rig.commit(new AuthRequest.AddUser("root", "hash"));
        rig.commit(new AuthRequest.GrantRole("root", "root"));
        rig.commit(new AuthRequest.Enable(Bytes.of("the key for tokens")));
        long since = requireNonNull(leader.store.auth().users().get("root")).since();
        rig.commit(new AuthorizedRequest("root", since, ArchiveRig.putOf("a", "1", 0)));
        rig.commit(new AuthorizedRequest("root", since, ArchiveRig.putOf("b", "1", 0)));
        rig.commit(AuthorizedRequest.ofServer(new AuthRequest.Upgrade()));
        rig.commit(AuthorizedRequest.ofServer(new AuthRequest.EndToken("root", Bytes.of("ended"), 9, 1)));
        Bytes token = Bytes.of("token");
        rig.commit(new AuthorizedRequest("root", since, token, new AuthRequest.AddRole("r")));
        rig.commit(new AuthorizedRequest("root", since, token, new LeaseGrantRequest(7, 100)));
        rig.commit(new AuthorizedRequest("root", since, token, ArchiveRig.putOf("a", "2", 0)));
        rig.commit(AuthorizedRequest.ofServer(new CompactRequest(rig.revision(), false)));
        leader.awaitArchived();

        rig.assertComplete(1);
        List<KeyHistory.Line> lines = new ArrayList<>();
        try (BackupArchive archive = rig.open();
                ArchiveReplay replay = new ArchiveReplay(archive, rig.timeline(), folder, rig.report)) {
            KeyHistory.Query query = new KeyHistory.Query(Bytes.of("a"), Bytes.EMPTY, Instant.EPOCH);
            KeyHistory.run(replay, rig.timeline().spans().get(0), query, lines::add);
            assertThat(replay.store().auth().isEnabled()).isTrue();
            assertThat(replay.store().auth().endedTokens()).hasSize(1);
            assertThat(replay.store().leases().find(7))
                    .isEqualTo(leader.store.leases().find(7))
                    .hasFieldOrPropertyWithValue("owner", -1L);
            assertThat(replay.store().auth().settings().tokenKey()).isEqualTo(Bytes.EMPTY);
        }
        assertThat(lines)
                .map(line ->
                        line.event().kv().modRevision() + " " + line.cause().user())
                .containsExactly("2 root", "4 root");
    }

    private static long bytesIn(Path buffer) {
        return Stream.of(requireNonNull(buffer.toFile().listFiles()))
                .mapToLong(File::length)
                .sum();
    }
}
