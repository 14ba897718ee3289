package io.jangada.verify.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.verify.SourceTree;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that no setting switches off a rule of the build or a test. Checkstyle checks the sources. */
final class NothingSuppressedTest {
    private static final Pattern SWITCH = Pattern.compile("<(checkstyle\\.|spotless\\.\\w+\\.)?skip>true|<skipTests>"
            + "|<maven.test.(skip|failure)|FailureIgnore|<fails?On\\w+>false|Suppress\\w*Filter|suppressionsLocation"
            + "|rerunFailing|-XepDisableAll|-Xlint:none|-Xep:\\w+:(OFF|WARN)");

    /** Decision 0001 has the reasons. */
    @Test
    void onlyTheListedRulesAreOff() {
        assertThat(SourceTree.files(".xml").stream()
                        .flatMap(file -> SWITCH.matcher(SourceTree.read(file))
                                .results()
                                .map(found -> SourceTree.root().relativize(file) + ": " + found.group())))
                .containsOnly(
                        "pom.xml: -Xep:AnnotateFormatMethod:OFF",
                        "pom.xml: -Xep:FutureReturnValueIgnored:OFF",
                        "pom.xml: -Xep:IfChainToSwitch:OFF",
                        "pom.xml: -Xep:InlineFormatString:OFF",
                        "pom.xml: -Xep:JUnitMethodInvoked:OFF",
                        "pom.xml: -Xep:MixedMutabilityReturnType:OFF",
                        "pom.xml: -Xep:RedundantControlFlow:OFF",
                        "pom.xml: -Xep:ReferenceEquality:OFF",
                        "pom.xml: -Xep:StringSplitter:OFF",
                        "server/etcd-proto/pom.xml: -Xlint:none");
    }
}
