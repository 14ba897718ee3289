package io.jangada.bench.etcd;

import io.jangada.bench.measure.Part;

/** The loads that have the requests of a Kubernetes API server, in the order of the report. */
public enum KubernetesLoad {
    UPDATE(Part.UPDATE, 128),
    UPDATE_1(Part.UPDATE_1, 1),
    GET(Part.GET, 128),
    GET_1(Part.GET_1, 1),
    LIST(Part.LIST, 1),
    PAGE(Part.PAGE, 1),
    COUNT(Part.COUNT, 1),
    FIRST_PAGE(Part.FIRST_PAGE, 1),
    LEASE(Part.LEASE, 32),
    SMALL_PUT(Part.SMALL_PUT, 1_024);

    public final Part part;

    /** The number of requests in progress. */
    public final int clients;

    KubernetesLoad(Part part, int clients) {
        this.part = part;
        this.clients = clients;
    }
}
