package io.jangada.cli;

import io.jangada.etcd.admin.ChangeRequest;
import io.jangada.etcd.admin.ChangeResponse;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.HttpUrl;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The options of {@code member add} and {@code member replace}, and the report that both print. */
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
     * Returns the report of an added member, with its configuration and the command that starts it.
     *
     * @param role what the new member does, as the end of a sentence
     * @param freedUrls the client URLs of a removed member with the same peer URL
     */
    static List<String> report(ChangeRequest request, ChangeResponse response, String role, List<String> freedUrls) {
        String file = request.getName() + ".yaml";
        List<String> lines = new ArrayList<>(List.of(
                "Member " + request.getName() + " (" + Long.toHexString(response.getId()) + ") has been added; " + role
                        + ". Save this as " + file + " on its machine:",
                ""));
        NewMemberConfig.lines(request, response, freedUrls).forEach(line -> lines.add("  " + line));
        String advice = response.getSettingsCount() == 0
                ? "The server runs an older release, and reports no settings. Add all others from a member's file."
                : "Check the paths, and copy the files that they name. The data folder must be empty.";
        lines.addAll(List.of("", advice + " Then run", "", "  jangada server --config " + file));
        return lines;
    }
}
