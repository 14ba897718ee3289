package io.jangada.transport.address;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HostAndPortTest {
    @ParameterizedTest
    @CsvSource({"n1:7000, n1, 7000", "10.0.0.1:0, 10.0.0.1, 0", "[::1]:65535, ::1, 65535"})
    void parsesNamesAndAddresses(String text, String host, int port) {
        assertThat(HostAndPort.parse(text)).isEqualTo(InetSocketAddress.createUnresolved(host, port));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "n1", "7000", ":7000", "n1:", "n1:65536", "n1:99999999999", "n1:-1", "n1:+1", "n1:1\n"})
    void aTextNeedsAHostAndAPort(String text) {
        assertThat(HostAndPort.split(text)).isNull();
        assertThat(HostAndPort.parse(text)).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"::1", "[::1", "[n1", "n1]", "[]", "a b", "a\nb", "é"})
    void onlyParseChecksTheHost(String host) {
        assertThat(HostAndPort.split(host + ":1")).isEqualTo(new HostAndPort(host, 1));
        assertThat(HostAndPort.parse(host + ":1")).isNull();
    }
}
