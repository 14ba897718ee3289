package io.jangada.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.transport.x509.KeyedCertificate;
import java.lang.reflect.Proxy;
import java.security.cert.Certificate;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.Test;

class ValidityTest {
    private static final Instant END = Instant.parse("2030-01-01T00:00:00Z");
    private static final Certificate[] CHAIN = {
        KeyedCertificate.selfSigned(TlsFolder.peer("n1", "n1").withValidity(Instant.EPOCH, END))
                .certificate()
    };

    private final AtomicBoolean invalidated = new AtomicBoolean();

    private SSLSession session(Instant created) {
        return (SSLSession) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {SSLSession.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "getPeerCertificates" -> CHAIN;
                    case "getCreationTime" -> created.toEpochMilli();
                    case "invalidate" -> invalidated.getAndSet(true);
                    default -> throw new UnsupportedOperationException(method.getName());
                });
    }

    @Test
    void aSessionEndsWithItsCertificate() {
        SSLSession session = session(END.minusSeconds(10));
        assertThat(Validity.problemOfSession(session, END)).isNull();
        assertThat(invalidated).isFalse();
        assertThat(Validity.problemOfSession(session, END.plusSeconds(1))).contains("CN=n1", "has expired on");
        assertThat(invalidated).isTrue();
    }

    @Test
    void aTrustManagerMayAcceptAnExpiredCertificate() {
        assertThat(Validity.problemOfSession(session(END.plusSeconds(1)), END.plusSeconds(2)))
                .isNull();
    }
}
