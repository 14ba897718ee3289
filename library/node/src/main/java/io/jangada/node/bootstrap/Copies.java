package io.jangada.node.bootstrap;

import io.jangada.core.membership.GroupRelation;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds out from one round of answers whether the data folder of an instance is a copy. */
public final class Copies {
    private Copies() {}

    /** Returns the reason for {@link InstanceLife#originalAnswered}, or null. */
    public static @Nullable String findOriginal(InstanceReport own, Map<String, InstanceReport> answers) {
        for (Map.Entry<String, InstanceReport> answer : answers.entrySet()) {
            InstanceReport other = answer.getValue();
            // If the original of this folder is down, the other copies and their originals still show a restore drill.
            boolean copied = own.membersAt(answer.getKey()).contains(other.id())
                    && (areTwins(own, other)
                            || (own.isDisplaced()
                                    && answers.values().stream().anyMatch(each -> areTwins(each, other))));
            if (copied && !isAlone(own, other)) {
                return "its stop: its data folder is a copy, and the original of node " + other.id() + " runs at "
                        + answer.getKey() + ". For a restore drill, start a new group from a backup, or use a network"
                        + " that cannot reach the originals";
            }
        }
        return null;
    }

    /**
     * Returns whether a node with ids must wait for a confirmation of its address. Its settings can spell the address
     * differently, so the doubt begins only with the answer of a member that is at its own place.
     */
    public static boolean lacksConfirmation(InstanceReport own, Collection<InstanceReport> answers, boolean inDoubt) {
        List<InstanceReport> members = answers.stream()
                .filter(other -> !other.lineage().isEmpty() && !own.isOfOtherGroup(other))
                .toList();
        return own.isDisplaced()
                && !own.settings().moved()
                && members.stream()
                        .noneMatch(other -> other.run() == own.run()
                                || other.membersAt(own.address()).contains(own.id()))
                && (inDoubt || members.stream().anyMatch(other -> !other.isDisplaced() && !other.hasFolderOf(own)));
    }

    private static boolean areTwins(InstanceReport one, InstanceReport other) {
        return one.hasFolderOf(other) && one.run() != other.run();
    }

    /** Such a copy is a group of its own, and connects to no original. */
    private static boolean isAlone(InstanceReport own, InstanceReport original) {
        boolean single = own.members().members().size() == 1 && own.outsiders().isEmpty();
        return (single || own.lineage().byIdentity(original.lineage()) == GroupRelation.PREDECESSOR)
                && own.members().members().stream()
                        .noneMatch(node -> !node.equals(own.id())
                                && own.members()
                                        .infoOf(node)
                                        .equals(original.members().infoOf(node)));
    }
}
