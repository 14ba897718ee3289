package io.jangada.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.NotSslRecordException;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TlsFailureTest {
    private static String explain(Throwable failure) {
        return TlsFailure.of(new DecoderException(failure)).explain("this node");
    }

    /** Newer versions of Java put the name of the alert before the message. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Received fatal alert: bad_certificate | it needs a valid certificate of this node (bad_certificate)
            (unknown_ca) Received fatal alert: unknown_ca | it needs a valid certificate of this node (unknown_ca)
            Received fatal alert: protocol_version | it has no version of TLS or cipher suite in common with this node \
            (protocol_version)
            """)
    void alertsAreExplained(String message, String explanation) {
        assertThat(explain(new SSLHandshakeException(message))).isEqualTo(explanation);
    }

    @Test
    void theReasonIsFoundInTheCauses() {
        SSLHandshakeException handshake = new SSLHandshakeException("PKIX path building failed");
        handshake.initCause(new CertificateException("n1 has expired"));
        assertThat(explain(handshake)).isEqualTo("its certificate is not accepted: n1 has expired");
        assertThat(explain(new NotSslRecordException("not an SSL/TLS record: 4745")))
                .isEqualTo("it does not use TLS");
    }

    @Test
    void anUnusualAlertIsNamed() {
        assertThat(explain(new SSLHandshakeException("Received fatal alert: internal_error")))
                .isEqualTo("it has ended the connection with the TLS alert internal_error");
    }

    @Test
    void otherFailuresKeepTheirMessage() {
        assertThat(explain(new IOException("Connection reset"))).isEqualTo("Connection reset");
        assertThat(explain(new ClosedChannelException())).isEqualTo("ClosedChannelException");
    }
}
