package io.jangada.server.config;

import io.jangada.api.Protection;
import org.jspecify.annotations.Nullable;

/**
 * Who may connect to the server, and how.
 *
 * @param clients how connections of clients use TLS
 * @param peers how connections to other members use TLS; null if they do not
 * @param allowedPeers the names of which the certificate of another member must have one
 * @param tokens the tokens with which users identify
 * @param console who may use the console
 */
public record SecuritySettings(
        TlsSettings clients,
        @Nullable PeerTlsSettings peers,
        AllowedNames allowedPeers,
        TokenSettings tokens,
        ConsoleSettings console) {
    /** Returns the protection of the connections between members, unless they use certificates. */
    public Protection peerProtection() {
        return peers == null || peers.secret() == null
                ? Protection.NONE
                : new Protection(peers.secret(), false, peers.plainText());
    }
}
