package io.jangada.server.net;

import java.security.Security;

/** Configures how long the JVM caches the addresses of host names. */
public final class NameCache {
    private static final String FOUND = "networkaddress.cache.ttl";
    private static final String NOT_FOUND = "networkaddress.cache.negative.ttl";
    /** The default value in the file java.security of every JDK. */
    private static final String DEFAULT_NOT_FOUND = "10";

    private static final String SECONDS = "1";

    private NameCache() {}

    /**
     * Sets the cache time to one second, unless this JVM is configured otherwise. With the default of 30 seconds, a
     * member that gets a new address, as pods do, would be unreachable for that time. Call this before the first host
     * name is resolved; later it has no effect.
     */
    public static void shorten() {
        if (Security.getProperty(FOUND) == null && System.getProperty("sun.net.inetaddr.ttl") == null) {
            Security.setProperty(FOUND, SECONDS);
        }
        if (DEFAULT_NOT_FOUND.equals(Security.getProperty(NOT_FOUND))) {
            Security.setProperty(NOT_FOUND, SECONDS);
        }
    }
}
