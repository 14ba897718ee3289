package io.jangada.api;

import static java.util.Objects.requireNonNull;

import java.nio.file.Path;

/**
 * The settings of each builder that opens a port or connects to one. Without them, and without certificates, it can use
 * only loopback addresses. The programs of one user then share a generated secret in {@code ~/.jangada}.
 *
 * @param <B> the builder
 */
public abstract class ProtectedBuilder<B> implements Protection.Source {
    private Protection own = Protection.DEFAULT;
    private Protection inherited = Protection.DEFAULT;

    protected ProtectedBuilder() {}

    /** Returns this builder. */
    protected abstract B chained();

    /**
     * Encrypts all connections, and lets both sides prove that they have a secret (mutual TLS). The file is read again
     * when it changes.
     *
     * @param file 32 random bytes in Base64, or a file that was derived from them for clients or administrators
     */
    public final B secret(Path file) {
        return set(new Protection(requireNonNull(file, "file"), own.insecure(), own.acceptsPlainText()));
    }

    /** Uses plain text, and checks no caller. Anyone who reaches a port can then read and change all data. */
    public final B insecure() {
        return set(new Protection(own.secret(), true, own.acceptsPlainText()));
    }

    /**
     * Also accepts callers in plain text, and connects in plain text to servers that have no protection. Use it only
     * while a running group gets a secret: it is as open as {@link #insecure}. A port with certificates stays closed,
     * unless this is the builder of that remote server.
     */
    public final B acceptPlainText() {
        return set(new Protection(own.secret(), own.insecure(), true));
    }

    private B set(Protection changed) {
        own = changed;
        return chained();
    }

    /** Uses the settings of a node, host or builder, unless this builder gets a secret, TLS or {@link #insecure}. */
    public final B protectLike(Protection.Source other) {
        inherited = other.protection();
        return chained();
    }

    @Override
    public final Protection protection() {
        if (own.isExplicit()) {
            return own;
        }
        boolean both = !inherited.insecure() && (own.acceptsPlainText() || inherited.acceptsPlainText());
        return new Protection(inherited.secret(), inherited.insecure(), both);
    }

    /**
     * Returns the settings for a start.
     *
     * @throws IllegalStateException if they contradict each other, or the certificates
     */
    protected final Protection checkedProtection(boolean hasCertificates) {
        refuse(own.secret() != null && hasCertificates, "secret()", "tls()");
        refuse(own.insecure() && hasCertificates, "insecure()", "tls()");
        refuse(own.insecure() && own.secret() != null, "insecure()", "secret()");
        refuse(own.insecure() && own.acceptsPlainText(), "insecure()", "acceptPlainText()");
        return hasCertificates ? own : protection();
    }

    private static void refuse(boolean bothSet, String one, String other) {
        if (bothSet) {
            throw new IllegalStateException(
                    "Cannot combine " + one + " with " + other + ": one replaces the other. Remove one of them");
        }
    }
}
