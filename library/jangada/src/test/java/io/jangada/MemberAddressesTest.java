package io.jangada;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.transport.AddressReader;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemberAddressesTest {
    private static final NodeId CONFIGURED = NodeId.of(3);
    private static final NodeId FOURTH = NodeId.of(4);

    private final MemberAddresses addresses = new MemberAddresses(AddressReader.HOST_AND_PORT, Set.of(CONFIGURED));

    private void check(MembershipStep step) {
        addresses.check(MembershipChange.of(step));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "nonsense",
                "10.0.0.4",
                "10.0.0.4:",
                "10.0.0.4:0",
                "10.0.0.4:70000",
                "0.0.0.0:7000",
                "[::]:7000"
            })
    void anUnusableAddressIsRejectedWithAnExample(String address) {
        MemberInfo info = MemberInfo.at(address);
        for (MembershipStep step : new MembershipStep[] {
            new MembershipStep.AddVoter(FOURTH, info),
            new MembershipStep.AddLearner(FOURTH, info),
            new MembershipStep.Replace(FOURTH, info, CONFIGURED),
            new MembershipStep.Describe(FOURTH, info)
        }) {
            assertThatThrownBy(() -> check(step))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("node 4")
                    .hasMessageContaining("address=" + address + ",")
                    .hasMessageContaining("10.0.0.4:7000");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.4:7000", "[fe80::1]:7000", "node-4.example:7000"})
    void aUsableAddressIsAccepted(String address) {
        assertThatCode(() -> check(new MembershipStep.AddVoter(FOURTH, MemberInfo.at(address))))
                .doesNotThrowAnyException();
    }

    @Test
    void aConfiguredNodeNeedsNoAddress() {
        assertThatCode(() -> check(new MembershipStep.AddVoter(CONFIGURED, MemberInfo.UNKNOWN)))
                .doesNotThrowAnyException();
        assertThatCode(() -> check(new MembershipStep.Remove(FOURTH))).doesNotThrowAnyException();
    }
}
