package io.jangada.node.compare;

import io.jangada.core.model.NodeId;
import io.jangada.node.folder.FolderMarks;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The members whose state differs from that of this node while no majority agrees, as marker files. Without them, a
 * restart would let this node spread a state that may be wrong. Only for the thread of the loop.
 */
final class Disputes {
    private static final String PREFIX = "DISPUTED-";

    private final FolderMarks marks;
    private Set<NodeId> stored;

    Disputes(FolderMarks marks) {
        this.marks = marks;
        this.stored = marks.atStart().stream()
                .filter(name -> name.matches(PREFIX + "[1-9a-f][0-9a-f]{0,15}"))
                .map(name -> NodeId.of(Long.parseUnsignedLong(name.substring(PREFIX.length()), 16)))
                .collect(Collectors.toSet());
    }

    Set<NodeId> stored() {
        return stored;
    }

    /** Creates the new files before it deletes the others, so that a crash cannot end a dispute. */
    void store(Set<NodeId> members) {
        if (!stored.equals(members)) {
            Set<NodeId> before = stored;
            Set<NodeId> after = Set.copyOf(members);
            stored = after;
            marks.later(() -> {
                after.forEach(member -> marks.write(PREFIX + member, true));
                before.stream()
                        .filter(member -> !after.contains(member))
                        .forEach(member -> marks.write(PREFIX + member, false));
            });
        }
    }

    /** Returns the words for the files in a message. */
    String describe() {
        return marks.describe(PREFIX + "*");
    }
}
