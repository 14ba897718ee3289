package io.jangada.backup.write;

import static java.util.Objects.requireNonNull;

import io.jangada.backup.format.ArchiveKeys;
import io.jangada.backup.format.ArchiveObject;
import io.jangada.backup.read.ArchiveReplay;
import io.jangada.backup.read.ArchiveTimeline;
import io.jangada.backup.read.BackupArchive;
import io.jangada.backup.read.ReplayReport;
import io.jangada.backup.read.RestoreGoal;
import io.jangada.backup.read.RestorePlan;
import io.jangada.backup.store.ArchiveException;
import io.jangada.backup.store.ObjectDownloads;
import io.jangada.backup.write.ArchiveSimulation.Trouble;
import io.jangada.backup.write.SimulatedHistory.Step;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The guarantees of a simulated archive: a restore gives exactly the requested moment, or fails; and while no alert
 * fires, each moment in the retention can be restored.
 */
final class RestoreChecks implements ReplayReport {
    /** The documented accuracy of times. */
    private static final long TOLERANCE_MILLIS = 2_000;

    private static final Pattern TIME = Pattern.compile("(\\d{4})(\\d\\d)(\\d\\dT\\d\\d)(\\d\\d)(\\d\\d)\\.?(\\d{3})Z");
    private static final Pattern BRANCH = Pattern.compile("\\S+@\\S+");

    int exact;
    int refused;

    /** The number of refusals because of a fork inside a timeline. */
    int forkRefusals;

    int lostTimelines;

    /** True if a slow clock may have been corrected between two starts. That looks like a long downtime. */
    boolean startsHideJumps;

    /** The last time at which a cluster was lost, with the changes that it had not archived. */
    long replacedMillis;

    private final ArchiveSimulation world;

    RestoreChecks(ArchiveSimulation world) {
        this.world = world;
    }

    BackupArchive open(ArchiveKeys keys) throws IOException {
        return BackupArchive.open(
                ArchiveSimulation.URL, new ObjectDownloads(world.bucket, Runnable::run, pause -> {}), keys, world);
    }

    private Step restore(BackupArchive archive, ArchiveTimeline timeline, RestoreGoal goal) throws IOException {
        try (ArchiveReplay replay = new ArchiveReplay(archive, timeline, this)) {
            // A timeline that has lost all its marks looks like one of release 0.4.0, whose plan has a warning.
            boolean losesMarks = world.has(Trouble.LYING_STORE, Trouble.LOST_OBJECT);
            replay.runTo(
                    losesMarks ? goal : RestorePlan.of(archive, timeline, goal).goal());
            return world.history.of(replay.store());
        }
    }

    /** Restores without the key, and then a revision that does not exist. */
    void failRestore() {
        try (BackupArchive archive = open(ArchiveKeys.NONE)) {
            ArchiveTimeline timeline = archive.timelineOf(RestoreGoal.LATEST, 0);
            requireLatest(restore(archive, timeline, RestoreGoal.LATEST));
            restore(archive, timeline, RestoreGoal.ofRevision(Integer.MAX_VALUE));
            throw new AssertionError("a revision that no cluster had is restored");
        } catch (IOException e) {
            refused++;
        }
    }

    boolean restoreInto(SimulatedCluster cluster) throws IOException {
        try (BackupArchive archive = open(world.fixture.allSecretKeys())) {
            ArchiveTimeline timeline = archive.timelineOf(RestoreGoal.LATEST, 0);
            try (ArchiveReplay replay = new ArchiveReplay(archive, timeline, this)) {
                replay.runTo(RestoreGoal.LATEST);
                cluster.restore(SimulatedCluster.Flushed.of(replay.store()), timeline.linkTo(replay.position()));
                return true;
            }
        } catch (ArchiveException e) {
            return false;
        }
    }

    void restoresAreExact(int times) throws IOException {
        try (BackupArchive archive = open(world.fixture.allSecretKeys())) {
            attempt(archive, RestoreGoal.LATEST, this::requireLatest);
            if (world.has(Trouble.OLD_IMAGE)) {
                for (ArchiveTimeline timeline : archive.timelines()) {
                    attemptByName(archive, timeline);
                }
            }
            long revision = world.chance.pick(List.copyOf(world.history.steps.values())).revision;
            attempt(
                    archive,
                    RestoreGoal.ofRevision(revision),
                    got -> require(got.revision == revision, "another revision", got));
            for (int i = 0; i < times; i++) {
                long millis = world.chance.between(
                        ArchiveSimulation.START_MILLIS,
                        Math.min(world.epochMillis(), ArchiveSimulation.START_MILLIS + 42_000));
                attempt(archive, RestoreGoal.ofTime(Instant.ofEpochMilli(millis)), got -> requireTime(got, millis));
            }
        } catch (ArchiveException e) {
            refused++;
        }
    }

    private void attempt(BackupArchive archive, RestoreGoal goal, Consumer<Step> check) throws IOException {
        try {
            Step got = restore(archive, archive.timelineOf(goal, 0), goal);
            world.trace("the restore of " + goal + " gives " + got);
            check.accept(got);
            exact++;
        } catch (ArchiveException e) {
            isFork(e);
            refused++;
        }
    }

    /** The name of a timeline chooses no branch, so the restore must have all changes of that timeline or fail. */
    private void attemptByName(BackupArchive archive, ArchiveTimeline timeline) throws IOException {
        try {
            Step got = restore(archive, timeline, RestoreGoal.LATEST);
            String folder = ArchiveObject.Kind.CHANGES.folder(timeline.name().toString());
            world.bucket.objects.forEach((name, stored) -> require(
                    !name.startsWith(folder) || got.includes(stored.step()), "a named timeline lacks changes", name));
        } catch (ArchiveException e) {
            isFork(e);
        }
    }

    private void requireLatest(Step got) {
        world.bucket.objects.forEach((name, stored) ->
                require(got.includes(stored.step()), "the latest moment lacks archived changes", name));
    }

    /** Checks that no name has the time of one wrong clock. */
    void timesAreTrue() {
        if (!world.has(Trouble.CLOCK_JUMP)) {
            world.bucket.objects.forEach((name, stored) -> TIME.matcher(name)
                    .results()
                    .forEach(found -> {
                        long millis = Instant.parse(TIME.matcher(found.group()).replaceAll("$1-$2-$3:$4:$5.$6Z"))
                                .toEpochMilli();
                        require(
                                millis >= ArchiveSimulation.START_MILLIS - TOLERANCE_MILLIS
                                        && millis <= stored.millis() + TOLERANCE_MILLIS,
                                "a name has a wrong time",
                                name);
                    }));
        }
    }

    /** Follows the advice after a fork: one of the branches must have this state. */
    private void requireBranchWith(Step last, BackupArchive archive, ArchiveException refusal) throws IOException {
        List<Step> branches = new ArrayList<>();
        for (Matcher found = BRANCH.matcher(String.valueOf(refusal.getMessage())); found.find(); ) {
            ArchiveTimeline branch = archive.named(found.group());
            if (branch.isComplete() && requireNonNull(branch.end()).revision() == last.revision) {
                branches.add(restore(archive, branch, RestoreGoal.LATEST));
            }
        }
        require(branches.contains(last), "no branch has the running cluster", refusal);
    }

    private boolean isFork(ArchiveException refusal) {
        boolean isFork = String.valueOf(refusal.getMessage()).contains("has forked");
        require(!isFork || mayFork(), "a refusal without a fork", refusal);
        forkRefusals += isFork ? 1 : 0;
        return isFork;
    }

    /** If the time of the majority goes back across a gap, the archive looks like a fork. */
    private boolean mayFork() {
        return world.has(Trouble.OLD_IMAGE, Trouble.CLOCK_JUMP);
    }

    private void requireTime(Step got, long millis) {
        require(startsHideJumps || got.millis <= millis + TOLERANCE_MILLIS, "a time gives a later state", got);
        boolean hasCopies = replacedMillis > 0 || world.has(Trouble.DRILL);
        for (Step next : world.history.steps.values()) {
            if (got.equals(next.parent) && next.millis < millis - TOLERANCE_MILLIS) {
                // The restored state can be that of another cluster. The archive cannot know about unarchived changes.
                require(
                        hasCopies
                                && world.bucket.objects.values().stream()
                                        .noneMatch(stored -> stored.millis() < millis
                                                && !stored.writer().isDrill
                                                && stored.step().includes(next)),
                        "a time gives an older state",
                        next);
            }
        }
    }

    /** Checks the state of a member that reports no lag. It notices lost objects only later. */
    void isArchived(Step step) {
        require(
                world.has(Trouble.LYING_STORE, Trouble.EMPTIED_STORE, Trouble.LOST_OBJECT, Trouble.FORK)
                        || world.bucket.objects.descendingMap().values().stream()
                                .anyMatch(stored -> stored.step().includes(step)),
                "a member without a lag has a change that the archive lacks",
                step);
    }

    /** Checks the archive after all faults have ended. */
    void archiveIsComplete() throws IOException {
        Step last = world.cluster.leader().orElseThrow().step;
        boolean alert = world.gapAlert;
        // A member that ends can have been the only one with some changes, or with the first full backup.
        boolean restarts = world.has(
                Trouble.KILL,
                Trouble.KILL_IN_OUTAGE,
                Trouble.STOP,
                Trouble.POWER_LOSS,
                Trouble.NEW_KEY,
                Trouble.FORGOTTEN_KEY);
        boolean losesObjects = world.has(Trouble.LYING_STORE, Trouble.EMPTIED_STORE, Trouble.LOST_OBJECT);
        boolean mayLose = restarts || losesObjects || world.has(Trouble.SMALL_BUFFER, Trouble.FAILING_STORE);
        require(!alert || mayLose || world.has(Trouble.CLOCK_JUMP, Trouble.OLD_IMAGE), "an alert without a loss", last);
        for (SimulatedMember member : world.cluster.running()) {
            ArchiveStatus status = member.writer.status();
            require(
                    status.lagMillis() == 0 && status.problem().isEmpty(),
                    "an alert does not end",
                    "member " + member.host.number + " " + status);
        }
        List<String> written = world.bucket.objects.entrySet().stream()
                .filter(entry ->
                        entry.getKey().contains("/") && entry.getValue().millis() > world.epochMillis() - 10_000)
                .map(entry -> entry.getKey().split("/")[0])
                .distinct()
                .toList();
        require(written.size() == 1, "a cluster writes timelines in parallel", written);
        boolean forks = world.has(Trouble.DRILL, Trouble.OLD_IMAGE) || world.bucket.wroteAfterLoss;
        try (BackupArchive archive = open(
                world.key < 0 ? ArchiveKeys.NONE : world.fixture.secretKeys().get(world.key))) {
            // After a gap, it is possible that no member can compare the end of the previous timeline.
            ArchiveTimeline timeline = forks || losesObjects || (alert && mayLose)
                    ? archive.named(written.get(0))
                    : archive.timelineOf(RestoreGoal.LATEST, 0);
            if (!restoresWithoutChoice(archive, timeline, last)) {
                return;
            }
            // A wrong clock causes an alert, but must not cause a loss.
            if (!(alert && (mayLose || world.has(Trouble.OLD_IMAGE)))) {
                // The alert for another timeline takes longer. LossChecks requires it.
                requireRetention(
                        archive,
                        last,
                        forks || losesObjects
                                ? world.bucket.firstFullMillis.getOrDefault(written.get(0), 0L)
                                : world.cluster.firstFullMillis,
                        forks || losesObjects ? timeline : null);
            }
        } catch (ArchiveException e) {
            throw new AssertionError("a restore fails without an alert: " + e.getMessage(), e);
        }
    }

    private boolean restoresWithoutChoice(BackupArchive archive, ArchiveTimeline timeline, Step last)
            throws IOException {
        try {
            require(restore(archive, timeline, RestoreGoal.LATEST).equals(last), "the lag hides changes", last);
            return true;
        } catch (ArchiveException e) {
            if (!isFork(e)) {
                throw e;
            }
            requireBranchWith(last, archive, e);
            return false;
        }
    }

    private void requireRetention(BackupArchive archive, Step last, long startMillis, @Nullable ArchiveTimeline named)
            throws IOException {
        long oldest = world.retention.isZero() ? 0 : world.epochMillis() - world.retention.toMillis();
        oldest = Math.max(oldest, startMillis);
        // After these faults, a member that has applied a change late can write it. Only its revision selects it then.
        boolean timed = !world.has(
                        Trouble.POWER_LOSS,
                        Trouble.OLD_IMAGE,
                        Trouble.PARTITION,
                        Trouble.LATE_MEMBER,
                        Trouble.CLOCK_JUMP,
                        Trouble.SMALL_BUFFER)
                && (world.cluster.hosts.size() == 1
                        || !world.has(
                                Trouble.KILL,
                                Trouble.KILL_IN_OUTAGE,
                                Trouble.STOP,
                                Trouble.NEW_KEY,
                                Trouble.FORGOTTEN_KEY));
        for (Step step = last; step.millis > oldest; step = requireNonNull(step.parent)) {
            RestoreGoal goal = timed && world.chance.chance(0.5)
                    ? RestoreGoal.ofTime(Instant.ofEpochMilli(step.millis + 50))
                    : RestoreGoal.ofRevision(step.revision);
            RestorePlan.of(archive, named == null ? archive.timelineOf(goal, 0) : named, goal);
        }
    }

    private static void require(boolean holds, String violation, Object detail) {
        if (!holds) {
            throw new AssertionError(violation + ": " + detail);
        }
    }

    @Override
    public void progress(String step, long done, long total) {}

    @Override
    public void warn(String warning) {
        if (warning.contains("has forked")) {
            require(mayFork(), "a warning without a fork", warning);
        } else if (warning.contains("has lost the segment")) {
            require(
                    world.has(Trouble.LYING_STORE, Trouble.EMPTIED_STORE, Trouble.LOST_OBJECT, Trouble.FORK),
                    "a warning without a loss",
                    warning);
        }
    }
}
