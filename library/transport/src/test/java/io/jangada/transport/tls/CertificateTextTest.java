package io.jangada.transport.tls;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A program that embeds the library logs these messages with its own provider, which escapes nothing. */
class CertificateTextTest {
    @Test
    void theNamesOfAnUntrustedCertificateStayInOneLine() throws GeneralSecurityException {
        X509Certificate[] chain = {
            TlsFolder.authority("issuer\n2030\033[2J")
                    .issue(TlsFolder.peer("João\n2030\033[2J", "localhost"))
                    .certificate()
        };
        AuthorityTrust trust = new AuthorityTrust(
                Set.of(TlsFolder.authority("ca").certificate()), Revocations.NONE, InstantSource.system());
        assertThatThrownBy(() -> trust.checkClientTrusted(chain, "EC"))
                .hasMessageContainingAll("CN=João\\n2030\\u001b[2J", "CN=issuer\\n2030\\u001b[2J")
                .hasMessageNotContainingAny("\n", "\033");
    }
}
