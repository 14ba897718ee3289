package io.jangada.server.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.jangada.server.config.HttpUrl;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;

/** Tests that the message contains the reason why the server cannot listen on an address. */
class PortCheckTest {
    private static final String OPTION = "--listen-peer-urls";

    @Test
    void aFreePortIsNoProblem() {
        assertThat(PortCheck.problem(new HttpUrl("127.0.0.1", 0), OPTION)).isEmpty();
    }

    @Test
    void aPortInUseIsReportedWithItsProcess() throws IOException {
        try (ServerSocket busy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            HttpUrl url = new HttpUrl("127.0.0.1", busy.getLocalPort());
            assertThat(PortCheck.problem(url, OPTION))
                    .hasValueSatisfying(problem -> assertThat(problem)
                            .startsWith("cannot listen on " + url.authority() + ": the port is in use")
                            .endsWith("Stop that process, or choose another port with " + OPTION));
        }
    }

    /** 192.0.2.1 is reserved for documentation (RFC 5737), so no machine has this address. */
    @Test
    void anAddressOfAnotherMachineIsNotReportedAsInUse() {
        assertThat(PortCheck.problem(new HttpUrl("192.0.2.1", 2380), OPTION))
                .contains("cannot listen on 192.0.2.1:2380: no network interface of this machine has this address."
                        + " Set an address of this machine with " + OPTION);
    }

    /** The build runs the tests with this option. */
    @Test
    void aJvmWithoutIpv6IsReported() {
        assumeTrue(Boolean.getBoolean("java.net.preferIPv4Stack"));
        assertThat(PortCheck.problem(new HttpUrl("[::1]", 0), OPTION))
                .hasValueSatisfying(problem -> assertThat(problem)
                        .contains("It was started with -Djava.net.preferIPv4Stack=true")
                        .endsWith(OPTION));
    }
}
