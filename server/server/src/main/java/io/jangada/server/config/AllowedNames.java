package io.jangada.server.config;

import java.util.List;

/**
 * The names of which a certificate must have one. At most one of the lists has items.
 *
 * @param commonNames the allowed common names of the subject
 * @param hosts the host names and IP addresses, for one of which the certificate must be valid
 * @param flag the flag that sets the names, for messages
 */
public record AllowedNames(List<String> commonNames, List<String> hosts, String flag) {
    /** Allows every certificate. */
    public static final AllowedNames ANY = new AllowedNames(List.of(), List.of(), "");

    public boolean allowsAll() {
        return commonNames.isEmpty() && hosts.isEmpty();
    }
}
