package io.jangada.server.api;

/** The etcd version whose API this server implements. Clients use it to decide which features are available. */
public final class ApiVersion {

    /** The version of this server that clients see. */
    public static final String SERVER = "3.5.21";

    /** The version of the whole cluster that clients see. */
    public static final String CLUSTER = "3.5.0";

    private ApiVersion() {}
}
