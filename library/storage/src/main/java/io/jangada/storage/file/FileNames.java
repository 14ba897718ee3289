package io.jangada.storage.file;

import io.jangada.api.internal.SnapshotCalls;
import io.jangada.core.model.SnapshotMeta;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;

/** The names of the files in a log folder. */
public final class FileNames {
    /** Locked while a process uses the folder. */
    public static final String LOCK = "LOCK";
    /** Contains the owner and the id of the folder. */
    public static final String IDENTITY = "IDENTITY";
    /** The identity file until it is complete. */
    public static final String IDENTITY_STAGED = "IDENTITY.tmp";
    /** The next segment until it is used. */
    public static final String NEXT_SEGMENT = "next.tmp";
    /** A snapshot of this node until it is complete. */
    public static final String SNAPSHOT_STAGED = "snapshot.tmp";
    /** A snapshot from another node until it has arrived completely. */
    public static final String SNAPSHOT_INCOMING = "incoming.tmp";
    /** A state file of this node until it is complete. */
    public static final String PART_STAGED = "part.tmp";
    /** A state file from another node until it has arrived completely. */
    public static final String PART_INCOMING = "incoming-part.tmp";
    /** Contains the initial membership. The builder of a node writes it. */
    public static final String MEMBERS = "MEMBERS";
    /** The prefix of the files of a previous member whose log could not be opened. */
    public static final String DAMAGED = "damaged-";
    /** The file with the initial membership until it is complete. */
    private static final String MEMBERS_STAGED = "MEMBERS.tmp";
    /** Exists in the root of each new ext file system, so also in a freshly mounted volume. */
    private static final String LOST_AND_FOUND = "lost+found";

    private static final Pattern SEGMENT = Pattern.compile("[0-9a-f]{16}\\.log");

    private static final Pattern SPARE = Pattern.compile("[0-9a-f]{16}\\.spare");

    private static final Pattern SNAPSHOT = Pattern.compile("[0-9a-f]{16}(-[0-9a-f]{16}){2}\\.snapshot");

    private static final Pattern PART = Pattern.compile("[0-9a-f]{64}\\.part");

    private FileNames() {}

    /** Returns the name of the segment with this number, which starts at 1. */
    public static String segment(long number) {
        return HexFormat.of().toHexDigits(number) + ".log";
    }

    private static boolean isSegment(String name) {
        return SEGMENT.matcher(name).matches();
    }

    /** Returns the name of the segment with this number after the log has released the file for reuse. */
    public static String spare(long number) {
        return HexFormat.of().toHexDigits(number) + ".spare";
    }

    /** Returns the names of all spare segments in this listing. */
    public static List<String> sparesIn(List<String> listing) {
        return listing.stream()
                .filter(name -> SPARE.matcher(name).matches())
                .sorted()
                .toList();
    }

    /** Returns the number in the name of a segment. */
    public static long numberOf(String segmentName) {
        return HexFormat.fromHexDigitsToLong(segmentName.substring(0, 16));
    }

    /** Returns the names of all segments in this listing, ordered by number. */
    public static List<String> segmentsIn(List<String> listing) {
        return listing.stream().filter(FileNames::isSegment).sorted().toList();
    }

    /** Returns the name of a snapshot file. It consists of index, term and fingerprint, so names are ordered by age. */
    public static String snapshot(SnapshotMeta meta) {
        HexFormat hex = HexFormat.of();
        return hex.toHexDigits(meta.index()) + "-" + hex.toHexDigits(meta.term()) + "-"
                + hex.toHexDigits(meta.fingerprint()) + ".snapshot";
    }

    /** Returns the index in the name of a snapshot. */
    public static long indexOf(String snapshotName) {
        return HexFormat.fromHexDigitsToLong(snapshotName.substring(0, 16));
    }

    /** Returns the names of all snapshots in this listing, the oldest first. */
    public static List<String> snapshotsIn(List<String> listing) {
        return listing.stream()
                .filter(name -> SNAPSHOT.matcher(name).matches())
                .sorted()
                .toList();
    }

    /** Returns the name of a state file with this identity in hexadecimal digits. */
    public static String part(String identity) {
        return identity + ".part";
    }

    /** Returns the names of all state files in this listing. */
    public static List<String> partsIn(List<String> listing) {
        return listing.stream().filter(name -> PART.matcher(name).matches()).toList();
    }

    /** Returns the names in this listing that do not belong to a log folder. */
    public static List<String> foreignIn(List<String> listing) {
        return listing.stream()
                .filter(name -> !isSegment(name)
                        && !SPARE.matcher(name).matches()
                        && !SNAPSHOT.matcher(name).matches()
                        && !PART.matcher(name).matches()
                        && !SnapshotCalls.isWorkFolder(name)
                        && !name.startsWith(DAMAGED)
                        && !List.of(
                                        LOCK,
                                        IDENTITY,
                                        IDENTITY_STAGED,
                                        MEMBERS,
                                        MEMBERS_STAGED,
                                        NEXT_SEGMENT,
                                        SNAPSHOT_STAGED,
                                        SNAPSHOT_INCOMING,
                                        PART_STAGED,
                                        PART_INCOMING,
                                        LOST_AND_FOUND)
                                .contains(name))
                .toList();
    }
}
