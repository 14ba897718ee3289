package io.jangada.verify.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.transport.tls.PemFile;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Requests and configuration files for which the fuzzer has found an unclear error or none. */
final class TextFindingsTest {

    @ParameterizedTest
    @CsvSource({
        "/version%zz,404",
        "/%,404",
        "/v3/kv/range%2,404",
        "/health?exclude=%x,200",
        "/livez?%=%,200",
        "/vers%69on,200"
    })
    void anInvalidEscapeInTheTargetStandsForItself(String target, int status) throws Exception {
        try (HttpTarget server = new HttpTarget()) {
            byte[] request = ("GET " + target + " HTTP/1.1\r\nConnection: close\r\n\r\n").getBytes(UTF_8);
            assertThat(server.responseTo(request)).startsWith("HTTP/1.1 " + status);
        }
    }

    @Test
    void anInvalidEscapeDoesNotEndAnHttp2Connection() throws Exception {
        try (GrpcTarget server = new GrpcTarget()) {
            byte[] headers = "\u0005\u0001:method GET\n:scheme http\n:path /%zz".getBytes(UTF_8);
            byte[] input = Pieces.join(Pieces.piece(GrpcTarget.HEADER_LINES, headers));
            assertThatCode(() -> server.accepts(input)).doesNotThrowAnyException();
        }
    }

    @Test
    void suggestionsForManyUnknownVariablesNeedLittleMemory() throws Exception {
        String variables = IntStream.range(0, 2_000)
                .mapToObj(number -> "ETCD_UNKNOWN_SETTING_" + number + "=a")
                .collect(Collectors.joining("\n"));
        try (ConfigTarget target = new ConfigTarget()) {
            byte[] input = ConfigTarget.input(ConfigTarget.OF_ETCD | ConfigTarget.VARIABLES, variables);
            assertThat(InputCheck.runWithoutTimeLimit(target, input)).isTrue();
        }
    }

    @Test
    void theErrorForADamagedCertificateNamesNoClass() {
        String pem = "-----BEGIN CERTIFICATE-----\nMIIBAAAA\n-----END CERTIFICATE-----\n";
        assertThatThrownBy(() -> new PemFile(Path.of("a.pem"), pem.getBytes(UTF_8)).certificates())
                .hasMessageContaining("certificate 1 in it is damaged")
                .hasMessageNotContaining("Exception");
    }
}
