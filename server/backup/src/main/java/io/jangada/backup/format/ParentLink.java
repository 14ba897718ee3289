package io.jangada.backup.format;

import io.jangada.backup.store.ObjectStore;
import java.io.IOException;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The name of an empty object in a timeline, which states that its history includes a point of another timeline. */
public record ParentLink(String parent, ArchivePoint point) {
    /** The name of an object among the links. Only the timelines that release 0.4.0 has created lack it. */
    public static final String MARKER = "RECORDED";

    private static final Pattern NAME = Pattern.compile("([0-9a-fTZ-]+)_" + ArchivePoint.PATTERN);

    public static String folder(String timeline) {
        return timeline + "/parents/";
    }

    /** Returns the folder with the ends of chains that the cluster of this timeline has seen. They are no parents. */
    public static String endsFolder(String timeline) {
        return timeline + "/ends/";
    }

    public static List<ParentLink> list(ObjectStore store, String folder) throws IOException {
        List<ParentLink> all = new ArrayList<>();
        store.list(folder, "", (name, bytes) -> {
            Optional.ofNullable(parse(name)).ifPresent(all::add);
            return true;
        });
        return all;
    }

    /** Returns null if this is not the name of a link. */
    public static @Nullable ParentLink parse(String name) {
        Matcher found = NAME.matcher(name);
        try {
            return found.matches() ? new ParentLink(found.group(1), ArchivePoint.of(found, 2)) : null;
        } catch (NumberFormatException | DateTimeException e) {
            return null;
        }
    }

    public String name() {
        return parent + "_" + point.text();
    }
}
