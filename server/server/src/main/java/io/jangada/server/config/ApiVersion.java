package io.jangada.server.config;

/**
 * The etcd version that a server reports. Clients use it to decide which features are available.
 *
 * @param server the version of this server, with three numbers
 */
public record ApiVersion(String server) {

    public static final ApiVersion DEFAULT = new ApiVersion("3.6.9");

    static ApiVersion parse(String text) {
        if (!text.matches("3(\\.(0|[1-9]\\d{0,3})){2}")) {
            throw new IllegalArgumentException("use a version of etcd 3 with three numbers, such as " + DEFAULT.server);
        }
        return new ApiVersion(text);
    }

    /** Returns the first two numbers. */
    public String minor() {
        return server.substring(0, server.lastIndexOf('.'));
    }

    /** Returns the version of the cluster and of its storage. */
    public String cluster() {
        return minor() + ".0";
    }
}
