package io.jangada.api.internal;

import io.jangada.api.GroupId;
import org.jspecify.annotations.Nullable;

/**
 * The group of a host for which a thread works at the moment. The groups of a host share their threads, so a log line
 * must name its group.
 */
public final class GroupScope implements AutoCloseable {
    private static final ThreadLocal<@Nullable GroupScope> CURRENT = new ThreadLocal<>();

    private final @Nullable GroupScope previous = CURRENT.get();
    private @Nullable GroupId group;

    private GroupScope(@Nullable GroupId group) {
        this.group = group;
    }

    /**
     * Makes this thread work for a group until the result is closed.
     *
     * @param group null for a node that runs on no host
     */
    public static GroupScope enter(@Nullable GroupId group) {
        GroupScope scope = new GroupScope(group);
        CURRENT.set(scope);
        return scope;
    }

    /** Continues with another group. This costs less than a new scope. */
    public void switchTo(@Nullable GroupId next) {
        group = next;
    }

    private static @Nullable GroupId current() {
        GroupScope scope = CURRENT.get();
        return scope == null ? null : scope.group;
    }

    /** Runs a task for a group, or for a node on no host if the group is null. */
    public static void run(@Nullable GroupId group, Runnable task) {
        GroupScope scope = enter(group);
        try {
            task.run();
        } finally {
            scope.close();
        }
    }

    /** Returns whether this thread works for a group of a host. */
    public static boolean isOnHost() {
        return current() != null;
    }

    /** Returns a message or its format, after the name of the current group if there is one. */
    public static String inGroup(String message) {
        return inGroup(current(), message);
    }

    /** Returns a message after the name of this group, if there is one. */
    public static String inGroup(@Nullable GroupId group, String message) {
        return group == null ? message : "group " + group + ": " + message;
    }

    @Override
    public void close() {
        CURRENT.set(previous);
    }
}
