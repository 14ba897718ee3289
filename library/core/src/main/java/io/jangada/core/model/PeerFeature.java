package io.jangada.core.model;

import io.jangada.core.internal.ReplicaIncarnation;

/**
 * An ability that a custom transport reports to a member of release 0.7.0. Pass all {@link #values()}. This release has
 * all of them, and requires them of its peers.
 */
public enum PeerFeature {
    /** Memberships with an {@linkplain Membership#identity() identity}. */
    GROUP_IDENTITY,
    /** Memberships with a {@linkplain MemberInfo#isWitness() witness}. */
    WITNESSES,
    /** Entries of the type {@link EntryType#RESTORE}. */
    RESTORES,
    /** Frames with several messages. */
    BATCHES,
    /** Messages and memberships that name a {@linkplain ReplicaIncarnation returned replica}. */
    REPLICAS,
    /** Responses to heartbeats with the applied index of their sender. */
    APPLIED_INDEX,
    /** Notices that show to which group a log belongs. */
    HISTORIES,
    /** Notices with the digest or the version of a state machine. */
    DIGESTS,
    /** Forwarded commands in batches that keep their order, and forwarded requests for a leadership transfer. */
    ORDERED_COMMANDS
}
