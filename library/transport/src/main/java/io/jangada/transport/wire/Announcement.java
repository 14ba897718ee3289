package io.jangada.transport.wire;

import io.jangada.api.GroupId;
import io.jangada.core.model.PeerFeature;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The features and groups of a node, which it announces when it accepts a connection.
 *
 * <p>They are encoded in the text of the {@link GreetingAnswer}, for example {@code groups witnesses restores 1=7f3a}.
 * Release 0.1.0 sends no text there and ignores it. Only this class knows the words.
 *
 * @param extensible whether the node reads extensible frames. Only the transport needs that fact
 * @param identities the committed identity of each group that has one
 */
public record Announcement(Set<PeerFeature> features, boolean extensible, Map<GroupId, Long> identities) {
    /** The announcement of a node that sends no text. */
    public static final Announcement NONE = new Announcement(Set.of(), false, Map.of());

    private static final String EXTENSIBLE = "extensible";
    private static final Pattern GROUP = Pattern.compile(" ([0-9a-f]{1,16})=([0-9a-f]{1,16})");

    public Announcement {
        features = Set.copyOf(features);
        identities = Map.copyOf(identities);
    }

    /** Returns an announcement with all features. */
    public static Announcement ofThisVersion(Map<GroupId, Long> identities) {
        return new Announcement(Set.of(PeerFeature.values()), true, identities);
    }

    private static String wordOf(PeerFeature feature) {
        return switch (feature) {
            case GROUP_IDENTITY -> "groups";
            case WITNESSES -> "witnesses";
            case RESTORES -> "restores";
            case BATCHES -> "batches";
            case REPLICAS -> "replicas";
            case APPLIED_INDEX -> "applied";
            case HISTORIES -> "histories";
            case DIGESTS -> "digests";
            case ORDERED_COMMANDS -> "ordered";
        };
    }

    /** Returns the text with as many groups as fit into an answer. */
    String toText() {
        // Release 0.2.0 compares the start of the text, so the words keep the order of the constants.
        StringBuilder text = new StringBuilder(
                features.stream().sorted().map(Announcement::wordOf).collect(Collectors.joining(" ")));
        if (extensible) {
            text.append(' ').append(EXTENSIBLE);
        }
        identities.entrySet().stream()
                .map(group -> " " + Long.toHexString(group.getKey().value()) + "=" + Long.toHexString(group.getValue()))
                .sorted()
                .filter(next -> text.length() + next.length() <= GreetingAnswer.MAX_TEXT_BYTES)
                .forEachOrdered(text::append);
        return text.toString();
    }

    /** Parses a text. Ignores unknown words, which later versions may add. */
    static Announcement ofText(String text) {
        List<String> words = List.of(text.split(" "));
        Set<PeerFeature> features = Arrays.stream(PeerFeature.values())
                .filter(feature -> words.contains(wordOf(feature)))
                .collect(Collectors.toSet());
        Map<GroupId, Long> identities = new HashMap<>();
        Matcher groups = GROUP.matcher(text);
        while (groups.find()) {
            identities.put(
                    new GroupId(Long.parseUnsignedLong(groups.group(1), 16)),
                    Long.parseUnsignedLong(groups.group(2), 16));
        }
        return new Announcement(features, words.contains(EXTENSIBLE), identities);
    }
}
