package io.jangada.backup.format;

import io.jangada.backup.store.ObjectStore;
import java.io.IOException;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The name of a full backup, or of a segment with the changes between two points. Names sort by the index of
 * {@code to}. A segment has the state of each time after that of {@code from}, up to that of {@code to}.
 *
 * @param from equal to {@code to} for a full backup, and for the empty segment that starts a chain
 * @param chain the index at which the uninterrupted series of segments has started
 * @param keys the {@linkplain ArchiveKeys#tag tag} of the public keys; 0 without encryption
 */
public record ArchiveObject(String timeline, Kind kind, ArchivePoint from, ArchivePoint to, long chain, int keys) {
    private static final Pattern NAME = Pattern.compile(ArchivePoint.PATTERN + "(?:_" + ArchivePoint.PATTERN
            + ")?_(\\d{1,19})(?:\\.zst|_([0-9a-f]{8})\\.zst\\.age)");

    /** The kinds of objects. */
    public enum Kind {
        FULL,
        CHANGES,
        /** An empty object which states that the cluster had one state between two times. */
        IDLE;

        /** Returns the folder of these objects in a timeline. */
        public String folder(String timeline) {
            return timeline + "/" + name().toLowerCase(Locale.ROOT) + "/";
        }
    }

    /** Returns the object with this name in the folder of its kind; null if no server writes such a name. */
    public static @Nullable ArchiveObject parse(String timeline, Kind kind, String name) {
        Matcher found = NAME.matcher(name);
        if (!found.matches()) {
            return null;
        }
        try {
            ArchivePoint to = ArchivePoint.of(found, 1);
            ArchivePoint from = found.group(5) == null ? to : ArchivePoint.of(found, 5);
            int keys = found.group(10) == null ? 0 : HexFormat.fromHexDigits(found.group(10));
            ArchiveObject object = new ArchiveObject(timeline, kind, from, to, Long.parseLong(found.group(9)), keys);
            boolean ordered = object.isPoint()
                    || (kind == Kind.CHANGES && from.index() < to.index())
                    || (kind == Kind.IDLE && from.link().equals(to.link()));
            return ordered && object.name().equals(name) ? object : null;
        } catch (NumberFormatException | DateTimeException e) {
            return null;
        }
    }

    /** Returns all full backups of a timeline, the oldest first. */
    public static List<ArchiveObject> fullBackups(ObjectStore store, String timeline) throws IOException {
        List<ArchiveObject> all = new ArrayList<>();
        list(store, timeline, Kind.FULL, 0, all::add);
        return all;
    }

    /** Visits the objects that end at this index or later. */
    public static void list(ObjectStore store, String timeline, Kind kind, long index, Visitor visitor)
            throws IOException {
        store.list(kind.folder(timeline), ArchivePoint.namesAt(index), (name, bytes) -> {
            ArchiveObject object = parse(timeline, kind, name);
            return object == null || visitor.visit(object);
        });
    }

    /** Receives objects, and returns whether the listing continues. */
    @FunctionalInterface
    public interface Visitor {
        boolean visit(ArchiveObject object) throws IOException;
    }

    /** Returns whether this is a full backup or the start of a chain. */
    public boolean isPoint() {
        return from.equals(to);
    }

    /** Returns the name inside its folder. */
    public String name() {
        return to.text() + (isPoint() ? "" : "_" + from.text()) + "_" + chain
                + (keys == 0 ? ".zst" : "_" + HexFormat.of().toHexDigits(keys) + ".zst.age");
    }

    /** Returns the name in the store. */
    public String path() {
        return kind.folder(timeline) + name();
    }

    /** Returns the text in the content that binds it to its name. */
    String label() {
        return label(timeline, kind, from);
    }

    /** A full backup is written before the id of its point is known. */
    static String label(String timeline, Kind kind, ArchivePoint from) {
        return kind.folder(timeline) + from.index() + "-r" + from.revision()
                + (kind == Kind.FULL ? "" : "-" + HexFormat.of().toHexDigits(from.id()));
    }
}
