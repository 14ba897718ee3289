package io.jangada.transport.wire;

import io.jangada.api.GroupId;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The group identities of a node, which it sends as text in its answer to a greeting.
 *
 * <p>Older versions send no text there and ignore it. So the text also shows that the node can read a membership with
 * an identity.
 *
 * @param known the identity of each group that has one
 */
public record GroupIdentities(Map<GroupId, Long> known) {
    private static final String PREFIX = "groups";
    private static final String WITH_WITNESSES = PREFIX + " witnesses";
    private static final String WITH_RESTORES = WITH_WITNESSES + " restores";
    private static final Pattern GROUP = Pattern.compile(" ([0-9a-f]{1,16})=([0-9a-f]{1,16})");

    public GroupIdentities {
        known = Map.copyOf(known);
    }

    /** Returns the text with as many groups as fit into an answer. */
    public String toText() {
        StringBuilder text = new StringBuilder(WITH_RESTORES);
        known.entrySet().stream()
                .map(group -> " " + Long.toHexString(group.getKey().value()) + "=" + Long.toHexString(group.getValue()))
                .sorted()
                .filter(next -> text.length() + next.length() <= GreetingAnswer.MAX_TEXT_BYTES)
                .forEachOrdered(text::append);
        return text.toString();
    }

    /** Returns whether the sender of this text can read a membership with witnesses. */
    public static boolean announcesWitnesses(String text) {
        return text.startsWith(WITH_WITNESSES);
    }

    /** Returns whether the sender of this text can read the entries of a restore. */
    public static boolean announcesRestores(String text) {
        return text.startsWith(WITH_RESTORES);
    }

    /** Parses the text. Returns null if the node does not know group identities. */
    public static @Nullable GroupIdentities ofText(String text) {
        if (!text.startsWith(PREFIX)) {
            return null;
        }
        Map<GroupId, Long> known = new HashMap<>();
        Matcher groups = GROUP.matcher(text);
        while (groups.find()) {
            known.put(
                    new GroupId(Long.parseUnsignedLong(groups.group(1), 16)),
                    Long.parseUnsignedLong(groups.group(2), 16));
        }
        return new GroupIdentities(known);
    }
}
