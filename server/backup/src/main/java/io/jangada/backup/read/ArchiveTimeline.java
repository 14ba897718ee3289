package io.jangada.backup.read;

import static java.util.Objects.requireNonNull;

import io.jangada.api.internal.SafeText;
import io.jangada.api.spi.Clock;
import io.jangada.backup.format.ArchiveObject;
import io.jangada.backup.format.ArchivePoint;
import io.jangada.backup.format.ParentLink;
import io.jangada.backup.format.PrunedTimelines;
import io.jangada.backup.format.TimelineName;
import io.jangada.backup.store.ArchiveException;
import io.jangada.backup.store.ObjectStore;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One history of one cluster, as the names of its objects describe it. */
public final class ArchiveTimeline {
    private static final Comparator<ArchivePoint> ORDER =
            Comparator.comparingLong(ArchivePoint::index).thenComparingLong(ArchivePoint::timeMillis);

    private final TimelineName name;

    /** Empty for a whole timeline; for a branch, {@code @} and the id of its last point. */
    private final String branch;

    private final Clock clock;
    private final List<ArchiveSpan> spans = new ArrayList<>();
    private final List<String> damage = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private final Map<ArchiveObject, Long> sizes = new HashMap<>();

    private final List<ParentLink> parents = new ArrayList<>();
    private final List<ArchiveObject> marks = new ArrayList<>();
    private boolean recordsParents;

    /** The oldest point in any name; null if the timeline is empty. */
    private @Nullable ArchivePoint start;

    /** The newest point in any name; null if the timeline is empty. */
    private @Nullable ArchivePoint end;

    private ArchiveTimeline(TimelineName name, String branch, Clock clock) {
        this.branch = branch;
        this.clock = clock;
        this.name = name;
    }

    static ArchiveTimeline read(ObjectStore objects, TimelineName name, Clock clock) throws IOException {
        ArchiveTimeline timeline = new ArchiveTimeline(name, "", clock);
        // A mark or a full backup is written after the segment that ends at it, so this order sees both.
        timeline.marks.addAll(timeline.list(objects, ArchiveObject.Kind.IDLE));
        List<ArchiveObject> fulls = timeline.list(objects, ArchiveObject.Kind.FULL);
        timeline.connect(fulls, timeline.list(objects, ArchiveObject.Kind.CHANGES));
        objects.list(ParentLink.folder(name.toString()), "", (file, bytes) -> {
            timeline.recordsParents |= file.equals(ParentLink.MARKER);
            Optional.ofNullable(ParentLink.parse(file)).ifPresent(timeline.parents::add);
            return true;
        });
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
                add(object, bytes);
            }
            return true;
        });
        return all;
    }

    private void add(ArchiveObject object, long bytes) {
        sizes.put(object, bytes);
        start = start == null || object.from().index() < start.index() ? object.from() : start;
        end = end == null || ORDER.compare(object.to(), end) > 0 ? object.to() : end;
    }

    /** Returns a branch for each point after this one that no segment continues. */
    Stream<ArchiveTimeline> branchesAfter(ArchivePoint shared) {
        List<ArchiveObject> segments = allSegments();
        Set<ArchivePoint> seen = new HashSet<>();
        segments.stream()
                .filter(each -> !each.isPoint())
                .forEach(each -> seen.add(each.from().link()));
        List<ArchiveObject> tips = new ArrayList<>();
        for (ArchiveObject segment : segments) {
            if (segment.to().index() >= shared.index() && seen.add(segment.to().link())) {
                tips.add(segment);
            }
        }
        return tips.stream().map(this::branchTo);
    }

    /** Returns the part of this timeline from which the links lead to a segment. Later objects do not change it. */
    ArchiveTimeline branchTo(ArchiveObject tip) {
        Map<ArchivePoint, ArchiveObject> ending = new HashMap<>();
        allSegments().forEach(segment -> ending.put(segment.to().link(), segment));
        Deque<ArchiveObject> path = new ArrayDeque<>();
        Set<ArchivePoint> points = new HashSet<>(Set.of(tip.to().link()));
        for (ArchiveObject at = tip;
                at != null;
                at = at.isPoint() ? null : ending.get(at.from().link())) {
            path.addFirst(at);
            points.add(at.from().link());
        }
        ArchiveTimeline part = new ArchiveTimeline(name, branchOf(tip), clock);
        List<ArchiveObject> fulls = sizes.keySet().stream()
                .filter(each -> each.kind() == ArchiveObject.Kind.FULL
                        && points.contains(each.to().link()))
                .sorted(Comparator.comparing(ArchiveObject::name))
                .toList();
        marks.stream().filter(mark -> mark.to().link().equals(tip.to().link())).forEach(part.marks::add);
        Stream.of(part.marks, fulls, path).flatMap(Collection::stream).forEach(each -> part.add(each, bytesOf(each)));
        part.connect(fulls, List.copyOf(path));
        part.parents.addAll(parents);
        part.recordsParents = !lacksIdleTimes();
        return part;
    }

    static String branchOf(ArchiveObject tip) {
        return "@" + HexFormat.of().toHexDigits(tip.to().id());
    }

    /** Returns whether this is one branch of a timeline, which an operator has chosen. */
    public boolean isBranch() {
        return !branch.isEmpty();
    }

    /** Returns the value of {@code --timeline} that selects this timeline or branch. */
    public String choice() {
        return name + branch;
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
        spans.sort(Comparator.comparingLong((ArchiveSpan span) -> span.first().index())
                .thenComparingLong(span -> span.last().index()));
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

    /**
     * Deletes the objects that servers have written, and records that. After an interruption, the timeline still has
     * its end or that record.
     */
    public void delete(ObjectStore objects, ReplayReport report) throws IOException {
        List<String> paths = new ArrayList<>();
        String ends = ParentLink.endsFolder(name.toString());
        ParentLink.list(objects, ends).forEach(link -> paths.add(ends + link.name()));
        sizes.keySet().stream()
                .sorted(Comparator.comparing(ArchiveObject::to, ORDER))
                .forEach(object -> paths.add(object.path()));
        int last = 0;
        for (int i = 0; i < paths.size(); i++) {
            last = paths.get(i).startsWith(ArchiveObject.Kind.IDLE.folder(name.toString())) ? last : i;
        }
        String links = ParentLink.folder(name.toString());
        parents.forEach(link -> paths.add(links + link.name()));
        paths.add(links + ParentLink.MARKER);
        for (int i = 0; i < paths.size(); i++) {
            report.progress("Deleting the timeline " + name, i, paths.size());
            if (i == last) {
                // A full store accepts the record only after some deletions.
                PrunedTimelines.add(objects, name.toString());
            }
            objects.delete(paths.get(i));
        }
    }

    /** Returns the segments in the order of their starts, including those that no span has. */
    List<ArchiveObject> allSegments() {
        return sizes.keySet().stream()
                .filter(object -> object.kind() == ArchiveObject.Kind.CHANGES)
                .sorted(Comparator.comparing(ArchiveObject::from, ORDER).thenComparing(ArchiveObject::name))
                .toList();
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

    public List<ParentLink> parents() {
        return parents;
    }

    /** Returns the link for a cluster that is restored to this point. It names the end only if nothing is omitted. */
    public ParentLink linkTo(ArchivePoint point) {
        return new ParentLink(name.toString(), requireNonNull(end).index() == point.index() ? end : point);
    }

    /** Returns whether the history of this timeline includes all of another one. */
    boolean continues(ArchiveTimeline other) {
        ArchivePoint last = other.end;
        if (last == null || start == null || requireNonNull(end).index() < last.index()) {
            return false;
        }
        boolean sameCluster = name.cluster() == other.name.cluster();
        if (!recordsParents
                && !other.recordsParents
                && other.marks.isEmpty()
                && parents.stream().noneMatch(link -> link.parent().equals(other.name.toString()))
                && sameCluster
                && name.origin() == other.name.origin()
                && name.createdMillis() > last.timeMillis()
                && start.index() >= last.index()
                && start.revision() >= last.revision()) {
            // Release 0.4.0 has no links or idle marks. They show a later release even if the markers are lost.
            return true;
        }
        // A cluster that has outlived its restore has a later time at its end, even if it is idle.
        return parents.stream()
                .anyMatch(link -> link.parent().equals(other.name.toString())
                        && (sameCluster
                                ? link.point().link().equals(last.link())
                                : link.point().equals(last)));
    }

    /** Returns whether the cluster of this timeline can have had this moment. It can have outlived the end. */
    boolean mayHave(RestoreGoal goal, long runningCluster) {
        boolean beginsInTheFuture = name.createdMillis() > clock.epochMillis() + ArchivePoint.TOLERANCE_MILLIS;
        return start != null
                && (goal.hasTime()
                        ? name.createdMillis() <= goal.timeMillis() || beginsInTheFuture || has(goal)
                        : !goal.isBefore(start)
                                && (name.cluster() == runningCluster || goal.isReachedAt(requireNonNull(end))));
    }

    boolean has(RestoreGoal goal) {
        return goal.hasTime()
                ? !periodsWith(goal.timeMillis()).isEmpty()
                : spans.stream().anyMatch(span -> !goal.isBefore(span.first()) && goal.isReachedAt(span.last()));
    }

    /** Returns whether the goal is a time after all segments and marks of this timeline. */
    public boolean endsBefore(RestoreGoal goal) {
        return goal.hasTime()
                && isComplete()
                && sizes.keySet().stream()
                        .filter(object -> object.kind() != ArchiveObject.Kind.FULL || !damage.isEmpty())
                        .allMatch(object -> object.to().timeMillis() < goal.timeMillis());
    }

    boolean lacksIdleTimes() {
        return !recordsParents && marks.isEmpty() && damage.isEmpty();
    }

    /** Returns the last point of a span, with the latest time at which the cluster is known to have had it. */
    public ArchivePoint endOf(ArchiveSpan span) {
        return Stream.concat(Stream.of(span.last()), marksOf(span).map(ArchiveObject::to))
                .max(ORDER)
                .orElseThrow();
    }

    private Stream<ArchiveObject> marksOf(ArchiveSpan span) {
        return marks.stream().filter(mark -> mark.to().link().equals(span.last().link()));
    }

    private Stream<ArchiveObject> periods() {
        return spans.stream().flatMap(span -> Stream.concat(span.segments().stream(), marksOf(span)));
    }

    /** Returns the objects that have the state of a time. */
    private List<ArchiveObject> periodsWith(long millis) {
        List<ArchiveObject> found = periods()
                .filter(each ->
                        each.from().timeMillis() < millis && millis <= each.to().timeMillis())
                .toList();
        return found.isEmpty()
                ? spans.stream()
                        .flatMap(span -> span.fulls().stream())
                        .filter(full -> full.to().timeMillis() == millis)
                        .limit(1)
                        .toList()
                : found;
    }

    /** Returns the object with the state of a time that {@link #has} accepts, unless others contradict its times. */
    ArchiveObject periodOf(RestoreGoal goal) throws ArchiveException {
        List<ArchiveObject> found = periodsWith(goal.timeMillis());
        ArchiveObject first = found.get(0);
        long from = first.from().timeMillis() + ArchivePoint.TOLERANCE_MILLIS;
        long to = first.to().timeMillis() - ArchivePoint.TOLERANCE_MILLIS;
        Stream<ArchiveObject> inside = periods()
                .filter(each -> each.from().timeMillis() != each.to().timeMillis()
                        && each.to().timeMillis() > from
                        && each.to().timeMillis() < to);
        // A member cannot notice that its clock has jumped between two starts.
        if (to > clock.epochMillis()
                || Stream.concat(found.stream(), inside)
                        .anyMatch(each -> each.to().index() != first.to().index() || each.kind() != first.kind())) {
            throw wrongClock(goal, found);
        }
        return first;
    }

    static ArchiveException wrongClock(RestoreGoal goal, List<ArchiveObject> periods) {
        return new ArchiveException("cannot restore " + goal + ": the times in the archive are contradictory,"
                + " because a clock was wrong. That time can be "
                + periods.stream()
                        .limit(10)
                        .map(each -> "between " + each.from() + " and " + each.to())
                        .collect(Collectors.joining(", or "))
                + ". Use --revision; 'jangada backup history' shows the changes");
    }

    /**
     * Returns the span with this moment.
     *
     * @throws ArchiveException if there is none; the message names the nearest moments
     */
    public ArchiveSpan spanOf(RestoreGoal goal) throws ArchiveException {
        if (goal.hasTime() && has(goal)) {
            return spanOf(RestoreGoal.ofIndex(periodOf(goal).to().index()));
        }
        if (goal.equals(RestoreGoal.LATEST) && isComplete()) {
            return spans.get(spans.size() - 1);
        }
        for (ArchiveSpan span : spans) {
            if (!goal.hasTime() && !goal.isBefore(span.first()) && goal.isReachedAt(span.last())) {
                return span;
            }
        }
        throw new ArchiveException(whyNot(goal));
    }

    String whyNot(RestoreGoal goal) {
        List<ArchivePoint> points = spans.stream()
                .flatMap(span -> Stream.concat(span.objects().map(ArchiveObject::to), Stream.of(endOf(span))))
                .sorted(ORDER)
                .toList();
        int count = points.size();
        while (count > 0 && goal.isBefore(points.get(count - 1))) {
            count--;
        }
        ArchivePoint before = count == 0 ? null : points.get(count - 1);
        ArchivePoint after = count == points.size() ? null : points.get(count);
        List<String> sentences = new ArrayList<>(List.of("cannot restore " + goal + " from the timeline " + name));
        damage.forEach(problem -> sentences.add("In it, " + problem));
        if (damage.isEmpty() && before != null) {
            sentences.add(
                    after != null
                            ? "That moment is in a gap"
                                    + (goal.hasTime() ? ", or the times of the changes near it are unknown" : "")
                            : isComplete()
                                    ? "The timeline ends before that moment, and can lack later changes."
                                            + " If its cluster runs,"
                                            + " check 'jangada status', and repeat the command after backup-interval"
                                    : "After a gap, it has no full backup yet");
        }
        if (before == null && after == null) {
            sentences.add("It has no full backup yet. Check 'jangada status'");
        }
        if (before != null) {
            sentences.add(latestRestorable(before));
        }
        if (after != null) {
            sentences.add(
                    before == null
                            ? "The earliest moment that can be restored is " + after + ": use --revision "
                                    + after.revision()
                            : "The next moment that can be restored is " + after);
        }
        return String.join(". ", sentences);
    }

    String latestRestorable(ArchivePoint point) {
        RestoreGoal time = RestoreGoal.ofTime(point.time());
        boolean selects;
        try {
            selects = has(time) && periodOf(time).to().equals(point);
        } catch (ArchiveException e) {
            selects = false;
        }
        return "The latest moment before it that can be restored is revision " + point.revision() + ": use "
                + (selects ? "--time " + point.time() : "--index " + point.index());
    }
}
