package io.jangada.transport.tls;

import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * Accepts a process whose key was signed with one of the secrets in a {@link SecretFile}. It ignores names and times.
 */
final class SecretTrust extends ChainTrust {
    private final List<PublicKey> signers;
    private final String file;

    /** Open connections are checked often, and each signature takes a millisecond. */
    private final Set<X509Certificate> accepted =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    SecretTrust(List<PublicKey> signers, String file) {
        this.signers = signers;
        this.file = file;
    }

    @Override
    void check(X509Certificate[] chain) throws CertificateException {
        if (!accepts(chain)) {
            throw new CertificateException("it does not prove a secret of " + file
                    + " for this port. Give all members the same file, and derive those of clients and administrators"
                    + " from it");
        }
    }

    boolean accepts(X509Certificate[] chain) {
        if (accepted.contains(chain[0])) {
            return true;
        }
        for (X509Certificate certificate : chain) {
            // The handshake proves only the key of the first certificate. Others can be copies.
            if (certificate.getPublicKey().equals(chain[0].getPublicKey())
                    && signers.stream().anyMatch(signer -> hasSigned(signer, certificate))) {
                accepted.add(chain[0]);
                return true;
            }
        }
        return false;
    }

    private static boolean hasSigned(PublicKey signer, X509Certificate certificate) {
        try {
            certificate.verify(signer);
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }
}
