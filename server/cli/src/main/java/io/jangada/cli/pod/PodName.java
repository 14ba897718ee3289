package io.jangada.cli.pod;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The name of a pod, such as {@code store-2}: that of its StatefulSet, and its number. */
public record PodName(String set, int ordinal) {
    private static final Pattern FORM = Pattern.compile("([a-z0-9.-]+)-(0|[1-9][0-9]{0,8})");

    /** Parses a name; empty if it has another form. */
    public static Optional<PodName> parse(String name) {
        Matcher parts = FORM.matcher(name);
        return parts.matches()
                ? Optional.of(new PodName(parts.group(1), Integer.parseInt(parts.group(2))))
                : Optional.empty();
    }

    /** Returns whether the member with this name is a pod that the same set lacks with this number of replicas. */
    boolean isSurplus(String member, int replicas) {
        // Without any replica, the cluster is paused and keeps its members.
        return replicas > 0
                && parse(member)
                        .filter(other -> other.set.equals(set) && other.ordinal >= replicas)
                        .isPresent();
    }

    @Override
    public String toString() {
        return set + "-" + ordinal;
    }
}
