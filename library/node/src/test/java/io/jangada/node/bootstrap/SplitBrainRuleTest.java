package io.jangada.node.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SplitBrainRuleTest {
    @ParameterizedTest
    @CsvSource({
        "one group, a list=ab group=7 voters=ab leader=a, b list=ab group=7 voters=ab leader=a, false",
        "an empty node, a list=ab group=7 voters=a, b list=ab, false",
        "one wrong address, a list=ab group=7 voters=a, b list=b group=8 voters=b, false",
        "a reused address, a list=abc group=7 voters=abc leader=a, c list=c group=8 voters=c, false",
        "both settings, a list=ab group=7 voters=a, b list=ab group=8 voters=b, true",
        "both memberships, a group=7 voters=abC leader=a, c group=8 voters=Acd leader=c, true",
        "the claimed node, a list=abc group=7 voters=a, b list=abc group=8 voters=Abc leader=b, true",
        "the claiming group, b list=abc group=8 voters=Abc leader=b, a list=abc group=7 voters=a, false",
        "another environment, a group=7 voters=abc leader=a, c group=8 voters=abc leader=c, false",
        "an erased first member, a list=a group=7 voters=a, b list=abc group=8 voters=abc leader=b, true",
        "an unnamed group, a list=a group=7 voters=a, b list=abc group=8 voters=Abc leader=b, false",
        "a smaller environment, a group=7 voters=abcde leader=a, c group=8 voters=abc leader=c, false",
        "no other leader, a list=abc group=7 voters=a, b list=abc group=8 voters=Abc, false"
    })
    void aNodeStopsOnlyIfAServingGroupNamesItsOwn(String name, String own, String other, boolean stops) {
        String reason = SplitBrain.reasonToStop(ReportText.parse(own), ReportText.parse(other));
        assertThat(reason != null).as("%s: %s", name, reason).isEqualTo(stops);
    }
}
