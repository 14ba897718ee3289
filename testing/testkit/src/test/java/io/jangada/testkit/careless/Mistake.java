package io.jangada.testkit.careless;

/** The mistakes of an application or its operator. Each run draws some of them. */
enum Mistake {
    SNAPSHOT_THROWS,
    SNAPSHOT_NULL,
    SNAPSHOT_MISSING,
    SNAPSHOT_HANGS,
    WRITE_THROWS,
    CLOSE_THROWS,
    DIGEST_NULL,
    TIMER_THROWS,
    /** A snapshot has a symbolic link, whose target is deleted afterwards. */
    SYMBOLIC_LINK,
    /** Each snapshot writes to the same file. */
    FILE_REWRITTEN,
    /** A folder snapshot has a hard link to the file that each command writes. */
    LIVE_FILE_IN_FOLDER,
    RESTORED_FILE_CHANGED,
    NULL_RESULT,
    CODEC_THROWS,
    INVALID_COMMAND,
    /** A command passes the validation, and throws an exception after it has changed the state. */
    POISON,
    /** One member sometimes starts with corrected code, and without the setting that skips commands. */
    PARTIAL_FIX,
    SESSIONS_ADDED_LATER,
    CLIENT_CLOCK_AHEAD,
    MEMBER_CLOCK_AHEAD,
    /** The clock of the second member is slow, and the third member starts late. */
    MEMBER_CLOCK_BEHIND,
    /** {@code files()} returns the file that each command writes. */
    LIVE_FILE,
    /** A good command fails a few times in the group. The operator can mistake it for a poison command. */
    TEMPORARY_FAILURE
}
