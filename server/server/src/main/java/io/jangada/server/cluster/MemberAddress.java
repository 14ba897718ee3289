package io.jangada.server.cluster;

import io.jangada.server.config.HttpUrl;
import io.jangada.server.config.MemberName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;

/**
 * The description of a member that the membership stores as its address
 * ({@link io.jangada.core.model.MemberInfo#address}):
 *
 * <pre>{@code name=n1 peers=http://10.0.0.1:2380 clients=http://10.0.0.1:2379,http://n1.example:2379}</pre>
 *
 * The fields are separated by spaces, in any order, and each appears at most once. Unknown fields of later versions are
 * ignored. Only this class knows the text.
 *
 * <p>Releases up to 0.8.0 store some values in further fields, which this class only reads. {@code full-name} replaces
 * the name, and {@code socket-peers} or {@code secure-peers} the peer URLs. {@code secure-clients} and
 * {@code socket-clients} add client URLs.
 *
 * @param name the name; empty for a member that was added but not started yet
 * @param peerUrls the addresses for other members; there is at least one, and they are tried in turn
 * @param previousUrls the peer URLs before an update. Members also try them, until this one runs with a new URL
 * @param clientUrls the addresses for clients; empty until the member has announced them
 * @param maxIndexBytes a third of the member's heap, which determines the {@linkplain IndexQuota limit of the index}; 0
 *     if it has announced none
 * @param settings the text of its {@link io.jangada.server.config.SharedValues}; empty if it has announced none
 */
public record MemberAddress(
        String name,
        List<HttpUrl> peerUrls,
        List<HttpUrl> previousUrls,
        List<HttpUrl> clientUrls,
        long maxIndexBytes,
        String settings) {
    private static final String NAME = "name";
    private static final String PEERS = "peers";
    private static final String PREVIOUS = "previous-peers";
    private static final String SECURE_PEERS = "secure-peers";
    private static final String CLIENTS = "clients";
    private static final String SECURE_CLIENTS = "secure-clients";
    private static final String SOCKET_CLIENTS = "socket-clients";
    private static final String SOCKET_PEERS = "socket-peers";
    private static final String FULL_NAME = "full-name";

    private static final String MAX_INDEX_BYTES = "max-index-bytes";
    private static final String SETTINGS = "settings";

    public MemberAddress {
        peerUrls = List.copyOf(peerUrls);
        previousUrls = List.copyOf(previousUrls);
        // The order of the stored fields, so that a member does not announce equal URLs again.
        clientUrls = clientUrls.stream()
                .sorted(Comparator.comparingInt(url -> url.isSocket() ? 2 : url.secure() ? 1 : 0))
                .toList();
        if (!name.isEmpty() && !MemberName.isValid(name)) {
            throw new IllegalArgumentException("'" + name + "' is not a valid member name. Use " + MemberName.RULE);
        }
        if (peerUrls.isEmpty()) {
            throw new IllegalArgumentException(
                    "the member has no peer URL, which the other members need to connect to it");
        }
    }

    /** Creates the description of a member that has announced no memory and no settings. */
    public MemberAddress(String name, List<HttpUrl> peerUrls, List<HttpUrl> clientUrls) {
        this(name, peerUrls, List.of(), clientUrls, 0, "");
    }

    /** Returns this description with other addresses for members. */
    public MemberAddress withPeerUrls(List<HttpUrl> urls, List<HttpUrl> previous) {
        return new MemberAddress(name, urls, previous, clientUrls, maxIndexBytes, settings);
    }

    /**
     * Returns this description after an update. It keeps the URLs that were last in use, as the new ones can be wrong.
     */
    MemberAddress movedTo(List<HttpUrl> urls) {
        List<HttpUrl> used = previousUrls.isEmpty() ? peerUrls : previousUrls;
        boolean keepsAll = used.stream().allMatch(url -> urls.stream().anyMatch(url::hasAddressOf));
        return withPeerUrls(urls, keepsAll ? List.of() : used);
    }

    /** Returns the stored text. */
    public String text() {
        StringBuilder text = new StringBuilder();
        if (!name.isEmpty()) {
            text.append(NAME).append('=').append(name).append(' ');
        }
        text.append(PEERS).append('=').append(join(peerUrls));
        if (!previousUrls.isEmpty()) {
            text.append(' ').append(PREVIOUS).append('=').append(join(previousUrls));
        }
        if (!clientUrls.isEmpty()) {
            text.append(' ').append(CLIENTS).append('=').append(join(clientUrls));
        }
        if (maxIndexBytes > 0) {
            text.append(' ').append(MAX_INDEX_BYTES).append('=').append(maxIndexBytes);
        }
        if (!settings.isEmpty()) {
            text.append(' ').append(SETTINGS).append('=').append(settings);
        }
        return text.toString();
    }

    /**
     * Parses the stored text.
     *
     * @throws IllegalArgumentException if it is invalid; the message says why
     */
    public static MemberAddress parse(String text) {
        Map<String, String> fields = new LinkedHashMap<>();
        for (String field : text.strip().split("\\s+", -1)) {
            int equals = field.indexOf('=');
            if (equals <= 0) {
                throw new IllegalArgumentException(
                        "'" + text + "' is not a member address like name=n1 peers=http://127.0.0.1:2380");
            }
            if (fields.put(field.substring(0, equals), field.substring(equals + 1)) != null) {
                throw new IllegalArgumentException(
                        "'" + text + "' contains '" + field.substring(0, equals) + "' more than once");
            }
        }
        List<HttpUrl> clients = urls(fields.getOrDefault(CLIENTS, ""));
        clients.addAll(urls(fields.getOrDefault(SECURE_CLIENTS, "")));
        clients.addAll(urls(fields.getOrDefault(SOCKET_CLIENTS, "")));
        return new MemberAddress(
                fields.getOrDefault(FULL_NAME, fields.getOrDefault(NAME, "")),
                urls(fields.getOrDefault(
                        SOCKET_PEERS, fields.getOrDefault(SECURE_PEERS, fields.getOrDefault(PEERS, "")))),
                urls(fields.getOrDefault(PREVIOUS, "")),
                clients,
                maxIndexBytes(fields.getOrDefault(MAX_INDEX_BYTES, "0")),
                fields.getOrDefault(SETTINGS, ""));
    }

    /** Parses the text; empty if it has another format, because the membership was created by another program. */
    public static Optional<MemberAddress> tryParse(String text) {
        try {
            return Optional.of(parse(text));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static long maxIndexBytes(String text) {
        if (!text.matches("\\d{1,18}")) {
            throw new IllegalArgumentException("the max-index-bytes '" + text + "' of a member is not a number");
        }
        return Long.parseLong(text);
    }

    private static List<HttpUrl> urls(String text) {
        List<HttpUrl> urls = new ArrayList<>();
        for (String url : text.split(",", -1)) {
            if (!url.isEmpty()) {
                urls.add(HttpUrl.parse(url));
            }
        }
        return urls;
    }

    static String join(List<HttpUrl> urls) {
        StringJoiner text = new StringJoiner(",");
        for (HttpUrl url : urls) {
            text.add(url.toString());
        }
        return text.toString();
    }
}
