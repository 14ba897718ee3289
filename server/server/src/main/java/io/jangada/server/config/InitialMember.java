package io.jangada.server.config;

import java.util.List;

/** One of the first members of a cluster, as configured. It has at least one peer URL. */
public record InitialMember(String name, List<HttpUrl> peerUrls) {
    /** Returns the first peer URL. */
    public HttpUrl peerUrl() {
        return peerUrls.get(0);
    }
}
