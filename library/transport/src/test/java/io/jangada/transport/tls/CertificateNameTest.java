package io.jangada.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.lang.reflect.Proxy;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.Base64;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CertificateNameTest {
    /** A certificate for "O=Example\\, Inc., CN=alice, OU=ops". */
    private static final String OF_ALICE =
            "MIIBwzCCAWmgAwIBAgIUSJryD2+5DXJP7I0mDjSmnwU/oQowCgYIKoZIzj0EAwIwNjEWMBQGA1UECgwNRXhhbXBsZS"
                    + "wgSW5jLjEOMAwGA1UEAwwFYWxpY2UxDDAKBgNVBAsMA29wczAgFw0yNjEyMjAyMTQxNThaGA8yMTI2MTEyNjIxNDE1"
                    + "OFowNjEWMBQGA1UECgwNRXhhbXBsZSwgSW5jLjEOMAwGA1UEAwwFYWxpY2UxDDAKBgNVBAsMA29wczBZMBMGByqGSM"
                    + "49AgEGCCqGSM49AwEHA0IABL1xd5ThDIFCu98tcBMk3k1Fd4kpqHaC3ltvnku+bc/2r6628RSZXKKmzL2csN7ar3bB"
                    + "jaJcvJ1i9JbKGvRtiTCjUzBRMB0GA1UdDgQWBBQ3UCQ6UvOhoyo3SFrD58KFCmTJOjAfBgNVHSMEGDAWgBQ3UCQ6Uv"
                    + "Ohoyo3SFrD58KFCmTJOjAPBgNVHRMBAf8EBTADAQH/MAoGCCqGSM49BAMCA0gAMEUCIC+aA5ImGo99iiPPO00i8g9P"
                    + "mk3Tr0ow3x72kmnMOF62AiEAu/rnkuGxFwWrr1S4IGZM1zXBwGDEDp2PWwg+KJVk6eo=";

    /** A certificate for "O=CN=bob", which has no common name. */
    private static final String WITHOUT_NAME =
            "MIIBejCCAR+gAwIBAgIUPFoQW0rUs0Mif01Gfstm+hPKvyUwCgYIKoZIzj0EAwIwETEPMA0GA1UECgwGQ049Ym9iMC"
                    + "AXDTI2MTIyMDIxNDE1OFoYDzIxMjYxMTI2MjE0MTU4WjARMQ8wDQYDVQQKDAZDTj1ib2IwWTATBgcqhkjOPQIBBggq"
                    + "hkjOPQMBBwNCAARQGxm8dbbMH7o+v6GZeqe9rs0n7foz3lcIZ33Cjk8NUlfQLBs4mgz8Uc3WiP2SycwRMeAg6pxux5"
                    + "YGRTDE2WNBo1MwUTAdBgNVHQ4EFgQUPqKsEKcnjFcuALoo/b9abMxUciQwHwYDVR0jBBgwFoAUPqKsEKcnjFcuALoo"
                    + "/b9abMxUciQwDwYDVR0TAQH/BAUwAwEB/zAKBggqhkjOPQQDAgNJADBGAiEAxzB5MFUfkauxMO1SyIe3EneNZFnxJO"
                    + "Trrd36UEvodcECIQCrMKw1gUd3TEPCRNvjcFzXsDEIP204LeLhPt+28W/AHQ==";

    /** A session of a client with this certificate; without one, the JDK throws this exception. */
    private static SSLSession session(@Nullable String certificate) {
        return (SSLSession) Proxy.newProxyInstance(
                CertificateNameTest.class.getClassLoader(),
                new Class<?>[] {SSLSession.class},
                (proxy, method, arguments) -> {
                    if (!method.getName().equals("getPeerCertificates") || certificate == null) {
                        throw new SSLPeerUnverifiedException("peer not authenticated");
                    }
                    return new Certificate[] {parse(certificate)};
                });
    }

    private static Certificate parse(String certificate) throws CertificateException {
        return CertificateFactory.getInstance("X.509")
                .generateCertificate(
                        new ByteArrayInputStream(Base64.getDecoder().decode(certificate)));
    }

    @Test
    void onlyTheCommonNameIsTheUser() {
        assertThat(CertificateName.of(session(OF_ALICE))).isEqualTo("alice");
        assertThat(CertificateName.of(session(WITHOUT_NAME))).isNull();
        assertThat(CertificateName.of(session(null))).isNull();
        assertThat(CertificateName.of(null)).isNull();
    }

    /** The text of a subject starts with the last part of the certificate. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "CN=guest,CN=root | guest",
                "OU=ops,CN=guest,O=x,CN=root | guest",
                "C=BR+CN=guest,CN=root | guest",
                "CN=guest\\,CN\\=root | guest,CN=root",
                "CN=,CN=root |",
                "CN=guest+CN=root,CN=root |"
            })
    void theLastCommonNameIsTheUser(String subject, @Nullable String user) {
        assertThat(CertificateName.inSubject(new X500Principal(subject))).isEqualTo(user);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "O=x,CN=root | root",
                "C=BR+CN=root | root",
                "O=x | ''",
                "CN=guest,CN=root | ''",
                "CN=guest+CN=root | ''",
                "C=BR+CN=guest,CN=root | ''"
            })
    void anAdministratorHasExactlyOneCommonName(String subject, String name) {
        assertThat(CertificateName.onlyIn(new X500Principal(subject))).isEqualTo(name);
    }
}
