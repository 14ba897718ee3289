package io.jangada.server.config;

import java.util.Arrays;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The origins of the web pages that may use the HTTP endpoints. An origin is a scheme, a host and a port, as in the
 * header {@code Origin} of browsers.
 *
 * @param origins the origins in the form in which browsers send them; {@code *} stands for all
 */
public record WebOrigins(Set<String> origins) {
    /** No web page has access. */
    public static final WebOrigins NONE = new WebOrigins(Set.of());

    private static final String ALL = "*";
    private static final Pattern ORIGIN =
            Pattern.compile("(https?://(?:\\[[0-9a-f:.]+]|[a-z0-9._-]+))(?::(\\d{1,5})?)?/?");

    public WebOrigins {
        origins = Set.copyOf(origins);
    }

    /**
     * Parses a list that is separated by commas. An empty list allows no origin, unlike in etcd.
     *
     * @throws IllegalArgumentException if a part is not an origin; the message contains an example
     */
    public static WebOrigins parse(String text) {
        return new WebOrigins(Arrays.stream(text.split(",", -1))
                .map(String::strip)
                .filter(part -> !part.isEmpty())
                .map(part -> part.equals(ALL) ? ALL : origin(part))
                .collect(Collectors.toSet()));
    }

    /** Returns the origin as browsers send it: in lower case and without the default port of the scheme. */
    private static String origin(String text) {
        Matcher url = ORIGIN.matcher(text.toLowerCase(Locale.ROOT));
        if (!url.matches()) {
            throw new IllegalArgumentException("'" + text + "' is not an origin like https://example.org:8443");
        }
        int defaultPort = url.group(1).startsWith("https") ? 443 : 80;
        int port = url.group(2) == null ? defaultPort : Integer.parseInt(url.group(2));
        return url.group(1) + (port == defaultPort ? "" : ":" + port);
    }

    /** Returns whether pages of this origin have access. */
    public boolean allows(String origin) {
        return origins.contains(ALL) || origins.contains(origin);
    }
}
