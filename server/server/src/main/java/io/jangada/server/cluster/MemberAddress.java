package io.jangada.server.cluster;

import io.jangada.server.config.HttpUrl;
import io.jangada.server.config.MemberName;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;

/**
 * The description of a member that the membership stores as its address
 * ({@link io.jangada.core.model.MemberInfo#address}):
 *
 * <pre>{@code name=n1 peers=http://10.0.0.1:2380 clients=http://10.0.0.1:2379,http://n1.example:2379 level=3}</pre>
 *
 * The fields are separated by spaces, in any order, and each appears at most once. Unknown fields of later versions are
 * ignored. Only this class knows the text.
 *
 * <p>Release 0.1.0 cannot read a URL that starts with {@code https}. So if there is one, {@code peers} contains all
 * peer URLs with {@code http}, and {@code secure-peers} the actual ones.
 *
 * <p>Releases before 0.3.0 read neither Unix sockets nor names of more than 64 characters. So sockets for clients are
 * in {@code socket-clients}. If a peer URL is a socket, {@code socket-peers} contains all peer URLs, and {@code peers}
 * the others, or one with port 0. A long name is in {@code full-name}, with an abbreviation in {@code name}.
 *
 * @param name the name; empty for a member that was added but not started yet
 * @param peerUrls the addresses for other members; there is at least one, and they are tried in turn
 * @param clientUrls the addresses for clients; empty until the member has announced them
 * @param level {@link #OWN_LEVEL} after the first start of the member, and 0 before
 * @param maxIndexBytes a third of the member's heap, which determines the {@linkplain IndexQuota limit of the index}; 0
 *     if it has announced none
 * @param settings the text of its {@link io.jangada.server.config.SharedValues}; empty if it has announced none
 */
public record MemberAddress(
        String name, List<HttpUrl> peerUrls, List<HttpUrl> clientUrls, int level, long maxIndexBytes, String settings) {
    /** Release 0.7.0 rejects users and large requests, and avoids bcrypt, until all members announce this level. */
    public static final int OWN_LEVEL = 5;

    private static final String NAME = "name";
    private static final String PEERS = "peers";
    private static final String SECURE_PEERS = "secure-peers";
    private static final String CLIENTS = "clients";
    /** The client URLs with TLS. Release 0.1.0 ignores this field; it cannot read the URLs. */
    private static final String SECURE_CLIENTS = "secure-clients";

    private static final String SOCKET_CLIENTS = "socket-clients";
    private static final String SOCKET_PEERS = "socket-peers";
    private static final String FULL_NAME = "full-name";
    private static final int MAX_SHORT_NAME_CHARS = 64;

    private static final String LEVEL = "level";
    private static final String MAX_INDEX_BYTES = "max-index-bytes";
    private static final String SETTINGS = "settings";

    public MemberAddress {
        peerUrls = List.copyOf(peerUrls);
        // In the order of the text, so that a parsed address equals the original one.
        List<HttpUrl> ordered = select(clientUrls, false);
        ordered.addAll(select(clientUrls, true));
        ordered.addAll(sockets(clientUrls));
        clientUrls = List.copyOf(ordered);
        if (!name.isEmpty() && !MemberName.isValid(name)) {
            throw new IllegalArgumentException("'" + name + "' is not a valid member name. Use " + MemberName.RULE);
        }
        if (peerUrls.isEmpty()) {
            throw new IllegalArgumentException(
                    "the member has no peer URL, which the other members need to connect to it");
        }
    }

    /** Creates the description of a member that has not announced its level. */
    public MemberAddress(String name, List<HttpUrl> peerUrls, List<HttpUrl> clientUrls) {
        this(name, peerUrls, clientUrls, 0, 0, "");
    }

    /** Returns this description with other addresses for members. */
    public MemberAddress withPeerUrls(List<HttpUrl> urls) {
        return new MemberAddress(name, urls, clientUrls, level, maxIndexBytes, settings);
    }

    /** Returns the stored text. */
    public String text() {
        StringBuilder text = new StringBuilder();
        if (name.length() > MAX_SHORT_NAME_CHARS) {
            String hash = HexFormat.of().toHexDigits(name.hashCode());
            String start = name.substring(0, MAX_SHORT_NAME_CHARS - hash.length());
            text.append(NAME + '=' + start + hash + ' ' + FULL_NAME + '=' + name + ' ');
        } else if (!name.isEmpty()) {
            text.append(NAME).append('=').append(name).append(' ');
        }
        List<HttpUrl> plainPeers = new ArrayList<>();
        for (HttpUrl url : peerUrls) {
            if (!url.isSocket()) {
                plainPeers.add(new HttpUrl(url.host(), url.port()));
            }
        }
        text.append(PEERS).append('=').append(plainPeers.isEmpty() ? "http://localhost:0" : join(plainPeers));
        if (!plainPeers.equals(peerUrls)) {
            append(text, plainPeers.size() < peerUrls.size() ? SOCKET_PEERS : SECURE_PEERS, peerUrls);
        }
        append(text, CLIENTS, select(clientUrls, false));
        append(text, SECURE_CLIENTS, select(clientUrls, true));
        append(text, SOCKET_CLIENTS, sockets(clientUrls));
        if (level > 0) {
            text.append(' ').append(LEVEL).append('=').append(level);
        }
        if (maxIndexBytes > 0) {
            text.append(' ').append(MAX_INDEX_BYTES).append('=').append(maxIndexBytes);
        }
        if (!settings.isEmpty()) {
            text.append(' ').append(SETTINGS).append('=').append(settings);
        }
        return text.toString();
    }

    private static void append(StringBuilder text, String field, List<HttpUrl> urls) {
        if (!urls.isEmpty()) {
            text.append(' ').append(field).append('=').append(join(urls));
        }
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
                clients,
                (int) number(fields, LEVEL, 9),
                number(fields, MAX_INDEX_BYTES, 18),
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

    private static long number(Map<String, String> fields, String field, int maxDigits) {
        String text = fields.getOrDefault(field, "0");
        if (!text.matches("\\d+") || text.length() > maxDigits) {
            throw new IllegalArgumentException("the " + field + " '" + text + "' of a member is not a number");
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

    private static List<HttpUrl> select(List<HttpUrl> urls, boolean secure) {
        List<HttpUrl> selected = new ArrayList<>();
        for (HttpUrl url : urls) {
            if (!url.isSocket() && url.secure() == secure) {
                selected.add(url);
            }
        }
        return selected;
    }

    private static List<HttpUrl> sockets(List<HttpUrl> urls) {
        return urls.stream().filter(HttpUrl::isSocket).toList();
    }

    private static String join(List<HttpUrl> urls) {
        StringJoiner text = new StringJoiner(",");
        for (HttpUrl url : urls) {
            text.add(url.toString());
        }
        return text.toString();
    }
}
