package io.jangada.core.model;

/**
 * A format that not every version of the library can read. A transport reports the features of a peer with each
 * connection, and a group starts to use a format only when its members can read it.
 *
 * <p>To add one: append a constant, give it a word in the transport's {@code Announcement}, and ask
 * {@code ReportedFeatures} before the first use of the format.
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
