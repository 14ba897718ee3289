package io.jangada.verify.process;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;

/** Reads {@code /health} over HTTP/1.1, as a load balancer does. */
public final class HealthProbe {
    private static final int LIMIT_MILLIS = 30_000;

    private HealthProbe() {}

    /** Returns whether the member at {@code host:port} is healthy: it has a leader and answers a linearizable read. */
    public static boolean isHealthy(String endpoint) {
        return isHealthy(endpoint, "");
    }

    /** Returns the same with a query, such as {@code ?exclude=NOSPACE}. */
    public static boolean isHealthy(String endpoint, String query) {
        try {
            HttpURLConnection connection = (HttpURLConnection)
                    URI.create("http://" + endpoint + "/health" + query).toURL().openConnection();
            connection.setConnectTimeout(LIMIT_MILLIS);
            connection.setReadTimeout(LIMIT_MILLIS);
            try {
                return connection.getResponseCode() == HttpURLConnection.HTTP_OK;
            } finally {
                connection.disconnect();
            }
        } catch (IOException e) {
            return false;
        }
    }
}
