package io.jangada;

import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Starts the stored groups of a host. A group that cannot start does not keep the others from starting. */
final class GroupRestart {
    private static final int MAX_REPORTED = 20;

    private GroupRestart() {}

    static <R> Map<GroupId, RaftNode<R>> startAll(List<GroupId> groups, Function<GroupId, Jangada<R>> builders)
            throws IOException {
        Map<GroupId, RaftNode<R>> started = new LinkedHashMap<>();
        List<GroupId> failed = new ArrayList<>();
        List<Throwable> causes = new ArrayList<>();
        for (GroupId group : groups) {
            try {
                started.put(group, builders.apply(group).start());
            } catch (Throwable e) {
                if (failed.size() < MAX_REPORTED) {
                    failed.add(group);
                    causes.add(e);
                }
            }
        }
        if (failed.isEmpty()) {
            return Collections.unmodifiableMap(started);
        }
        int count = groups.size() - started.size();
        IOException failure = new IOException(
                "Cannot start " + count + " of " + groups.size() + " groups"
                        + (count > failed.size() ? ", such as " : ": ")
                        + failed + ". The others run. Remove the cause and call startGroups again. The cause in group "
                        + failed.get(0) + " is: " + causes.get(0),
                causes.get(0));
        causes.subList(1, causes.size()).forEach(failure::addSuppressed);
        throw failure;
    }
}
