package io.jangada.transport.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;

/**
 * The revoked certificates in lists of their authorities. As in etcd, a list stays in force after the time of its next
 * update, and its signature is not checked, because an operator has provided the file.
 */
record Revocations(List<X509CRL> lists) {
    static final Revocations NONE = new Revocations(List.of());

    static Revocations read(PemFile file) throws IOException {
        List<X509CRL> lists = new ArrayList<>();
        if (file.isDer()) {
            lists.add(decode(file, file.bytes()));
        } else {
            for (PemFile.Block block : file.blocks()) {
                if (block.label().equals("X509 CRL")) {
                    lists.add(decode(file, block.content()));
                }
            }
        }
        if (lists.isEmpty()) {
            throw file.problem("it contains no revocation list. It must have a block '-----BEGIN X509 CRL-----'");
        }
        return new Revocations(List.copyOf(lists));
    }

    private static X509CRL decode(PemFile file, byte[] encoded) throws IOException {
        try {
            return (X509CRL) CertificateFactory.getInstance("X.509").generateCRL(new ByteArrayInputStream(encoded));
        } catch (GeneralSecurityException | RuntimeException e) {
            throw file.problem("a revocation list in it is damaged. Write the file again", e);
        }
    }

    boolean contain(X509Certificate certificate) {
        return lists.stream().anyMatch(list -> list.isRevoked(certificate));
    }
}
