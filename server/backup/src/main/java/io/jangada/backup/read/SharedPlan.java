package io.jangada.backup.read;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.backup.format.TextHash;
import io.jangada.backup.store.ArchiveException;
import io.jangada.backup.store.ObjectContent;
import io.jangada.backup.store.ObjectStore;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Gives all members of a restored cluster one plan, although the archive grows and {@code 15m ago} moves. The first
 * restore stores its plan in the archive, and the others use it. A member that is restored again starts a new round.
 */
public final class SharedPlan {
    private static final Duration VALIDITY = Duration.ofHours(6);
    private static final Pattern ROUND = Pattern.compile("\\d{6}");
    private static final int MAX_BYTES = 1024;

    private final BackupArchive archive;
    private final ObjectStore objects;
    private final String folder;
    private final String member;
    private String round = "";

    /** Computes a plan. */
    @FunctionalInterface
    public interface Planner {
        RestorePlan plan() throws IOException;
    }

    /** A plan, and when the restore of another member has chosen it; null if this restore has. */
    public record Agreed(RestorePlan plan, @Nullable Instant chosenAt) {}

    /** Thrown if the archive does not accept the plan. */
    public static final class NotStoredException extends ArchiveException {
        private static final long serialVersionUID = 1L;

        private final Instant time;

        NotStoredException(ArchiveException cause, Instant time) {
            super(String.valueOf(cause.getMessage()), cause);
            this.time = time;
        }

        /** Returns the time of the plan's moment. */
        public Instant time() {
            return time;
        }
    }

    /** Creates the view of one member. The text {@code restore} is equal for the members of one restore only. */
    public SharedPlan(BackupArchive archive, String restore, String member) {
        this.archive = archive;
        this.objects = archive.reader().store();
        this.folder = "restores/" + TextHash.of(restore) + "/";
        this.member = "-" + TextHash.of(member);
    }

    /** Returns the plan of the current round, or starts a round. */
    public Agreed agree(Planner planner) throws IOException {
        NavigableSet<String> names = new TreeSet<>();
        objects.list(folder, "", (name, bytes) -> names.add(name));
        String newest = names.descendingSet().stream()
                .filter(ROUND.asMatchPredicate())
                .findFirst()
                .orElse("000000");
        round = newest;
        Agreed open = names.contains(newest) && !names.contains(newest + member) ? read() : null;
        if (open != null) {
            return open;
        }
        round = String.format(Locale.ROOT, "%06d", Integer.parseInt(newest) + 1);
        RestorePlan plan = planner.plan();
        RestoreGoal goal = plan.goal();
        String text = System.currentTimeMillis() + " " + plan.timeline().name() + " " + goal.index() + " "
                + goal.revision() + " " + goal.timeMillis() + " " + plan.bump() + "\n";
        boolean created;
        try {
            created = objects.create(folder + round, ObjectContent.of(text.getBytes(UTF_8)));
        } catch (ArchiveException e) {
            long lastMillis = plan.timeline().spanOf(goal).last().timeMillis();
            throw new NotStoredException(e, Instant.ofEpochMilli(Math.min(goal.timeMillis(), lastMillis)));
        }
        Agreed faster = created ? null : read();
        return faster == null ? new Agreed(plan, null) : faster;
    }

    /** Returns null if the round has expired. */
    private @Nullable Agreed read() throws IOException {
        try (InputStream in = objects.read(folder + round)) {
            String[] words = (in == null ? "0" : new String(in.readNBytes(MAX_BYTES), UTF_8))
                    .strip()
                    .split(" ", -1);
            Instant chosen = Instant.ofEpochMilli(Long.parseLong(words[0]));
            if (chosen.plus(VALIDITY).isBefore(Instant.now())) {
                return null;
            }
            RestoreGoal goal =
                    new RestoreGoal(Long.parseLong(words[2]), Long.parseLong(words[3]), Long.parseLong(words[4]));
            // The other member can have listed the archive later than this one.
            ArchiveTimeline timeline =
                    ArchiveTimeline.read(objects, archive.named(words[1]).name());
            return new Agreed(new RestorePlan(timeline, goal, Long.parseLong(words[5])), chosen);
        } catch (NumberFormatException | IndexOutOfBoundsException e) {
            throw new ArchiveException("the object " + folder + round + " is damaged. Delete it", e);
        }
    }

    /** Records that this member is restored. */
    public void finish() throws IOException {
        objects.create(folder + round + member, ObjectContent.of(new byte[0]));
    }
}
