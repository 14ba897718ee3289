package io.jangada.server.net;

import io.grpc.Status;
import io.jangada.kv.model.KvError;
import org.jspecify.annotations.Nullable;

/**
 * The errors with which the server itself rejects or fails a request. Texts that etcd has too are exactly the same,
 * because clients compare them. Their advice is in the log: see {@link Limit}.
 */
public enum ServerError {
    NO_LEADER(Status.Code.UNAVAILABLE, "etcdserver: no leader"),
    STOPPED(Status.Code.UNAVAILABLE, "etcdserver: server stopped"),
    DAMAGED(Status.Code.UNAVAILABLE, "etcdserver: the store of this member is damaged. Use another member"),
    REPAIRING(
            Status.Code.UNAVAILABLE,
            "etcdserver: this member is repairing its damaged store. Use another member, or repeat later"),
    RESTORING(
            Status.Code.UNAVAILABLE,
            "etcdserver: this member is restoring a snapshot. Use another member, or repeat later"),
    REBUILDING(
            Status.Code.UNAVAILABLE,
            "etcdserver: this member has not caught up since its start. Use another member, or repeat later"),
    BEHIND_FULL_DISK(
            Status.Code.UNAVAILABLE,
            "etcdserver: this member has no disk space for the latest changes. Use another member, or free space"),
    LEFT_THE_LINE(
            Status.Code.UNAVAILABLE,
            "etcdserver: another call has deleted the key of this lease during the wait. Repeat the call"),
    WATCH_INTERRUPTED(
            Status.Code.UNAVAILABLE, "etcdserver: the events of a revision changed while they were sent. Watch again"),
    TIMED_OUT(Status.Code.UNAVAILABLE, "etcdserver: request timed out"),
    DEADLINE_EXCEEDED(Status.Code.DEADLINE_EXCEEDED, "context deadline exceeded"),
    LEADER_FAILED(Status.Code.UNAVAILABLE, "etcdserver: request timed out, possibly due to previous leader failure"),
    REQUEST_TOO_LARGE(Status.Code.INVALID_ARGUMENT, "etcdserver: request is too large"),
    TOO_MANY_REQUESTS(Status.Code.RESOURCE_EXHAUSTED, "etcdserver: too many requests"),
    NO_SPACE(Status.Code.RESOURCE_EXHAUSTED, "etcdserver: mvcc: database space exceeded"),
    INDEX_FULL(NO_SPACE.code, NO_SPACE.text),
    CANNOT_DEFRAGMENT(
            Status.Code.RESOURCE_EXHAUSTED,
            "etcdserver: the disk of this member has too little free space to rewrite the store, or a backup keeps the"
                    + " data; free some space, or wait for the backup, and repeat"),
    NEEDS_USERS(
            Status.Code.PERMISSION_DENIED,
            "etcdserver: nothing protects the data, so this member serves only its own machine, and no proxy. Run"
                    + " 'jangada auth enable' there, or restart it with trusted-ca-file or insecure"),
    AUTH_NOT_ENABLED(Status.Code.FAILED_PRECONDITION, "etcdserver: authentication is not enabled"),
    AUTH_FAILED(Status.Code.INVALID_ARGUMENT, "etcdserver: authentication failed, invalid user ID or password"),
    INVALID_TOKEN(Status.Code.UNAUTHENTICATED, "etcdserver: invalid auth token"),
    TOO_MANY_FAILED_LOGINS(
            Status.Code.RESOURCE_EXHAUSTED,
            "etcdserver: too many failed logins of this user from this address. Wait a minute, and repeat"),
    CREDENTIALS_TOO_LONG(
            Status.Code.INVALID_ARGUMENT,
            "etcdserver: the user name or the password has more than 4096 characters. Use a shorter one"),
    HASHED_PASSWORD(
            Status.Code.INVALID_ARGUMENT,
            "etcdserver: the field hashedPassword must contain the Base64 of a bcrypt hash with a cost of at most 14,"
                    + " and the field password must then be empty"),
    PASSWORD_AND_NO_PASSWORD(
            Status.Code.INVALID_ARGUMENT,
            "etcdserver: the request has a password and the option no_password. Remove one of them"),
    USER_WITHOUT_PASSWORD(
            Status.Code.FAILED_PRECONDITION,
            "etcdserver: cannot change the password of a user who was added without a password. Delete the user, and"
                    + " add it with a password"),
    CANNOT_ISSUE_TOKENS(
            Status.Code.FAILED_PRECONDITION,
            "etcdserver: this member cannot issue tokens, because --auth-token has no priv-key"),
    CORRUPT(Status.Code.DATA_LOSS, "etcdserver: corrupt cluster"),
    BAD_DOWNGRADE_VERSION(Status.Code.INVALID_ARGUMENT, "etcdserver: wrong downgrade target version format"),
    NO_DOWNGRADE_TARGET(Status.Code.INVALID_ARGUMENT, "etcdserver: invalid downgrade target version"),
    NO_DOWNGRADE(Status.Code.FAILED_PRECONDITION, "etcdserver: no inflight downgrade job"),
    INVALID_CLIENT_API_VERSION(Status.Code.INVALID_ARGUMENT, "etcdserver: invalid client api version"),
    BAD_MEMBER_URLS(Status.Code.INVALID_ARGUMENT, "etcdserver: given member URLs are invalid"),
    MEMBER_EXISTS(Status.Code.FAILED_PRECONDITION, "etcdserver: member ID already exist"),
    PEER_URL_EXISTS(Status.Code.FAILED_PRECONDITION, "etcdserver: Peer URLs already exists"),
    MEMBER_NOT_FOUND(Status.Code.NOT_FOUND, "etcdserver: member not found"),
    NOT_ENOUGH_STARTED(
            Status.Code.FAILED_PRECONDITION, "etcdserver: re-configuration failed due to not enough started members"),
    UNHEALTHY(Status.Code.UNAVAILABLE, "etcdserver: unhealthy cluster"),
    NOT_A_LEARNER(Status.Code.FAILED_PRECONDITION, "etcdserver: can only promote a learner member"),
    LEARNER_BEHIND(
            Status.Code.FAILED_PRECONDITION,
            "etcdserver: can only promote a learner member which is in sync with leader"),
    NOT_FOR_LEARNERS(Status.Code.UNAVAILABLE, "etcdserver: rpc not supported for learner"),
    NOT_FOR_LEARNERS_SINCE_3_6(Status.Code.FAILED_PRECONDITION, "etcdserver: rpc not supported for learner"),
    NOT_LEADER(Status.Code.FAILED_PRECONDITION, "etcdserver: not leader"),
    BAD_TRANSFEREE(Status.Code.FAILED_PRECONDITION, "etcdserver: bad leader transferee"),
    TRANSFER_TIMED_OUT(Status.Code.UNAVAILABLE, "etcdserver: request timed out, leader transfer took too long");

    private final Status.Code code;
    private final String text;

    ServerError(Status.Code code, String text) {
        this.code = code;
        this.text = text;
    }

    public String text() {
        return text;
    }

    /** Returns the limit that always causes this error, or null. */
    public @Nullable Limit limit() {
        return switch (this) {
            case REQUEST_TOO_LARGE -> Limit.REQUEST_BYTES;
            case NO_SPACE -> Limit.DISK_SPACE;
            case INDEX_FULL -> Limit.INDEX_MEMORY;
            case TOO_MANY_FAILED_LOGINS -> Limit.LOGINS;
            default -> null;
        };
    }

    /** Returns the gRPC status of this error. */
    public Status status() {
        return code.toStatus().withDescription(text);
    }

    /**
     * Returns the gRPC status for a write that has taken effect, but whose response cannot be built. Clients neither
     * repeat a call with this code nor take it for a rejection.
     */
    public static Status appliedWithoutResponse(long revision) {
        return Status.INTERNAL.withDescription("etcdserver: the request was applied at revision " + revision
                + ", but its response is too large or this member is overloaded. Do not repeat the request; read the"
                + " data in parts (limit), at this revision or the previous one");
    }

    /** Returns the gRPC status for a request that the store rejects. */
    public static Status statusOf(KvError error) {
        Status.Code code = switch (error) {
            case EMPTY_KEY,
                    KEY_NOT_FOUND,
                    VALUE_PROVIDED,
                    LEASE_PROVIDED,
                    TOO_MANY_OPS,
                    DUPLICATE_KEY,
                    INVALID_SORT_OPTION,
                    USER_EMPTY,
                    ROLE_EMPTY,
                    PERMISSION_NOT_GIVEN,
                    INVALID_AUTH_MANAGEMENT,
                    OLD_CREDENTIALS -> Status.Code.INVALID_ARGUMENT;
            case LEASE_NOT_FOUND -> Status.Code.NOT_FOUND;
            case PERMISSION_DENIED -> Status.Code.PERMISSION_DENIED;
            case LEASE_EXISTS,
                    LEASES_WAIT,
                    USER_EXISTS,
                    USER_NOT_FOUND,
                    ROLE_EXISTS,
                    ROLE_NOT_FOUND,
                    ROLE_NOT_GRANTED,
                    PERMISSION_NOT_GRANTED,
                    ROOT_USER_MISSING,
                    ROOT_ROLE_MISSING -> Status.Code.FAILED_PRECONDITION;
            case COMPACTED, FUTURE_REVISION, LEASE_TTL_TOO_LARGE -> Status.Code.OUT_OF_RANGE;
        };
        return code.toStatus().withDescription(error.text());
    }
}
