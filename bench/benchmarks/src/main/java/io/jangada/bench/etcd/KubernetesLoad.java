package io.jangada.bench.etcd;

/** The loads that have the requests of a Kubernetes API server, in the order of the report. */
public enum KubernetesLoad {
    UPDATE("update with a watch, 128 in flight", 128),
    UPDATE_1("update with a watch, 1 in flight", 1),
    GET("get, 128 in flight", 128),
    GET_1("get, 1 in flight", 1),
    LIST("list of all keys in pages of 500", 1),
    PAGE("one page of 500", 1),
    COUNT("count", 1),
    FIRST_PAGE("first page with limit 1", 1),
    LEASE("lease renewal, 32 in flight", 32),
    SMALL_PUT("put of 256 B, 1,024 in flight", 1_024);

    final String title;

    /** The number of requests in flight. */
    final int clients;

    KubernetesLoad(String title, int clients) {
        this.title = title;
        this.clients = clients;
    }
}
