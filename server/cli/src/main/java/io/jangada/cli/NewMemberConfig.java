package io.jangada.cli;

import io.jangada.cli.client.AdminClient;
import io.jangada.etcd.admin.ChangeRequest;
import io.jangada.etcd.admin.ChangeResponse;
import io.jangada.etcd.admin.MemberState;
import io.jangada.server.config.ConfigText;
import io.jangada.server.config.HttpUrl;
import io.jangada.server.config.Setting;
import io.jangada.server.config.SettingScopes;
import io.jangada.server.config.SettingScopes.Scope;
import io.jangada.server.net.PortCheck;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The configuration file of a new member: the settings of the member that has added it, with its own name, addresses
 * and paths. Nothing depends on how the command has connected.
 */
final class NewMemberConfig {
    private NewMemberConfig() {}

    /** Returns the lines. They reuse {@code freedUrls}, the client URLs of a removed member with the same peer URL. */
    static List<String> lines(ChangeRequest request, ChangeResponse response, List<String> freedUrls) {
        List<MemberState> others = response.getMembership().getMembersList().stream()
                .filter(member -> member.getVoter() && member.getId() != response.getId())
                .toList();
        HttpUrl peer = HttpUrl.parse(request.getPeerUrls(0));
        List<String> lines = new ArrayList<>(List.of(
                ConfigText.line(Setting.NAME.key(), request.getName()),
                ConfigText.line(Setting.INITIAL_CLUSTER_STATE.key(), "existing"),
                ConfigText.line(Setting.INITIAL_CLUSTER.key(), initialCluster(request, others)),
                ConfigText.line(Setting.LISTEN_PEER_URLS.key(), peer.toString()),
                ConfigText.line(
                        Setting.LISTEN_CLIENT_URLS.key(),
                        ownClientUrl(peer, response, others, freedUrls).toString())));
        String model = response.getSettingsOrDefault(Setting.NAME.key(), "");
        new TreeMap<>(response.getSettingsMap()).forEach((key, value) -> {
            // A newer server can have unknown settings.
            Scope scope = Setting.ofKey(key).map(SettingScopes::of).orElse(Scope.COPIED);
            if (scope != Scope.IDENTITY && !value.isBlank()) {
                String own = scope == Scope.PATH ? renamed(value, model, request.getName()) : value;
                String line = ConfigText.line(key, own.strip());
                lines.add(scope == Scope.ADDRESS ? "# " + model + " has " + line : line);
            }
        });
        return lines;
    }

    /** Replaces the name where it last appears as a word. */
    private static String renamed(String path, String model, String name) {
        return path.replaceFirst(
                "^(.*)(?<![A-Za-z0-9])" + Pattern.quote(model) + "(?![A-Za-z0-9])",
                "$1" + Matcher.quoteReplacement(name));
    }

    private static HttpUrl ownClientUrl(
            HttpUrl peer, ChangeResponse response, List<MemberState> others, List<String> freedUrls) {
        // The member that answers may not have announced its URLs yet.
        Stream<HttpUrl> listened = Stream.of(response.getSettingsOrDefault(Setting.LISTEN_CLIENT_URLS.key(), "")
                        .split(",", -1))
                .filter(url -> !url.isBlank())
                .map(url -> HttpUrl.parseInput(url.strip()));
        HttpUrl client = Stream.concat(
                        others.stream()
                                .flatMap(member -> member.getClientUrlsList().stream())
                                .map(HttpUrl::parse),
                        listened)
                .filter(url -> !url.isSocket() && url.port() != 0)
                .max(Comparator.comparing(HttpUrl::secure).thenComparing(url -> !url.isLoopback()))
                .orElse(peer);
        // If the others offer plain text only on loopback, the new member must not offer it on the network.
        if (!client.secure() && client.isLoopback() && !peer.isLoopback()) {
            return client;
        }
        return freedUrls.stream()
                .map(HttpUrl::parse)
                .filter(url -> url.host().equals(peer.host()) && url.secure() == client.secure())
                .findFirst()
                .orElseGet(() -> clientUrl(peer, client, usedAddresses(response, client)));
    }

    /** Returns the addresses of all members, and those that were probably suggested for unstarted ones. */
    private static Set<String> usedAddresses(ChangeResponse response, HttpUrl otherClient) {
        List<MemberState> members = response.getMembership().getMembersList();
        Set<String> used = new HashSet<>();
        members.stream()
                .flatMap(
                        member -> Stream.concat(member.getPeerUrlsList().stream(), member.getClientUrlsList().stream()))
                .forEach(url -> used.add(addressOf(HttpUrl.parse(url))));
        members.stream()
                .filter(member -> member.getClientUrlsCount() == 0 && member.getId() != response.getId())
                .map(member -> HttpUrl.parse(member.getPeerUrls(0)))
                .sorted(Comparator.comparingInt(HttpUrl::port))
                .forEach(peer -> used.add(addressOf(clientUrl(peer, otherClient, used))));
        return used;
    }

    private static String addressOf(HttpUrl url) {
        return url.address().replace("localhost", "127.0.0.1");
    }

    /** Returns a URL with the port of the other members, or else a free port or a socket next to the one for peers. */
    private static HttpUrl clientUrl(HttpUrl peer, HttpUrl otherClient, Set<String> used) {
        if (peer.isSocket()) {
            return new HttpUrl(otherClient.secure(), peer.host() + ".clients", peer.port());
        }
        boolean isLocal = PortCheck.problem(new HttpUrl(peer.host(), 0), "").isEmpty();
        return IntStream.concat(IntStream.of(otherClient.port()), IntStream.range(Math.max(1, peer.port() - 1), 65_536))
                .mapToObj(port -> new HttpUrl(otherClient.secure(), peer.host(), port))
                .filter(url -> !used.contains(addressOf(url)))
                .filter(url -> !isLocal || PortCheck.problem(url, "").isEmpty())
                .findFirst()
                .orElse(otherClient);
    }

    /** Lists a replaced member by its ID if it has the name of the new one. */
    private static String initialCluster(ChangeRequest request, List<MemberState> others) {
        StringJoiner list = new StringJoiner(",");
        for (MemberState member : others) {
            boolean sameName = member.getName().equals(request.getName());
            String name = sameName ? Long.toHexString(member.getId()) : AdminClient.nameOf(member);
            list.add(name + "=" + member.getPeerUrls(0));
        }
        return list.add(request.getName() + "=" + request.getPeerUrls(0)).toString();
    }
}
