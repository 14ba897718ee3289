package io.jangada.backup.write;

/**
 * The archive as one member sees it. Times are in milliseconds since 1970, and 0 if they are unknown.
 *
 * @param revision the newest archived revision
 * @param lagMillis the age of the oldest change that cannot be restored yet; 0 if there is none
 * @param gaps the gaps that the member has seen since its start
 * @param problem the failure of the last attempt, or empty
 */
public record ArchiveStatus(
        long revision,
        long newestMomentMillis,
        long newestFullMillis,
        long lagMillis,
        long intervalMillis,

        long gaps,
        String problem) {
    /** The alert in deploy/helm/jangada/files has the same limit. */
    private static final int LATE_INTERVALS = 6;

    /** Returns whether changes have waited for so long that an operator should act. */
    public boolean isLate() {
        return lagMillis > LATE_INTERVALS * intervalMillis;
    }
}
