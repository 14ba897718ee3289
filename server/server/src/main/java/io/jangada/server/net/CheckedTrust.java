package io.jangada.server.net;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.function.Function;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Accepts the client certificates of trusted authorities that pass a further check.
 *
 * @param check returns the reason to refuse a certificate, or null to accept it
 */
record CheckedTrust(X509TrustManager authorities, Function<X509Certificate, @Nullable String> check)
        implements X509TrustManager {
    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        authorities.checkClientTrusted(chain, authType);
        String problem = check.apply(chain[0]);
        if (problem != null) {
            throw new CertificateException(problem);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        throw new CertificateException("this trust manager verifies only clients");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return authorities.getAcceptedIssuers();
    }
}
