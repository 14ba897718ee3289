package io.jangada.transport.wire;

import io.jangada.api.GroupId;
import io.jangada.core.membership.ReleaseNumber;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The release and the groups of a node, which it announces in the text of its {@link GreetingAnswer}.
 *
 * @param release the {@link ReleaseNumber}; 0 for a node that announces none
 * @param identities the committed identity of each group that has one
 */
public record Announcement(int release, Map<GroupId, Long> identities) {
    /** The announcement of a node that has not answered. */
    public static final Announcement NONE = new Announcement(0, Map.of());

    private static final Pattern RELEASE = Pattern.compile("\\brelease=([0-9]{1,9})");
    private static final Pattern GROUP = Pattern.compile(" ([0-9a-f]{1,16})=([0-9a-f]{1,16})");

    public Announcement {
        identities = Map.copyOf(identities);
    }

    public static Announcement ofThisVersion(Map<GroupId, Long> identities) {
        return new Announcement(ReleaseNumber.OWN, identities);
    }

    /** Returns the text with as many groups as fit into an answer. */
    String toText() {
        StringBuilder text = new StringBuilder("release=" + release);
        identities.entrySet().stream()
                .map(group -> " " + Long.toHexString(group.getKey().value()) + "=" + Long.toHexString(group.getValue()))
                .sorted()
                .filter(next -> text.length() + next.length() <= GreetingAnswer.MAX_TEXT_BYTES)
                .forEachOrdered(text::append);
        return text.toString();
    }

    /** Parses a text. Ignores unknown words, which later releases may add. */
    static Announcement ofText(String text) {
        Map<GroupId, Long> identities = new HashMap<>();
        Matcher groups = GROUP.matcher(text);
        while (groups.find()) {
            identities.put(
                    new GroupId(Long.parseUnsignedLong(groups.group(1), 16)),
                    Long.parseUnsignedLong(groups.group(2), 16));
        }
        Matcher number = RELEASE.matcher(text);
        return new Announcement(number.find() ? Integer.parseInt(number.group(1)) : 0, identities);
    }
}
