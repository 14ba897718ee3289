package io.jangada.api;

import java.util.Map;

/**
 * The state of a host of many groups at one moment, with its totals since its start.
 *
 * @param divergences the {@link NodeStatus#divergence} of each group whose replica on this host is a suspect
 */
public record HostStatus(
        Groups groups, Memory memory, Traffic traffic, Log log, Map<GroupId, StateComparison> divergences) {
    /**
     * The numbers of the groups that have been started and are not closed.
     *
     * @param running those that have not failed; the next three numbers are parts of this one
     * @param leading those that this host leads
     * @param leaderless those whose node on this host knows no leader
     * @param idle those that run no timers
     */
    public record Groups(int running, int leading, int leaderless, int idle, int failed) {}

    /**
     * The memory for the requests, messages and entries of all groups.
     *
     * @param rejectedRequests the commands and reads that failed because of the limit
     * @param droppedMessages the messages of other hosts that were dropped because of the limit
     */
    public record Memory(long usedBytes, long limitBytes, long rejectedRequests, long droppedMessages) {}

    /**
     * The traffic with other hosts. All numbers are 0 if the transport does not count it.
     *
     * @param unsentMessages the messages that were dropped, for example without a connection
     */
    public record Traffic(long sentBytes, long receivedBytes, long unsentMessages) {}

    /**
     * The log that the groups share. Groups with a custom store do not count.
     *
     * @param writtenBytes the growth of the log, including the copies of old entries
     * @param diskBytes the current size of its files
     */
    public record Log(long syncs, long writtenBytes, long diskBytes) {}
}
