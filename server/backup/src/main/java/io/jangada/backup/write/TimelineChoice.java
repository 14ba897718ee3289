package io.jangada.backup.write;

import io.jangada.backup.format.ArchiveObject;
import io.jangada.backup.format.TimelineName;
import io.jangada.backup.store.ObjectStore;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the timeline of a member among those in an archive. Not thread-safe. */
final class TimelineChoice {
    private static final Logger LOG = LoggerFactory.getLogger(TimelineChoice.class);

    private final ObjectStore objects;
    private final RecordingStore source;
    private final ArchivingMember member;
    private final Map<TimelineName, TimelineCursor> cursors = new HashMap<>();

    TimelineChoice(ObjectStore objects, RecordingStore source, ArchivingMember member) {
        this.objects = objects;
        this.source = source;
        this.member = member;
    }

    /** Returns the timeline that matches best, and the newest among equal ones; null if none can be this cluster's. */
    @Nullable
    TimelineCursor find(ArchivingMember.Facts facts) throws IOException {
        long secret = secretOf(facts);
        TimelineCursor best = null;
        for (TimelineName name : TimelineName.list(objects)) {
            if (name.cluster() != facts.cluster() || name.origin() != originOf(secret)) {
                continue;
            }
            TimelineCursor cursor = cursorOf(name, secret);
            cursor.refresh();
            if (cursor.isAhead() && facts.leads()) {
                rejectIfStillAhead(cursor);
            }
            if (cursor.match() != TimelineCursor.Match.FOREIGN
                    && (best == null || cursor.rank().compareTo(best.rank()) >= 0)) {
                best = cursor;
            }
        }
        return best;
    }

    /** Only applied entries are archived, so a current member lacks one only if the cluster has gone back in time. */
    private void rejectIfStillAhead(TimelineCursor cursor) throws IOException {
        AtomicLong newest = new AtomicLong();
        ArchiveObject.list(objects, cursor.timeline, ArchiveObject.Kind.CHANGES, source.lastApplied(), segment -> {
            newest.set(segment.to().index());
            return true;
        });
        member.awaitCurrent();
        if (source.lastApplied() < newest.get()) {
            LOG.warn("the timeline {} has changes that this cluster lacks, so it is not continued", cursor.timeline);
            cursor.reject();
        } else {
            cursor.refresh();
        }
    }

    /** Returns a new timeline. It exists in the archive as soon as it has a segment. */
    TimelineCursor create(ArchivingMember.Facts facts) {
        long secret = secretOf(facts);
        return cursorOf(new TimelineName(source.clock.epochMillis(), facts.cluster(), originOf(secret)), secret);
    }

    private TimelineCursor cursorOf(TimelineName name, long secret) {
        return cursors.computeIfAbsent(name, unused -> new TimelineCursor(name.toString(), secret, objects, source));
    }

    /** A cluster has no identity until all its first members have met. Meanwhile each leader has its own timeline. */
    static long secretOf(ArchivingMember.Facts facts) {
        return facts.identity() == 0 ? facts.incarnation() : facts.identity();
    }

    private static int originOf(long secret) {
        return (int) new PointIds(secret).finish();
    }
}
