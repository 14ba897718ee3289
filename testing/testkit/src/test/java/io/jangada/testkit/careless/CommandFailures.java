package io.jangada.testkit.careless;

import io.jangada.core.model.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The failures of the state machines. A failure counts until its member has applied the command. */
final class CommandFailures {
    /** Longer than the time for which a leader uses the answer of a member. */
    private static final long GRACE_NANOS = 2_000_000_000;

    private record Failure(NodeId member, long index, String command) {}

    private final Map<Failure, Long> endNanos = new HashMap<>();
    private final Map<NodeId, Long> latestIndexes = new HashMap<>();

    /** Returns the index of the latest failure of a member. */
    long latestIndex(NodeId member) {
        return latestIndexes.getOrDefault(member, 0L);
    }

    void failed(NodeId member, long index, String command) {
        latestIndexes.put(member, index);
        endNanos.put(new Failure(member, index, command), Long.MAX_VALUE);
    }

    /** Ends the failures of a member up to this index, except for those at skipped commands. */
    void applied(NodeId member, long index, List<String> state, long nowNanos) {
        endNanos.replaceAll((failure, end) -> end == Long.MAX_VALUE
                        && failure.member.equals(member)
                        && failure.index <= index
                        && state.contains(failure.command)
                ? nowNanos + GRACE_NANOS
                : end);
    }

    /** Returns the members whose failure at this index counts. */
    Set<NodeId> membersAt(long index, long nowNanos) {
        return endNanos.entrySet().stream()
                .filter(each -> each.getKey().index == index && each.getValue() > nowNanos)
                .map(each -> each.getKey().member)
                .collect(Collectors.toSet());
    }
}
