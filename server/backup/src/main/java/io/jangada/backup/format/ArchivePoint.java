package io.jangada.backup.format;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Matcher;

/**
 * A position in the history of a cluster.
 *
 * @param index the state has all log entries up to this one
 * @param timeMillis when the writer had this state, in milliseconds since 1970
 * @param id depends on the changes before this position, so it differs between copies of a cluster
 */
public record ArchivePoint(long index, long timeMillis, long revision, long id) {
    /** The accuracy of times. It allows for different clocks, and for the delay before a member applies a change. */
    public static final long TOLERANCE_MILLIS = 2_000;

    static final String PATTERN = "(\\d{19})-(\\d{8}T\\d{6}\\.\\d{3}Z)-r(\\d{1,19})-([0-9a-f]{16})";

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    /** Reads the four groups of {@link #PATTERN} from this one on. */
    static ArchivePoint of(Matcher found, int group) {
        return new ArchivePoint(
                Long.parseLong(found.group(group)),
                TIME.parse(found.group(group + 1), Instant::from).toEpochMilli(),
                Long.parseLong(found.group(group + 2)),
                HexFormat.fromHexDigitsToLong(found.group(group + 3)));
    }

    /** Returns the text with which the names of all objects that end at this index start. */
    public static String namesAt(long index) {
        String digits = Long.toString(index);
        return "0".repeat(19 - digits.length()) + digits;
    }

    /** Returns this position as a part of a name. */
    public String text() {
        return namesAt(index) + "-" + TIME.format(time()) + "-r" + revision + "-"
                + HexFormat.of().toHexDigits(id);
    }

    public Instant time() {
        return Instant.ofEpochMilli(timeMillis);
    }

    public ArchivePoint at(long otherMillis) {
        return new ArchivePoint(index, otherMillis, revision, id);
    }

    /** Returns what identifies this position. Two writers give it different times. */
    public ArchivePoint link() {
        return at(0);
    }

    @Override
    public String toString() {
        return "revision " + revision + " (" + time() + ")";
    }
}
