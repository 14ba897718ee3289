package io.jangada.cli;

import io.jangada.etcd.admin.ChangeRequest;
import io.jangada.etcd.admin.ChangeResponse;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.HttpUrl;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/** The options of {@code member add} and {@code member replace}, and the start command that both print. */
final class NewMemberOptions {
    static final String NAME = "Name of the new member. No member of the cluster may ever have had it.";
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
     */
    static List<String> report(ChangeRequest request, ChangeResponse response, String role) {
        return List.of(
                "Member " + request.getName() + " (" + Long.toHexString(response.getId()) + ") has been added; " + role
                        + ". Start it with",
                "",
                "  ./jangada server --name " + request.getName() + " --listen-peer-urls " + request.getPeerUrls(0)
                        + " --join " + clientUrls(response),
                "",
                "and set --listen-client-urls and --data-dir for its machine.");
    }

    private static String clientUrls(ChangeResponse response) {
        String urls = response.getMembership().getMembersList().stream()
                .filter(member -> member.getVoter() && member.getClientUrlsCount() > 0)
                .map(member -> member.getClientUrls(0))
                .collect(Collectors.joining(","));
        return urls.isEmpty() ? "CLIENT-URLS-OF-RUNNING-MEMBERS" : urls;
    }
}
