package io.jangada.testkit.sim.store;

import static io.jangada.testkit.sim.store.SharedLogTables.BLOCK_BYTES;
import static io.jangada.testkit.sim.store.SharedLogTables.FLAGS_AT;
import static io.jangada.testkit.sim.store.SharedLogTables.HEADER_BYTES;
import static io.jangada.testkit.sim.store.SharedLogTables.SEQUENCE_AT;
import static io.jangada.testkit.sim.store.SharedLogTables.TABLE_FLAG;
import static io.jangada.testkit.sim.store.SharedLogTables.isIntact;

import io.jangada.core.model.LogState;
import io.jangada.core.model.NodeId;
import io.jangada.testkit.check.SafetyViolation;
import io.jangada.testkit.sim.world.SimWorld;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;

/**
 * Checks that the log on a healthy disk has no damage, during one run of a process. Recovery tolerates the loss of a
 * mark or a table, so this class reads the segments ({@code docs/internals/formats/log.md}).
 */
public final class IntactLog {
    private static final int FIRST_RECORD_AT = 2 * BLOCK_BYTES;
    private static final int END_FLAG = 4;
    private static final int MARK_FLAG = 32;

    private final NodeId node;
    private final NodeDisk disk;
    private final SimWorld world;
    private String segment;

    /** The recovered segment if an interrupted write has lost a record before an intact one. It is not checked. */
    private final String interrupted;
    /** The offset of the last checked record. The next check starts with it, because a write can share its block. */
    private int checkedAt = FIRST_RECORD_AT;

    /** Starts with the last segment of a recovered log, or its last table. Earlier writes can be interrupted. */
    public IntactLog(NodeId node, NodeDisk disk, SimWorld world) throws IOException {
        this.node = node;
        this.disk = disk;
        this.world = world;
        this.segment = Collections.max(segments(disk.logFolder().list()));
        ByteBuffer bytes = ByteBuffer.wrap(disk.logFolder().contents(segment));
        for (int at = FIRST_RECORD_AT; at < bytes.limit(); at += BLOCK_BYTES) {
            if (isIntact(bytes, at) && (bytes.getInt(at + FLAGS_AT) & TABLE_FLAG) != 0) {
                checkedAt = at;
            }
        }
        interrupted = !isComplete(bytes) && hasLaterRecord(bytes) ? segment : "";
    }

    private boolean hasLaterRecord(ByteBuffer bytes) {
        for (int at = checkedAt; at < bytes.limit() - HEADER_BYTES; at += Long.BYTES) {
            if (isIntact(bytes, at)
                    && (!isIntact(bytes, checkedAt)
                            || bytes.getLong(at + SEQUENCE_AT) > bytes.getLong(checkedAt + SEQUENCE_AT))) {
                return true;
            }
        }
        return false;
    }

    /** Checks that recovery has reported at most an interrupted write. */
    public static void checkRecovery(NodeId node, LogState recovered, SimWorld world) {
        if (hasHealthyDisks(world) && recovered.promised().certain().index() > 0) {
            report(node, "recovery reports the loss of " + recovered.promised(), world);
        }
    }

    private static boolean hasHealthyDisks(SimWorld world) {
        return world.plan().decay().kinds().isEmpty();
    }

    /** Checks that all new records are intact, and that a mark or a table follows them. Call it after a sync. */
    public void check() {
        if (!hasHealthyDisks(world)
                || disk.mayFail()
                || !disk.logFolder().unsyncedFiles().isEmpty()) {
            return;
        }
        try {
            // A log without snapshots has hundreds of segments, and only the last ones change.
            List<String> files = disk.logFolder().list();
            int found = Collections.binarySearch(files, segment);
            for (String file : segments(files.subList(found < 0 ? -found - 1 : found, files.size()))) {
                if (file.compareTo(segment) > 0) {
                    segment = file;
                    checkedAt = FIRST_RECORD_AT;
                }
                if (file.equals(segment)
                        && !file.equals(interrupted)
                        && !isComplete(ByteBuffer.wrap(disk.logFolder().contents(file)))) {
                    report(node, file + " lacks a record, mark or table at or after offset " + checkedAt, world);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean isComplete(ByteBuffer bytes) {
        int at = checkedAt;
        boolean mayEnd = at == FIRST_RECORD_AT;
        long sequence = bytes.getLong(at + SEQUENCE_AT);
        while (isIntact(bytes, at)) {
            int flags = bytes.getInt(at + FLAGS_AT);
            boolean repeatsLast = (flags & (MARK_FLAG | END_FLAG)) == MARK_FLAG;
            if (bytes.getLong(at + SEQUENCE_AT) != sequence - (repeatsLast ? 1 : 0)) {
                return false;
            } else if ((flags & MARK_FLAG) != 0) {
                return true;
            } else if ((flags & END_FLAG) == 0) {
                checkedAt = at;
                sequence++;
            }
            mayEnd = (flags & TABLE_FLAG) != 0;
            at = roundUp(at + HEADER_BYTES + bytes.getInt(at + 8), Long.BYTES);
            // Marks and tables start in a new block.
            at = isIntact(bytes, at) ? at : roundUp(at, BLOCK_BYTES);
        }
        return mayEnd;
    }

    private static int roundUp(int offset, int unit) {
        return (offset + unit - 1) / unit * unit;
    }

    private static List<String> segments(List<String> files) {
        return files.stream().filter(file -> file.endsWith(".log")).toList();
    }

    private static void report(NodeId node, String finding, SimWorld world) {
        world.checks().report(new SafetyViolation("IntactLog", "node " + node + " has a healthy disk, but " + finding));
    }
}
