package io.jangada.backup.format;

import io.jangada.backup.store.ObjectStore;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of the folder with one history of one cluster. Names sort by their time.
 *
 * @param origin distinguishes clusters that have the same id because they were founded with the same settings
 */
public record TimelineName(long createdMillis, long cluster, int origin) {
    private static final Pattern NAME = Pattern.compile("(\\d{8}T\\d{9}Z)-([0-9a-f]{16})-([0-9a-f]{8})/");
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmssSSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    /** Returns the timelines of an archive, the oldest first. */
    public static List<TimelineName> list(ObjectStore store) throws IOException {
        List<TimelineName> all = new ArrayList<>();
        store.list("", "", (name, bytes) -> {
            parse(name).ifPresent(all::add);
            return true;
        });
        return all;
    }

    private static Optional<TimelineName> parse(String folder) {
        Matcher found = NAME.matcher(folder);
        try {
            return !found.matches()
                    ? Optional.empty()
                    : Optional.of(new TimelineName(
                            TIME.parse(found.group(1), Instant::from).toEpochMilli(),
                            HexFormat.fromHexDigitsToLong(found.group(2)),
                            HexFormat.fromHexDigits(found.group(3))));
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }

    @Override
    public String toString() {
        return TIME.format(Instant.ofEpochMilli(createdMillis)) + "-"
                + HexFormat.of().toHexDigits(cluster) + "-" + HexFormat.of().toHexDigits(origin);
    }
}
