package io.jangada.cli;

import io.jangada.cli.client.AdminClient;
import io.jangada.etcd.admin.ChangeRequest;
import io.jangada.etcd.admin.ChangeResponse;
import io.jangada.etcd.admin.MemberState;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.HttpUrl;
import io.jangada.server.net.PortCheck;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options of {@code member add} and {@code member replace}, and the start command that both print. */
final class NewMemberOptions {
    static final String NAME = "Name of the new member. It can be that of a removed or replaced member.";
    static final String FORCE = "Make the change even if a majority of the resulting voters cannot be reached now.";

    @Option(
            names = {"--peer-url", "--peer-urls"},
            paramLabel = "URL",
            split = ",",
            required = true,
            description = "URL at which the other members reach the new one.")
    private List<String> peerUrls = List.of();

    @Option(names = "--force", description = FORCE)
    private boolean force;

    /** Returns the request to add a member with this name and these options. */
    ChangeRequest.Builder request(ChangeRequest.Kind kind, String name) {
        try {
            return ChangeRequest.newBuilder()
                    .setKind(kind)
                    .setName(name)
                    .addAllPeerUrls(peerUrls.stream()
                            .map(HttpUrl::parse)
                            .map(HttpUrl::toString)
                            .toList())
                    .setForce(force);
        } catch (IllegalArgumentException e) {
            throw new ConfigException("Cannot use --peer-url: " + e.getMessage() + ".");
        }
    }

    /**
     * Returns the report of an added member, with the command that starts it.
     *
     * @param role what the new member does, as the end of a sentence
     * @param clientCertificates whether the clients of this cluster have certificates
     * @param freedUrls the client URLs of a removed member with the same peer URL
     */
    static List<String> report(
            ChangeRequest request,
            ChangeResponse response,
            String role,
            boolean clientCertificates,
            List<String> freedUrls) {
        String name = request.getName();
        HttpUrl peer = HttpUrl.parse(request.getPeerUrls(0));
        List<MemberState> others = response.getMembership().getMembersList().stream()
                .filter(member -> member.getVoter() && member.getId() != response.getId())
                .toList();
        HttpUrl client = others.stream()
                .flatMap(member -> member.getClientUrlsList().stream())
                .map(HttpUrl::parse)
                .filter(url -> !url.isSocket())
                .max(Comparator.comparing(HttpUrl::secure))
                .orElse(peer);
        Set<String> used = usedAddresses(response, client);
        HttpUrl own = freedUrls.stream()
                .map(HttpUrl::parse)
                .filter(url -> url.host().equals(peer.host()) && url.secure() == client.secure())
                .findFirst()
                .orElseGet(() -> clientUrl(peer, client, used));
        List<String> flags = new ArrayList<>();
        flags.add("  jangada server --name " + name + " --initial-cluster-state existing");
        flags.add("--initial-cluster " + initialCluster(request, others));
        flags.add("--listen-peer-urls " + peer + " --listen-client-urls " + own);
        String files = "certs/" + name;
        if (peer.secure()) {
            flags.add("--peer-cert-file " + files + ".crt --peer-key-file " + files
                    + ".key --peer-trusted-ca-file certs/ca.crt");
        }
        if (client.secure()) {
            flags.add("--cert-file " + files + ".crt --key-file " + files + ".key"
                    + (clientCertificates ? " --trusted-ca-file certs/ca.crt --client-cert-auth true" : ""));
        }
        List<String> lines = new ArrayList<>(List.of(
                "Member " + name + " (" + Long.toHexString(response.getId()) + ") has been added; " + role
                        + ". Start it with",
                ""));
        // The output escapes a line end inside a line.
        for (int i = 0; i < flags.size(); i++) {
            lines.add((i == 0 ? "" : "    ") + flags.get(i) + (i < flags.size() - 1 ? " \\" : ""));
        }
        lines.addAll(List.of(
                "",
                "Add --data-dir with an empty folder, and the other settings that all members share."
                        + (peer.secure() || client.secure() ? " Check the paths of the certificates." : "")));
        return lines;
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
