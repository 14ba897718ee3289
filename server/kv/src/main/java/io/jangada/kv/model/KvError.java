package io.jangada.kv.model;

/** The reasons why the store rejects a request. etcd's reasons have its exact texts, because clients compare them. */
public enum KvError {
    EMPTY_KEY("etcdserver: key is not provided"),
    KEY_NOT_FOUND("etcdserver: key not found"),
    VALUE_PROVIDED("etcdserver: value is provided"),
    LEASE_PROVIDED("etcdserver: lease is provided"),
    TOO_MANY_OPS("etcdserver: too many operations in txn request"),
    DUPLICATE_KEY("etcdserver: duplicate key given in txn request"),
    INVALID_SORT_OPTION("etcdserver: invalid sort option"),
    LEASE_NOT_FOUND("etcdserver: requested lease not found"),
    LEASE_EXISTS("etcdserver: lease already exists"),
    LEASE_TTL_TOO_LARGE("etcdserver: too large lease TTL"),
    LEASES_WAIT("etcdserver: the cluster was restored or recovered, and grants no leases until the earlier ones have"
            + " expired. 'jangada status' shows the remaining time. If their holders have all stopped, run"
            + " 'jangada lease end-wait'"),
    COMPACTED("etcdserver: mvcc: required revision has been compacted"),
    FUTURE_REVISION("etcdserver: mvcc: required revision is a future revision"),
    USER_EMPTY("etcdserver: user name is empty"),
    USER_EXISTS("etcdserver: user name already exists"),
    USER_NOT_FOUND("etcdserver: user name not found"),
    ROLE_EMPTY("etcdserver: role name is empty"),
    ROLE_EXISTS("etcdserver: role name already exists"),
    ROLE_NOT_FOUND("etcdserver: role name not found"),
    ROLE_NOT_GRANTED("etcdserver: role is not granted to the user"),
    PERMISSION_NOT_GIVEN("etcdserver: permission not given"),
    PERMISSION_NOT_GRANTED("etcdserver: permission is not granted to the role"),
    PERMISSION_DENIED("etcdserver: permission denied"),
    ROOT_USER_MISSING("etcdserver: root user does not exist"),
    ROOT_ROLE_MISSING("etcdserver: root user does not have root role"),
    INVALID_AUTH_MANAGEMENT("etcdserver: invalid auth management"),
    OLD_CREDENTIALS("etcdserver: revision of auth store is old");

    private final String text;

    KvError(String text) {
        this.text = text;
    }

    public String text() {
        return text;
    }
}
