package io.jangada.cli.backup;

import io.jangada.backup.read.RestoreGoal;
import io.jangada.server.config.ConfigException;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that select a moment in an archive. */
public final class MomentOptions {
    @Option(
            names = "--time",
            paramLabel = "TIME",
            description = "The moment in the archive: 2026-03-01T09:30:00Z, '2026-03-01 09:30 Europe/Berlin' or"
                    + " '15m ago'.")
    private @Nullable String time;

    @Option(names = "--revision", paramLabel = "REVISION", description = "The moment right after this revision.")
    private @Nullable Long revision;

    @Option(names = "--index", paramLabel = "INDEX", description = "The exact moment that another restore has printed.")
    private @Nullable Long index;

    public boolean isGiven() {
        return time != null || revision != null || index != null;
    }

    /** Returns the moment; the latest one if no option is given. */
    public RestoreGoal goal() {
        if (index != null) {
            if (time != null || revision != null || index < 1 || index == Long.MAX_VALUE) {
                throw new ConfigException(
                        "--index needs the number that a restore has printed, without --time and --revision.");
            }
            return RestoreGoal.ofIndex(index);
        }
        if (time != null && revision != null) {
            throw new ConfigException("--time and --revision exclude each other. Give only one of them.");
        }
        if (revision != null && (revision < 1 || revision == Long.MAX_VALUE)) {
            throw new ConfigException(
                    "Cannot use --revision " + revision + ": see 'jangada backup list' for the range.");
        }
        return revision != null
                ? RestoreGoal.ofRevision(revision)
                : time != null ? RestoreGoal.ofTime(time("--time", time)) : RestoreGoal.LATEST;
    }

    /** Reads the value of an option. */
    public static Instant time(String option, String text) {
        try {
            return TimeText.parse(text, Instant.now());
        } catch (IllegalArgumentException e) {
            throw new ConfigException("Cannot use " + option + " '" + text + "': " + e.getMessage() + ".");
        }
    }
}
