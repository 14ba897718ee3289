package io.jangada.transport.wire;

/** The reasons for refusing a connection. The codes are part of the wire format: never reuse one. */
public enum RefusalReason {
    /** The versions of the dialer and the responder differ. */
    UNSUPPORTED_VERSION(1),
    /** The responder does not know the requested kind of connection. */
    UNKNOWN_KIND(2),
    /** The dialer belongs to another cluster. */
    OTHER_CLUSTER(3),
    /** The dialer wants to reach another node. */
    WRONG_RECEIVER(4),
    /** The dialer has no node id or that of the responder, or there are too many unknown nodes. */
    UNKNOWN_SENDER(5),
    /** The greeting is damaged. */
    MALFORMED(6),
    /** The incarnation of the dialer differs from that in the membership: its data folder was wiped or replaced. */
    OTHER_INCARNATION(7),
    /** The dialer does not use TLS as required, or its certificate is not accepted or belongs to another node. */
    NOT_AUTHENTICATED(8),
    /** The responder cannot answer a look-up now, because no leader confirms its membership. */
    NO_LEADER(9);

    private final int code;

    RefusalReason(int code) {
        this.code = code;
    }

    public int code() {
        return code;
    }
}
