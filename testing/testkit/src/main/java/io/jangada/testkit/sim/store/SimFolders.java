package io.jangada.testkit.sim.store;

import io.jangada.api.GroupId;
import io.jangada.core.model.NodeId;
import io.jangada.testkit.disk.DiskOperation;
import io.jangada.testkit.disk.FailedForce;
import io.jangada.testkit.disk.Faults;
import io.jangada.testkit.disk.SimDisk;
import java.io.IOException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The folders on the disk of one machine, which lose power and run out of space together. A single node has one folder.
 * A host has one for its list of groups, one for its shared log, and one for the snapshots of each group.
 */
public final class SimFolders {
    public static final GroupId CATALOG = new GroupId(-1);
    public static final GroupId SHARED_LOG = new GroupId(0);
    static final String NO_SPACE = "no space left";
    public static final String FAILED_SYNC = "simulated failure of a sync";

    private static final long CAPACITY_BYTES = 1L << 40;
    private static final long NOT_FILLED = -1;

    private final NodeId node;
    private final boolean hasCapacity;
    private final Map<GroupId, SimDisk> folders = new LinkedHashMap<>();
    private long operations;
    private long lastWithPower = Long.MAX_VALUE;
    private long usableBytes = NOT_FILLED;
    private @Nullable GroupId failsNextSync;

    /** @param hasCapacity whether the disk can be filled. A node measures unlimited space only once */
    SimFolders(NodeId node, boolean hasCapacity) {
        this.node = node;
        this.hasCapacity = hasCapacity;
    }

    /** Returns a folder, and creates it if it does not exist. */
    public SimDisk open(GroupId name) {
        return folders.computeIfAbsent(name, key -> {
            SimDisk folder = new SimDisk("folder " + name + " of node " + node);
            folder.setFaults((operation, number, file) -> before(name, operation, file));
            limit(folder);
            return folder;
        });
    }

    public List<GroupId> names() {
        return List.copyOf(folders.keySet());
    }

    Collection<SimDisk> all() {
        return folders.values();
    }

    public void delete(GroupId name) throws IOException {
        before(name, DiskOperation.DELETE, "folder " + name);
        folders.remove(name);
    }

    private void before(GroupId folder, DiskOperation operation, String file) throws IOException {
        operations++;
        if (lastWithPower != Long.MAX_VALUE) {
            Faults.powerFailureAfter(lastWithPower).before(operation, operations, file);
        } else if (usableBytes == 0 && operation == DiskOperation.WRITE) {
            throw new IOException("cannot write " + file + ": " + NO_SPACE + " on device");
        } else if (operation == DiskOperation.FORCE && folder.equals(failsNextSync)) {
            failsNextSync = null;
            throw new IOException(FAILED_SYNC + " of " + file);
        }
    }

    /** Lets all operations fail after this number of further ones, as before a power failure. */
    public void failAfter(long further) {
        lastWithPower = Math.min(lastWithPower, operations + further);
    }

    /** Returns false if an operation has failed because of {@link #failAfter}. */
    public boolean hasPower() {
        return operations <= lastWithPower;
    }

    /** Lets the next sync in this folder fail, with this effect. */
    void failNextSync(GroupId folder, FailedForce effect) {
        open(folder).setFailedForce(effect);
        failsNextSync = folder;
    }

    /** Ends the faults of {@link #failAfter} and {@link #failNextSync}. */
    void endFailures() {
        lastWithPower = Long.MAX_VALUE;
        failsNextSync = null;
    }

    /** Leaves each folder this number of bytes. With 0, all writes fail, as on a file system that copies on write. */
    void fill(long bytes) {
        usableBytes = bytes;
        folders.values().forEach(this::limit);
    }

    /** Reverts {@link #fill}. Returns whether the disk was filled. */
    boolean free() {
        boolean filled = usableBytes != NOT_FILLED;
        fill(NOT_FILLED);
        return filled;
    }

    private void limit(SimDisk folder) {
        if (hasCapacity) {
            folder.setCapacity(CAPACITY_BYTES);
            if (usableBytes != NOT_FILLED) {
                folder.setCapacity(CAPACITY_BYTES - folder.usableBytes() + usableBytes);
            }
        }
    }

    /** Returns whether a folder exists and has bytes that are not synced. */
    public boolean hasUnsynced(GroupId name) {
        return folders.containsKey(name) && !open(name).unsyncedFiles().isEmpty();
    }
}
