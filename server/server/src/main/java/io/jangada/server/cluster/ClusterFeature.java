package io.jangada.server.cluster;

/**
 * A command or file format that not every version of the server can read. {@link ClusterFeatures} reports whether all
 * members can, and describes how to add a feature.
 *
 * <p>Release 0.1.0 has none of these features, and release 0.2.0 has level 3. The levels are stored in memberships, so
 * they never change.
 */
public enum ClusterFeature {
    /** The commands that grant, renew and revoke leases. */
    LEASES(1),
    /** The commands that raise and clear alarms. */
    ALARMS(1),
    /** The command with which the members compare hashes of their stores. */
    STATE_MARKS(1),
    /** The commands for users, roles and permissions. */
    USERS(2),
    /** Passwords with bcrypt hashes. */
    BCRYPT(5),
    /** Snapshots that consist of the files of the store, in which values are ordered by revision. */
    SNAPSHOT_FILES(4),
    /** Commands of more than 2 MiB. Older members reject them, and close the connection at a large one. */
    LARGE_COMMANDS(5);

    private final int level;

    ClusterFeature(int level) {
        this.level = level;
    }

    /** Returns the lowest {@linkplain MemberAddress#level level} of a member that has this feature. */
    public int level() {
        return level;
    }
}
