package io.jangada.kv.model;

/**
 * A problem of a member that limits what clients can do.
 *
 * @param member the ID of the member; 0 stands for all members
 * @param detail the cause and what to do, for the operator; may be empty
 */
public record Alarm(long member, Type type, String detail) {

    /** The types of alarms, with the names of etcd. */
    public enum Type {
        /** The store of the member exceeds its quota. */
        NOSPACE,
        /** The data of the member is not that of the other members. */
        CORRUPT
    }
}
