package io.jangada;

import io.jangada.testkit.conformance.ConformanceSuite;
import org.junit.jupiter.api.Test;

/** Tests the network in one JVM. It is in this module because the bundle does not depend on the testkit. */
final class LocalNetworkConformanceTest {
    @Test
    void theLocalNetworkPasses() {
        LocalNetwork network = new LocalNetwork();
        ConformanceSuite.forTransport(config -> network.connect(config.self(), config.incarnation(), ""))
                .run();
    }
}
