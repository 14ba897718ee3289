package io.jangada.api;

import io.jangada.core.model.DiskStall;

/**
 * The condition of the disk that holds a node's log.
 *
 * @param space the free space. While the disk responds, this is at most about one second old
 * @param stall for how long the disk has not responded, and how many writes wait for it. During a stall, the node
 *     neither leads nor votes
 */
public record DiskStatus(StorageSpace space, DiskStall stall) {
    /** A disk that responds and has enough space. */
    public static final DiskStatus WELL = new DiskStatus(StorageSpace.UNLIMITED, DiskStall.NONE);
}
