package io.jangada.node.observe;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.api.DiskStatus;
import io.jangada.api.StorageSpace;
import io.jangada.core.model.DiskStall;
import io.jangada.core.model.NodeId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the free space and the stalls of the disk, and logs when a problem begins and when it ends. Only the loop
 * calls this, except for {@link #status}, which is thread-safe.
 */
public final class DiskHealth {
    private static final Logger LOG = LoggerFactory.getLogger(DiskHealth.class);
    private static final long NANOS_PER_MILLISECOND = 1_000_000;

    private final NodeId self;
    /** The latest measurement of the current stall, which is also the longest. */
    private DiskStall lastStall = DiskStall.NONE;

    private volatile DiskStatus status = DiskStatus.WELL;

    public DiskHealth(NodeId self) {
        this.self = self;
    }

    public DiskStatus status() {
        return status;
    }

    public StorageSpace space() {
        return status.space();
    }

    /** Records the free space. Returns whether the node now accepts other commands than before. */
    public boolean spaceMeasured(StorageSpace space) {
        StorageSpace previous = space();
        status = new DiskStatus(space, status.stall());
        if (space.level() == previous.level() && space.isFull() == previous.isFull()) {
            return false;
        }
        switch (space.level()) {
            case AMPLE ->
                LOG.info(
                        inGroup("node {} has room again and takes all commands: {} bytes are usable in"
                                + " {}, of which {} are the reserve"),
                        self,
                        space.usableBytes(),
                        space.location(),
                        space.reserveBytes());
            case SCARCE ->
                LOG.warn(
                        inGroup("node {} takes no commands when it leads, except those that free space: {}"),
                        self,
                        space.explained());
            case EXHAUSTED ->
                LOG.warn(
                        inGroup("node {} takes no commands{}, neither from clients nor from its leader, so that votes,"
                                + " memberships and a snapshot still fit. It answers reads as far as it has the"
                                + " entries: {}"),
                        self,
                        space.isFull() ? "" : ", except those that free space",
                        space.explained());
        }
        return true;
    }

    /** Records whether the disk hangs. Returns whether this has changed. */
    public boolean stallObserved(DiskStall stall) {
        boolean previously = status.stall().isThere();
        if (stall.isThere() || previously) {
            status = new DiskStatus(space(), stall);
        }
        if (stall.isThere()) {
            lastStall = stall;
        }
        if (stall.isThere() == previously) {
            return false;
        }
        if (stall.isThere() && space().isFull()) {
            LOG.warn(
                    inGroup("node {} waits for disk space, with {} writes. Until you free some in {}, it does not"
                            + " lead, vote or acknowledge entries. It then continues without a restart"),
                    self,
                    stall.waitingWrites(),
                    space().location());
        } else if (stall.isThere()) {
            LOG.warn(
                    inGroup("the disk of node {} has hung for {} ms, and {} writes wait for it. Until it"
                            + " works again, the node does not lead, vote or acknowledge entries; it"
                            + " answers reads that another leader confirms. Check the disk and its driver"
                            + " (dmesg, iostat). If the disk does not recover, end this process: the other"
                            + " members continue without it"),
                    self,
                    stall.forNanos() / NANOS_PER_MILLISECOND,
                    stall.waitingWrites());
        } else {
            LOG.info(
                    inGroup("the disk of node {} works again, after a stall of more than {} ms"),
                    self,
                    lastStall.forNanos() / NANOS_PER_MILLISECOND);
            lastStall = DiskStall.NONE;
        }
        return true;
    }
}
