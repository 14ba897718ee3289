package io.jangada.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.jangada.kv.model.KvError;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Tests the complete table of status codes and texts, which clients compare. */
class ServerErrorTest {

    @Test
    void everyErrorOfTheStoreHasItsCode() {
        Map<KvError, String> table = new EnumMap<>(KvError.class);
        table.put(KvError.EMPTY_KEY, "INVALID_ARGUMENT etcdserver: key is not provided");
        table.put(KvError.KEY_NOT_FOUND, "INVALID_ARGUMENT etcdserver: key not found");
        table.put(KvError.VALUE_PROVIDED, "INVALID_ARGUMENT etcdserver: value is provided");
        table.put(KvError.LEASE_PROVIDED, "INVALID_ARGUMENT etcdserver: lease is provided");
        table.put(KvError.TOO_MANY_OPS, "INVALID_ARGUMENT etcdserver: too many operations in txn request");
        table.put(KvError.DUPLICATE_KEY, "INVALID_ARGUMENT etcdserver: duplicate key given in txn request");
        table.put(KvError.INVALID_SORT_OPTION, "INVALID_ARGUMENT etcdserver: invalid sort option");
        table.put(KvError.LEASE_NOT_FOUND, "NOT_FOUND etcdserver: requested lease not found");
        table.put(KvError.LEASE_EXISTS, "FAILED_PRECONDITION etcdserver: lease already exists");
        table.put(KvError.LEASE_TTL_TOO_LARGE, "OUT_OF_RANGE etcdserver: too large lease TTL");
        table.put(KvError.LEASES_WAIT, "FAILED_PRECONDITION " + KvError.LEASES_WAIT.text());
        table.put(KvError.COMPACTED, "OUT_OF_RANGE etcdserver: mvcc: required revision has been compacted");
        table.put(KvError.FUTURE_REVISION, "OUT_OF_RANGE etcdserver: mvcc: required revision is a future revision");
        table.put(KvError.USER_EMPTY, "INVALID_ARGUMENT etcdserver: user name is empty");
        table.put(KvError.USER_EXISTS, "FAILED_PRECONDITION etcdserver: user name already exists");
        table.put(KvError.USER_NOT_FOUND, "FAILED_PRECONDITION etcdserver: user name not found");
        table.put(KvError.ROLE_EMPTY, "INVALID_ARGUMENT etcdserver: role name is empty");
        table.put(KvError.ROLE_EXISTS, "FAILED_PRECONDITION etcdserver: role name already exists");
        table.put(KvError.ROLE_NOT_FOUND, "FAILED_PRECONDITION etcdserver: role name not found");
        table.put(KvError.ROLE_NOT_GRANTED, "FAILED_PRECONDITION etcdserver: role is not granted to the user");
        table.put(KvError.PERMISSION_NOT_GIVEN, "INVALID_ARGUMENT etcdserver: permission not given");
        table.put(
                KvError.PERMISSION_NOT_GRANTED,
                "FAILED_PRECONDITION etcdserver: permission is not granted to the role");
        table.put(KvError.PERMISSION_DENIED, "PERMISSION_DENIED etcdserver: permission denied");
        table.put(KvError.ROOT_USER_MISSING, "FAILED_PRECONDITION etcdserver: root user does not exist");
        table.put(KvError.ROOT_ROLE_MISSING, "FAILED_PRECONDITION etcdserver: root user does not have root role");
        table.put(KvError.INVALID_AUTH_MANAGEMENT, "INVALID_ARGUMENT etcdserver: invalid auth management");
        table.put(KvError.OLD_CREDENTIALS, "INVALID_ARGUMENT etcdserver: revision of auth store is old");

        assertThat(table.keySet()).isEqualTo(EnumSet.allOf(KvError.class));
        table.forEach(
                (error, text) -> assertThat(text(ServerError.statusOf(error))).isEqualTo(text));
    }

    private static Map<ServerError, String> errorsOfTheStore() {
        Map<ServerError, String> table = new EnumMap<>(ServerError.class);
        table.put(
                ServerError.DAMAGED, "UNAVAILABLE etcdserver: the store of this member is damaged. Use another member");
        table.put(
                ServerError.REPAIRING,
                "UNAVAILABLE etcdserver: this member is repairing its damaged store. Use another member, or repeat"
                        + " later");
        table.put(
                ServerError.REBUILDING,
                "UNAVAILABLE etcdserver: this member has not caught up since its start. Use another member, or"
                        + " repeat later");
        table.put(
                ServerError.LEFT_THE_LINE,
                "UNAVAILABLE etcdserver: another call has deleted the key of this lease during the wait. Repeat"
                        + " the call");
        table.put(
                ServerError.NEEDS_USERS,
                "PERMISSION_DENIED etcdserver: nothing protects the data, so this member serves only its own machine,"
                        + " and no proxy. Run 'jangada auth enable' there, or restart it with trusted-ca-file or"
                        + " insecure");
        table.put(
                ServerError.BEHIND_FULL_DISK,
                "UNAVAILABLE etcdserver: this member has no disk space for the latest changes. Use another member, or"
                        + " free space");
        table.put(ServerError.INDEX_FULL, "RESOURCE_EXHAUSTED etcdserver: mvcc: database space exceeded");
        table.put(
                ServerError.RESTORING,
                "UNAVAILABLE etcdserver: this member is restoring a snapshot. Use another member, or repeat later");
        table.put(
                ServerError.WATCH_INTERRUPTED,
                "UNAVAILABLE etcdserver: the events of a revision changed while they were sent. Watch again");
        return table;
    }

    @Test
    void everyErrorOfTheServerHasItsCode() {
        Map<ServerError, String> table = errorsOfTheStore();
        table.put(ServerError.NO_LEADER, "UNAVAILABLE etcdserver: no leader");
        table.put(ServerError.STOPPED, "UNAVAILABLE etcdserver: server stopped");
        table.put(ServerError.TIMED_OUT, "UNAVAILABLE etcdserver: request timed out");
        table.put(
                ServerError.LEADER_FAILED,
                "UNAVAILABLE etcdserver: request timed out, possibly due to previous leader failure");
        table.put(ServerError.REQUEST_TOO_LARGE, "INVALID_ARGUMENT etcdserver: request is too large");
        table.put(ServerError.TOO_MANY_REQUESTS, "RESOURCE_EXHAUSTED etcdserver: too many requests");
        table.put(ServerError.NO_SPACE, "RESOURCE_EXHAUSTED etcdserver: mvcc: database space exceeded");
        table.put(
                ServerError.CANNOT_DEFRAGMENT,
                "RESOURCE_EXHAUSTED etcdserver: the disk of this member has too little free space to rewrite the store,"
                        + " or a backup keeps the data; free some space, or wait for the backup, and repeat");
        addAuthErrors(table);
        table.put(ServerError.CORRUPT, "DATA_LOSS etcdserver: corrupt cluster");
        table.put(
                ServerError.BAD_DOWNGRADE_VERSION,
                "INVALID_ARGUMENT etcdserver: wrong downgrade target version format");
        table.put(ServerError.NO_DOWNGRADE_TARGET, "INVALID_ARGUMENT etcdserver: invalid downgrade target version");
        table.put(ServerError.NO_DOWNGRADE, "FAILED_PRECONDITION etcdserver: no inflight downgrade job");
        table.put(ServerError.INVALID_CLIENT_API_VERSION, "INVALID_ARGUMENT etcdserver: invalid client api version");
        table.put(ServerError.BAD_MEMBER_URLS, "INVALID_ARGUMENT etcdserver: given member URLs are invalid");
        table.put(ServerError.MEMBER_EXISTS, "FAILED_PRECONDITION etcdserver: member ID already exist");
        table.put(ServerError.PEER_URL_EXISTS, "FAILED_PRECONDITION etcdserver: Peer URLs already exists");
        table.put(ServerError.MEMBER_NOT_FOUND, "NOT_FOUND etcdserver: member not found");
        table.put(
                ServerError.NOT_ENOUGH_STARTED,
                "FAILED_PRECONDITION etcdserver: re-configuration failed due to not enough started members");
        table.put(ServerError.UNHEALTHY, "UNAVAILABLE etcdserver: unhealthy cluster");
        table.put(ServerError.NOT_A_LEARNER, "FAILED_PRECONDITION etcdserver: can only promote a learner member");
        table.put(
                ServerError.LEARNER_BEHIND,
                "FAILED_PRECONDITION etcdserver: can only promote a learner member which is in sync with leader");
        table.put(ServerError.DEADLINE_EXCEEDED, "DEADLINE_EXCEEDED context deadline exceeded");
        addErrorsOfLearners(table);
        table.put(ServerError.NOT_LEADER, "FAILED_PRECONDITION etcdserver: not leader");
        table.put(ServerError.BAD_TRANSFEREE, "FAILED_PRECONDITION etcdserver: bad leader transferee");
        table.put(
                ServerError.TRANSFER_TIMED_OUT,
                "UNAVAILABLE etcdserver: request timed out, leader transfer took too long");

        assertThat(table.keySet()).isEqualTo(EnumSet.allOf(ServerError.class));
        table.forEach((error, text) -> assertThat(text(error.status())).isEqualTo(text));
    }

    @Test
    void noTextIsAnotherOneWithAnAddition() {
        for (ServerError known : ServerError.values()) {
            assertThat(ServerError.values())
                    .noneMatch(other -> other.text().matches(Pattern.quote(known.text()) + "[:.].*"));
        }
    }

    private static void addErrorsOfLearners(Map<ServerError, String> table) {
        table.put(ServerError.NOT_FOR_LEARNERS, "UNAVAILABLE etcdserver: rpc not supported for learner");
        table.put(
                ServerError.NOT_FOR_LEARNERS_SINCE_3_6,
                "FAILED_PRECONDITION etcdserver: rpc not supported for learner");
    }

    private static void addAuthErrors(Map<ServerError, String> table) {
        table.put(ServerError.AUTH_NOT_ENABLED, "FAILED_PRECONDITION etcdserver: authentication is not enabled");
        table.put(
                ServerError.AUTH_FAILED,
                "INVALID_ARGUMENT etcdserver: authentication failed, invalid user ID or password");
        table.put(ServerError.INVALID_TOKEN, "UNAUTHENTICATED etcdserver: invalid auth token");
        table.put(
                ServerError.TOO_MANY_FAILED_LOGINS,
                "RESOURCE_EXHAUSTED etcdserver: too many failed logins of this user from this address. Wait a minute,"
                        + " and repeat");
        table.put(
                ServerError.CANNOT_ISSUE_TOKENS,
                "FAILED_PRECONDITION etcdserver: this member cannot issue tokens, because --auth-token has no"
                        + " priv-key");
        table.put(
                ServerError.CREDENTIALS_TOO_LONG,
                "INVALID_ARGUMENT etcdserver: the user name or the password has more than 4096 characters. Use a"
                        + " shorter one");
        table.put(
                ServerError.HASHED_PASSWORD,
                "INVALID_ARGUMENT etcdserver: the field hashedPassword must contain the Base64 of a bcrypt hash with"
                        + " a cost of at most 14, and the field password must then be empty");
        table.put(
                ServerError.PASSWORD_AND_NO_PASSWORD,
                "INVALID_ARGUMENT etcdserver: the request has a password and the option no_password. Remove one of"
                        + " them");
        table.put(
                ServerError.USER_WITHOUT_PASSWORD,
                "FAILED_PRECONDITION etcdserver: cannot change the password of a user who was added without a"
                        + " password. Delete the user, and add it with a password");
    }

    private static String text(Status status) {
        return status.getCode() + " " + status.getDescription();
    }
}
