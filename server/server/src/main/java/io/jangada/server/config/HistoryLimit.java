package io.jangada.server.config;

import java.time.Duration;

/**
 * How much history of the store automatic compaction keeps. At most one of the limits is set. Without a limit, nothing
 * is compacted automatically.
 *
 * @param time the minimum age of revisions that are compacted; zero means no limit
 * @param revisions the number of latest revisions that are kept; 0 means no limit
 */
public record HistoryLimit(Duration time, long revisions) {
    public static final HistoryLimit NONE = new HistoryLimit(Duration.ZERO, 0);

    /**
     * Reads the time that the periodic mode keeps: a number of hours or a time with units.
     *
     * @throws IllegalArgumentException if the text is neither
     */
    static HistoryLimit ofTime(String text) {
        if (text.matches("(0+(ms|s|m|h)?){1,3}")) {
            return NONE;
        }
        if (text.matches("\\d+")) {
            return new HistoryLimit(GoDuration.parse(text + "h"), 0);
        }
        return new HistoryLimit(GoDuration.parse(text), 0);
    }

    /**
     * Reads the number of revisions that the revision mode keeps.
     *
     * @throws IllegalArgumentException if the text is not such a number
     */
    static HistoryLimit ofRevisions(String text) {
        String expected = "with --auto-compaction-mode revision, it must be a number of revisions such as 10000";
        try {
            long revisions = ConfigReader.wholeNumber(text);
            if (revisions < 0) {
                throw new IllegalArgumentException(expected);
            }
            return new HistoryLimit(Duration.ZERO, revisions);
        } catch (NumberFormatException | ArithmeticException e) {
            throw new IllegalArgumentException(expected, e);
        }
    }
}
