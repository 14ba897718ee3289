package io.jangada.backup.read;

import static java.util.Objects.requireNonNull;

import io.jangada.api.internal.SafeText;
import io.jangada.backup.format.ArchiveObject;
import io.jangada.backup.format.ArchivePoint;
import io.jangada.backup.format.TimelineName;
import io.jangada.backup.store.ArchiveException;
import io.jangada.backup.store.ObjectStore;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One history of one cluster, as the names of its objects describe it. */
public final class ArchiveTimeline {
    private final TimelineName name;
    private final List<ArchiveSpan> spans = new ArrayList<>();
    private final List<String> damage = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private final Map<ArchiveObject, Long> sizes = new HashMap<>();

    /** The newest point in any name; null if the timeline is empty. */
    private @Nullable ArchivePoint end;

    private ArchiveTimeline(TimelineName name) {
        this.name = name;
    }

    static ArchiveTimeline read(ObjectStore objects, TimelineName name) throws IOException {
        ArchiveTimeline timeline = new ArchiveTimeline(name);
        // A full backup is written after the segment that ends at it, so this order sees both.
        List<ArchiveObject> fulls = timeline.list(objects, ArchiveObject.Kind.FULL);
        timeline.connect(fulls, timeline.list(objects, ArchiveObject.Kind.CHANGES));
        return timeline;
    }

    private List<ArchiveObject> list(ObjectStore objects, ArchiveObject.Kind kind) throws IOException {
        String timeline = name.toString();
        List<ArchiveObject> all = new ArrayList<>();
        objects.list(kind.folder(timeline), "", (file, bytes) -> {
            ArchiveObject object = ArchiveObject.parse(timeline, kind, file);
            if (object == null) {
                notes.add("the foreign object " + kind.folder(timeline) + SafeText.escape(file) + " is ignored");
            } else {
                all.add(object);
                sizes.put(object, bytes);
                end = end == null || object.to().index() >= end.index() ? object.to() : end;
            }
            return true;
        });
        return all;
    }

    /** Follows the links back from the newest segment. That omits the segments which no writer has continued. */
    private void connect(List<ArchiveObject> fulls, List<ArchiveObject> segments) {
        Map<ArchivePoint, Integer> ending = new HashMap<>();
        for (int i = 0; i < segments.size(); i++) {
            ending.put(segments.get(i).to().link(), i);
        }
        List<ArchiveObject> unused = new ArrayList<>(fulls);
        for (int at = segments.size() - 1; at >= 0; ) {
            Deque<ArchiveObject> chain = new ArrayDeque<>();
            for (Integer next = at; next != null; ) {
                at = next;
                chain.addFirst(segments.get(at));
                next = chain.getFirst().isPoint()
                        ? null
                        : ending.get(chain.getFirst().from().link());
            }
            ArchiveObject first = chain.getFirst();
            do {
                at--;
            } while (at >= 0 && segments.get(at).to().index() > first.from().index());
            addChain(List.copyOf(chain), unused);
            boolean hasEarlier = (at >= 0 && segments.get(at).chain() == first.chain())
                    || unused.stream()
                            .anyMatch(full -> full.chain() == first.chain()
                                    && full.to().index() < first.from().index());
            if (!first.isPoint() && hasEarlier) {
                damage.add(0, missing(first.from()));
            }
        }
        for (ArchiveObject full : unused) {
            spans.add(new ArchiveSpan(List.of(full), List.of()));
            if (segments.isEmpty()
                    || full.to().index()
                            > segments.get(segments.size() - 1).to().index()) {
                damage.add(missing(full.to()));
            }
        }
        spans.sort(Comparator.comparing(span -> span.fulls().get(0).name()));
    }

    private String missing(ArchivePoint to) {
        return "the object " + ArchiveObject.Kind.CHANGES.folder(name.toString()) + ArchivePoint.namesAt(to.index())
                + "-… is missing: it has the changes up to " + to;
    }

    /** Adds the span of a chain, and removes the full backups in its range from the list. */
    private void addChain(List<ArchiveObject> chain, List<ArchiveObject> unused) {
        ArchivePoint from = chain.get(0).from();
        ArchivePoint to = chain.get(chain.size() - 1).to();
        Set<ArchivePoint> points = new HashSet<>(Set.of(from.link()));
        chain.forEach(segment -> points.add(segment.to().link()));
        List<ArchiveObject> bases = unused.stream()
                .filter(full -> points.contains(full.to().link()))
                .toList();
        if (bases.isEmpty()) {
            notes.add("the changes from " + from + " to " + to + " have no full backup: it is unfinished or missing");
            return;
        }
        long start = bases.get(0).to().index();
        unused.removeAll(bases);
        unused.removeIf(full -> full.to().index() > start && full.to().index() <= to.index());
        spans.add(new ArchiveSpan(
                bases,
                chain.stream().filter(segment -> segment.to().index() > start).toList()));
    }

    public TimelineName name() {
        return name;
    }

    /** Returns the spans, the oldest first. Between two of them is a gap. */
    public List<ArchiveSpan> spans() {
        return spans;
    }

    /** Returns a sentence for each missing object. */
    public List<String> damage() {
        return damage;
    }

    /** Returns a sentence for each object that no restore can use. */
    public List<String> notes() {
        return notes;
    }

    long bytesOf(ArchiveObject object) {
        return sizes.getOrDefault(object, 0L);
    }

    public long bytesOf(ArchiveSpan span) {
        return span.objects().mapToLong(this::bytesOf).sum();
    }

    /** Returns whether the newest point can be restored. */
    public boolean isComplete() {
        return !spans.isEmpty()
                && spans.get(spans.size() - 1).last().index()
                        >= requireNonNull(end).index();
    }

    /** Returns the newest point, whether or not it can be restored; null if the timeline is empty. */
    public @Nullable ArchivePoint end() {
        return end;
    }

    /**
     * Returns the span with this moment. A time after the end of the timeline is in its last span.
     *
     * @throws ArchiveException if there is none; the message names the nearest moments
     */
    public ArchiveSpan spanOf(RestoreGoal goal) throws ArchiveException {
        ArchiveSpan before = null;
        ArchiveSpan after = null;
        for (ArchiveSpan span : spans) {
            ArchivePoint first = span.first();
            if (first.index() > goal.index()
                    || first.revision() > goal.revision()
                    || first.timeMillis() > goal.timeMillis()) {
                after = span;
                break;
            }
            before = span;
            if (goal.hasRevision() && goal.revision() <= span.last().revision()) {
                return span;
            }
        }
        boolean endsThere = after == null && isComplete();
        if (before != null && !goal.hasRevision() && (endsThere || goal.isReachedAt(before.last()))) {
            return before;
        }
        List<String> sentences = new ArrayList<>(List.of("cannot restore " + goal + " from the timeline " + name));
        damage.forEach(problem -> sentences.add("In it, " + problem));
        if (damage.isEmpty() && before != null && !endsThere) {
            sentences.add(after == null ? "After a gap, it has no full backup yet" : "That moment is in a gap");
        }
        if (before == null && after == null) {
            sentences.add("It has no full backup yet. Check 'jangada status'");
        }
        if (before != null) {
            sentences.add(latestRestorable(before.last()));
        }
        if (after != null) {
            sentences.add("The next one that can be restored is " + after.first());
        }
        throw new ArchiveException(String.join(". ", sentences));
    }

    static String latestRestorable(ArchivePoint point) {
        return "The latest moment before it that can be restored is revision " + point.revision() + ": use --time "
                + point.time();
    }
}
