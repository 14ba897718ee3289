package io.jangada.server.config;

import java.time.Duration;
import java.util.Optional;

/**
 * How much history of the store automatic compaction keeps. With both limits, it keeps what either of them keeps.
 * Without a limit, nothing is compacted automatically.
 *
 * @param time the minimum age of revisions that are compacted; zero means no limit
 * @param revisions the number of latest revisions that are kept; 0 means no limit
 */
public record HistoryLimit(Duration time, long revisions) {
    public static final HistoryLimit NONE = new HistoryLimit(Duration.ZERO, 0);

    /** Returns the limit that keeps the history of both. {@link #NONE} adds nothing. */
    public HistoryLimit and(HistoryLimit other) {
        return new HistoryLimit(
                time.compareTo(other.time) > 0 ? time : other.time, Math.max(revisions, other.revisions));
    }

    /**
     * Reads the time that the periodic mode keeps: a number of hours or a time with units.
     *
     * @throws IllegalArgumentException if the text is neither
     */
    static HistoryLimit ofTime(String text) {
        String time = text.matches("\\+?\\d+") ? text + "h" : text;
        boolean zero = GoDuration.nanos(time).equals(Optional.of(0L));
        return zero ? NONE : new HistoryLimit(GoDuration.parse(time), 0);
    }

    /**
     * Reads the number of revisions that the revision mode keeps.
     *
     * @throws IllegalArgumentException if the text is not such a number
     */
    static HistoryLimit ofRevisions(String text) {
        String expected = "with --auto-compaction-mode revision, it must be a number of revisions such as 10000";
        long revisions = WholeNumber.parseLong(text)
                .filter(number -> number >= 0)
                .orElseThrow(() -> new IllegalArgumentException(expected));
        return new HistoryLimit(Duration.ZERO, revisions);
    }
}
