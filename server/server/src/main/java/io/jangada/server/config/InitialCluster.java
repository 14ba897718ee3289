package io.jangada.server.config;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The members with which a cluster starts, from the settings whose names start with {@code initial-}.
 *
 * @param self this member, which is one of {@code members}
 */
record InitialCluster(InitialMember self, List<InitialMember> members) {
    private static final int DEFAULT_PEER_PORT = 2380;

    /** Returns a cluster of one member, which advertises the addresses at which it listens. */
    static InitialCluster alone(String name, List<HttpUrl> listenPeers) {
        // No other member connects to the only one of a cluster. So if the system chooses its port, any number will do.
        return of(new InitialMember(
                name,
                LocalAddress.reachable(listenPeers).stream()
                        .map(url -> url.port() == 0 ? new HttpUrl(url.secure(), url.host(), DEFAULT_PEER_PORT) : url)
                        .distinct()
                        .toList()));
    }

    private static InitialCluster of(InitialMember self) {
        return new InitialCluster(self, List.of(self));
    }

    static InitialCluster read(ConfigReader values, String name, List<HttpUrl> listenPeers) {
        List<HttpUrl> advertised = values.given(Setting.INITIAL_ADVERTISE_PEER_URLS)
                ? values.urls(Setting.INITIAL_ADVERTISE_PEER_URLS, HttpUrl::parseInput)
                : List.of();
        if (!values.given(Setting.INITIAL_CLUSTER)) {
            return advertised.isEmpty() ? alone(name, listenPeers) : of(new InitialMember(name, advertised));
        }
        Map<String, List<HttpUrl>> peers =
                values.parse(Setting.INITIAL_CLUSTER, values.text(Setting.INITIAL_CLUSTER), InitialCluster::peers);
        List<HttpUrl> own = peers.get(name);
        if (own == null) {
            throw values.invalid(
                    Setting.INITIAL_CLUSTER,
                    "it must contain this member, '" + name + "' (--name), but contains only "
                            + String.join(", ", peers.keySet()));
        }
        // A name that is repeated by mistake would otherwise create a cluster with too few members.
        if (advertised.isEmpty() && own.size() > 1) {
            throw values.invalid(
                    Setting.INITIAL_CLUSTER,
                    "member '" + name + "' is in the list more than once. If it has several peer URLs, also set them"
                            + " in --initial-advertise-peer-urls");
        }
        if (!advertised.isEmpty() && !(covers(own, advertised) && covers(advertised, own))) {
            throw values.invalid(
                    Setting.INITIAL_ADVERTISE_PEER_URLS,
                    "it must equal this member's URL in --initial-cluster, " + own);
        }
        List<InitialMember> members = new ArrayList<>();
        peers.forEach((member, urls) -> members.add(new InitialMember(member, List.copyOf(urls))));
        return new InitialCluster(new InitialMember(name, List.copyOf(own)), members);
    }

    private static Map<String, List<HttpUrl>> peers(String text) {
        Map<String, List<HttpUrl>> named = new LinkedHashMap<>();
        Set<HttpUrl> all = new HashSet<>();
        for (String part : ConfigReader.parts(text)) {
            int equals = part.indexOf('=');
            if (equals <= 0) {
                throw new IllegalArgumentException("'" + part + "' does not have the form n1=http://127.0.0.1:2380");
            }
            String name = part.substring(0, equals);
            if (!MemberName.isValid(name)) {
                throw new IllegalArgumentException("'" + name + "' is not a name of " + MemberName.RULE);
            }
            HttpUrl url = HttpUrl.parseInput(part.substring(equals + 1));
            if (!all.add(url)) {
                throw new IllegalArgumentException("two members have the same peer URL");
            }
            named.computeIfAbsent(name, _ -> new ArrayList<>()).add(url);
        }
        return named;
    }

    private static boolean covers(List<HttpUrl> urls, List<HttpUrl> others) {
        return others.stream()
                .allMatch(other -> urls.contains(other) || urls.stream().anyMatch(url -> isAlias(url, other)));
    }

    /** Returns whether two URLs differ only in host names that have a common address, as etcd compares them. */
    private static boolean isAlias(HttpUrl one, HttpUrl other) {
        try {
            return one.secure() == other.secure()
                    && one.port() == other.port()
                    && !one.isSocket()
                    && !Collections.disjoint(
                            List.of(InetAddress.getAllByName(one.bareHost())),
                            List.of(InetAddress.getAllByName(other.bareHost())));
        } catch (UnknownHostException e) {
            return false;
        }
    }
}
