package io.jangada.backup.write;

import static java.util.Objects.requireNonNull;

import io.jangada.api.internal.FileErrors;
import io.jangada.backup.format.ArchiveKeys;
import io.jangada.backup.format.ArchiveObject;
import io.jangada.backup.format.ArchivePoint;
import io.jangada.backup.store.ArchiveException;
import io.jangada.backup.store.ObjectStore;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the archive current. It runs on each member, and the node never waits for it.
 *
 * <ul>
 *   <li>The leader writes. The others only look at the archive, and release the changes that it has.
 *   <li>A follower writes while there is no leader, or if the archive makes no progress.
 *   <li>No lock is needed: all members have the same changes, and each segment names the one that it continues.
 *   <li>If no member has the next change, the leader starts a new chain with a full backup. That records the gap.
 * </ul>
 */
final class ArchiveWriter {
    private static final Logger LOG = LoggerFactory.getLogger(ArchiveWriter.class);
    private static final String WRONG_CLOCK = "the newest times in the archive contradict the time of the cluster,"
            + " so --time is unreliable. Synchronize the clocks of all members";

    /** Times in intervals. A round comes twice in an interval, which leaves the other half for the upload. */
    private static final double ROUND = 0.5;

    private static final double FOLLOWER_PATIENCE = 1.5;
    private static final double LEADER_PATIENCE = 3;
    private static final double IDLE_ROUND = 3;

    private final ArchiveSettings settings;
    private final RecordingStore source;
    private final ArchivingMember member;
    private final TimelineChoice timelines;
    private final SegmentUpload segments;
    final FullBackups fulls;
    private final ArchiveLag lag;
    private final long startNanos;

    private volatile String problem = "";
    private volatile boolean clocksDiffer;
    private @Nullable TimelineCursor cursor;

    /** The last segment of this member. */
    private @Nullable ArchiveObject own;

    private long roundNanos;
    private long surveyNanos;

    /** The last time at which the archive had progress, nothing to do, or a failure that all members may have had. */
    private long progressNanos;

    private boolean led;

    /** Creates a writer without threads: the caller runs its steps, and the executor its long tasks. */
    ArchiveWriter(
            ArchiveSettings settings,
            RecordingStore source,
            ArchivingMember member,
            ObjectStore objects,
            Executor background) {
        this.settings = settings;
        this.source = source;
        this.startNanos = source.clock.nanoTime();
        this.progressNanos = source.clock.nanoTime();
        this.member = member;
        this.timelines = new TimelineChoice(objects, source, member, settings.url());
        this.segments = new SegmentUpload(settings, objects, source);
        this.fulls = new FullBackups(settings, objects, source, background);
        this.lag = new ArchiveLag(settings, source, fulls);
        this.roundNanos = startNanos - settings.intervals(IDLE_ROUND);
        this.surveyNanos = roundNanos;
    }

    /** Returns the current state without waiting. Thread-safe. */
    ArchiveStatus status() {
        String failure = problem.isEmpty() ? fulls.problem() : problem;
        return lag.status(failure.isEmpty() && clocksDiffer ? WRONG_CLOCK : failure);
    }

    /** Does the work that is due. The last step of a member writes all its changes. */
    void runOnce(boolean last) {
        try {
            source.buffer.shrink();
            ArchivingMember.Facts facts = member.facts();
            boolean waiting = lag.update();
            progressNanos = waiting ? progressNanos : source.clock.nanoTime();
            boolean urgent = last ? waiting || facts.leads() : facts.leads() && !led;
            boolean busy = waiting || !problem.isEmpty() || (facts.leads() && isFullDue());
            if (isReady(facts)
                    && (urgent || (!last && hasPassed(roundNanos, busy ? ROUND : facts.leads() ? 1 : IDLE_ROUND)))) {
                led = facts.leads();
                roundNanos = source.clock.nanoTime();
                round(facts, last);
                if (!problem.isEmpty()) {
                    LOG.info("the archive {} works again", settings.url());
                    problem = "";
                }
            }
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            progressNanos = source.clock.nanoTime();
            if (problem.isEmpty()) {
                LOG.warn("the archive has a problem: {}", describe(e));
            }
            problem = describe(e);
        }
    }

    private boolean isReady(ArchivingMember.Facts facts) {
        // Only a leader puts the current time into names.
        return source.lastApplied() > 0
                && (source.clock.isKnown() || !facts.leads())
                && (facts.identity() != 0
                        || (!facts.incarnations().isEmpty() && hasPassed(startNanos, LEADER_PATIENCE)));
    }

    private boolean isFullDue() {
        ArchiveObject head = lag.head();
        return head == null || fulls.isDue(head);
    }

    private boolean hasPassed(long sinceNanos, double intervals) {
        return source.clock.nanoTime() - sinceNanos >= settings.intervals(intervals);
    }

    private void round(ArchivingMember.Facts facts, boolean last) throws IOException {
        TimelineCursor current = look(facts);
        ArchiveObject head = lag.head();
        requireKey(head);
        if (!facts.leads()) {
            fulls.resign();
        } else if (head != null
                && !last
                && (fulls.isBaseOf(head) || !status().problem().isEmpty())) {
            // This comes before the writes, because a full store needs the deletion of old objects.
            fulls.maintain(head);
        }
        boolean writes = facts.leads()
                || last
                || !facts.hasLeader()
                || (current != null && own != null && own.equals(current.head()))
                || hasPassed(progressNanos, FOLLOWER_PATIENCE);
        if (current != null && current.canContinue()) {
            continueChain(facts, current, writes, last);
        } else if (facts.leads() && !last && (current == null || !current.isAhead())) {
            startChain(facts, current);
        }
        boolean differ = cursor != null && cursor.clocksDiffer();
        if (differ && !clocksDiffer) {
            LOG.warn(WRONG_CLOCK);
        }
        clocksDiffer = differ;
    }

    private void requireKey(@Nullable ArchiveObject head) throws IOException {
        ArchiveObject full = fulls.newest();
        if (settings.keys().equals(ArchiveKeys.NONE)
                && ((full != null && full.keys() != 0) || timelines.isEncrypted(head))) {
            throw new ArchiveException("the archive is encrypted, but this member has no backup-public-key, so it"
                    + " writes nothing. Set the key, or set it to 'none' to continue without encryption");
        }
    }

    private void continueChain(ArchivingMember.Facts facts, TimelineCursor current, boolean writes, boolean last)
            throws IOException {
        ArchiveObject head = current.head();
        long applied = source.lastApplied();
        if (writes) {
            wrote(current, () -> segments.writeChanges(current, applied));
        }
        if (facts.leads() && Objects.equals(head, current.head())) {
            wrote(current, () -> segments.writeIdle(current, applied));
        }
        lag.measure(applied, roundNanos);
        if (facts.leads() && !last && fulls.canBegin()) {
            FullBackups.Border border = state -> wrote(current, () -> segments.writeUpTo(current, state, true));
            if (facts.identity() != 0 && current.secret != facts.identity()) {
                // The secret of a provisional timeline would leave the cluster with one member.
                TimelineCursor next = timelines.create(facts);
                fulls.begin(next.timeline, state -> {
                    ArchivePoint end = border.write(state).to();
                    return wrote(next, () -> segments.start(next, end));
                });
                return;
            } else if (isFullDue()) {
                fulls.begin(current.timeline, border);
            }
        }
        if (facts.leads() && (last || !segments.hasMarked() || Objects.equals(head, current.head()))) {
            segments.markIdle(requireNonNull(current.head()));
        }
    }

    /** Returns this cluster's timeline with its current end; null if there is none. */
    private @Nullable TimelineCursor look(ArchivingMember.Facts facts) throws IOException {
        ArchiveObject before = lag.head();
        TimelineCursor found = cursor;
        // The other members may have moved to another timeline, above all if this one has no progress.
        boolean surveys = hasPassed(surveyNanos, IDLE_ROUND);
        boolean settled = false;
        if (found != null && found.secret == facts.identity() && !surveys) {
            found.refresh();
            settled =
                    found.canContinue() && (Objects.equals(found.head(), own) || !Objects.equals(found.head(), before));
        }
        found = settled ? found : timelines.find(facts);
        ArchiveObject head = seen(found);
        if (found != null && head != null) {
            if (!head.equals(before)) {
                progressNanos = source.clock.nanoTime();
                fulls.checkSoon();
            }
            if (fulls.isDue(head) || surveys) {
                fulls.refresh(head.timeline());
            }
            timelines.record(found, surveys);
            source.buffer.release(head.from().index());
        }
        surveyNanos = surveys ? source.clock.nanoTime() : surveyNanos;
        return found;
    }

    private @Nullable ArchiveObject seen(@Nullable TimelineCursor current) throws IOException {
        ArchiveObject head = current == null ? null : current.head();
        cursor = current;
        if (timelines.findsLoss(head)) {
            lag.countGap();
        }
        lag.seen(head);
        return head;
    }

    private void startChain(ArchivingMember.Facts facts, @Nullable TimelineCursor current) throws IOException {
        ArchiveObject head = current == null ? null : current.head();
        boolean waitsForOthers = head != null
                && !facts.isAlone()
                && (lag.hasChanges() ? !hasPassed(progressNanos, LEADER_PATIENCE) : !fulls.isDue(head));
        if (waitsForOthers || !fulls.canBegin()) {
            return;
        }
        // A new leader can still be applying old entries.
        member.awaitCurrent();
        // An end that this member could not compare can be that of a copy of the cluster.
        boolean isKnown = current != null && head != null && current.match() != TimelineCursor.Match.UNKNOWN;
        TimelineCursor target = isKnown ? requireNonNull(current) : timelines.create(facts);
        if (head != null && !isKnown && lag.hasChanges()) {
            LOG.warn("the archive has a gap after {}: no member has the next changes", head.to());
            lag.countGap();
        }
        fulls.begin(target.timeline, state -> wrote(target, () -> segments.start(target, state)));
    }

    /** Writes segments, and records their progress even if the last one fails. */
    private ArchiveObject wrote(TimelineCursor target, Writing writing) throws IOException {
        ArchiveObject before = target.head();
        try {
            return writing.run();
        } finally {
            if (!Objects.equals(before, target.head())) {
                own = seen(target);
                progressNanos = source.clock.nanoTime();
                timelines.record(target, false);
            }
        }
    }

    @FunctionalInterface
    private interface Writing {
        ArchiveObject run() throws IOException;
    }

    static String describe(Throwable failure) {
        return failure instanceof ArchiveException
                ? String.valueOf(failure.getMessage())
                : FileErrors.explained(failure.toString(), failure);
    }
}
