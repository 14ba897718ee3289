package io.jangada;

import io.jangada.api.GroupId;
import io.jangada.storage.SharedLog;
import java.io.IOException;

/** The data of the groups of a host: their shared log, and a folder for the snapshots and members of each. */
record HostStores(SharedLog log, HostEnvironment environment) {
    /** Removes a group from the log, and then deletes its folder. Does nothing for data that does not exist. */
    void delete(GroupId group) throws IOException {
        log.remove(group);
        environment.delete(group);
    }
}
