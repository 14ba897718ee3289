package io.jangada.server.config;

import io.jangada.transport.address.HostAndPort;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Who may use the console.
 *
 * @param enabled whether the server has a console
 * @param withoutAuth whether other machines may use it while authentication is disabled
 * @param hosts the host names that a browser may use for it, in lower case; IP addresses are always allowed
 */
public record ConsoleSettings(boolean enabled, boolean withoutAuth, Set<String> hosts) {
    public ConsoleSettings {
        hosts = Set.copyOf(hosts);
    }

    /**
     * Returns {@code localhost}, the hosts of the server's own URLs, and the names in a list, each with and without a
     * final dot.
     *
     * @param names host names, separated by commas
     * @throws IllegalArgumentException if a part is not a host name
     */
    static Set<String> hosts(String names, List<HttpUrl> listened, List<HttpUrl> advertised) {
        Set<String> hosts = new HashSet<>(Set.of("localhost"));
        for (List<HttpUrl> urls : List.of(listened, advertised)) {
            for (HttpUrl url : urls) {
                hosts.add(url.host().toLowerCase(Locale.ROOT));
            }
        }
        for (String part : names.split(",", -1)) {
            String name = part.strip().toLowerCase(Locale.ROOT);
            if (name.matches("[a-z0-9._-]{1,253}")) {
                hosts.add(name);
            } else if (!name.isEmpty()) {
                throw new IllegalArgumentException(
                        "'" + name + "' is not a host name like db.example.org, without scheme, port and wildcard");
            }
        }
        for (String host : List.copyOf(hosts)) {
            hosts.add(HostAndPort.withoutFinalDot(host));
            hosts.add(HostAndPort.withoutFinalDot(host) + ".");
        }
        return hosts;
    }
}
