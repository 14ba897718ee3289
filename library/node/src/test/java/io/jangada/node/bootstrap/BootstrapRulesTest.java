package io.jangada.node.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.node.bootstrap.BootstrapRules.Action;
import io.jangada.node.bootstrap.BootstrapRules.Decision;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BootstrapRulesTest {
    private static final String LED = " group=7 voters=ab leader=a";

    /** The first report is that of the deciding instance. The word "plain" stands for no credential. */
    private static Decision decide(String reports, String recovery) {
        List<InstanceReport> all = Arrays.stream(reports.replace(" plain", "").split("; ", -1))
                .map(ReportText::parse)
                .toList();
        BootstrapRules rules = new BootstrapRules(all.get(0));
        rules.hasCredential(!reports.contains("plain"));
        all.forEach(report -> rules.answered(report.address(), report));
        return rules.decide(recovery);
    }

    @ParameterizedTest
    @CsvSource({
        "a list=ab; b list=ab, BOOTSTRAP, a to bootstrap",
        "b list=ab; a list=ab, WAIT, a to bootstrap",
        "a list=abc; b list=abc, WAIT, c: it has not answered",
        "a list=ab; b list=abc, WAIT, b: it has the list",
        "a list=ab; b list=ab code, WAIT, it has a recovery code",
        "a list=ab; b list=ab ids, WAIT, self and peer",
        "a list=ab; b list=ab state=1, WAIT, another initial state",
        "a list=ab; b list=ab cluster=1, WAIT, another cluster id",
        "a list=ab; b group=7 voters=ab, WAIT_FOR_QUORUM, let b continue alone",
        "a list=a; a" + LED + ", WAIT, its own address",
        "c list=abc; a" + LED + "; b" + LED + ", REQUEST_CHANGE, the leader a",
        "c list=abc state=1; a" + LED + "; b" + LED + ", WAIT, remove initialState",
        "c list=abc state=1; a" + LED + "; b state=1" + LED + ", REQUEST_CHANGE, the leader a",
        "c list=abc; a state=1" + LED + "; b state=1" + LED + ", REQUEST_CHANGE, the leader a",
        "c list=abc plain; a list=ab" + LED + "; b list=abc" + LED + ", WAIT, deploy the longer list",
        "c list=abc plain; a list=abc" + LED + "; b list=ab" + LED + ", REQUEST_CHANGE, the leader a",
        "c list=abc; a" + LED + ", WAIT, the voters [b]",
        "c list=abc; a" + LED + "; b remove=c" + LED + ", WAIT, which remove this address",
        "c list=ac; a" + LED + "; b" + LED + ", WAIT, to list this address",
        "c list=abc group=7 voters=ab; a" + LED + "; b" + LED + ", WAIT, to list this address",
        "c list=abc; a ids" + LED + ", WAIT, to use a list",
        "c list=abc; a group=7 voters=a; b group=8 voters=b, WAIT, a choice between two groups",
        "b list=ab group=8 voters=ab; a" + LED + ", WAIT, a choice between two groups"
    })
    void oneRoundDecides(String reports, Action action, String reason) {
        Decision decision = decide(reports, "");
        assertThat(decision.action()).isEqualTo(action);
        assertThat(decision.waitingFor()).contains(reason);
    }

    @ParameterizedTest
    @CsvSource({
        "a group=7 voters=abc; b; c, RECOVER",
        "a group=7 voters=abc term=1; b; c, WAIT_FOR_QUORUM",
        "b group=7 voters=abc; c, WAIT_FOR_QUORUM",
        "a group=7 voters=abc; b group=7 voters=abc, WAIT",
        "a group=7 voters=abc leader=b, WAIT",
        "a group=7 voters=abc; b group=8 voters=b, WAIT"
    })
    void aRecoveryNeedsItsCodeAndALostQuorum(String reports, Action action) {
        String code = ReportText.parse("a group=7 voters=abc").recoveryCode();
        assertThat(decide(reports, code).action()).isEqualTo(action);
    }

    @Test
    void onlyAnEmptyFolderOrARemovalEndsAMember() {
        InstanceReport leader = ReportText.parse("a list=a" + LED);
        InstanceReport empty = ReportText.parse("b list=ab");
        NodeId previous = ReportText.id(7, 'b');
        assertThat(BootstrapRules.stepsFor(leader, leader)).isEmpty();
        assertThat(BootstrapRules.stepsFor(empty, leader))
                .containsExactly(new MembershipStep.Replace(
                        empty.id(), MemberInfo.at("b").withIncarnation(empty.incarnation()), previous));
        assertThat(BootstrapRules.stepsFor(ReportText.parse("a list=a remove=b" + LED), leader))
                .containsExactly(new MembershipStep.Remove(previous));
    }

    @ParameterizedTest
    @CsvSource({
        "committed=5 entries=6 lastTerm=1, committed=2 entries=9 lastTerm=1",
        "committed=5 entries=9 lastTerm=1, committed=5 entries=7 lastTerm=2",
        "committed=2 entries=2 lastTerm=1, committed=5 entries=5"
    })
    void theAdviceNamesTheSurvivorWithTheLatestLog(String worse, String better) {
        Decision decision = decide("a group=7 voters=abcde " + worse + "; b group=7 voters=abcde " + better, "");
        assertThat(decision.waitingFor()).contains("let b continue alone");
    }

    @ParameterizedTest
    @CsvSource({
        "a list=abd remove=c, abc, WAIT",
        "c list=abd remove=c, abc, WAIT",
        "d list=def remove=abc, abcd, WAIT",
        "a list=abd remove=c, abcd, REQUEST_CHANGE",
        "a list=ab remove=c, abc, REQUEST_CHANGE"
    })
    void aRemovalWaitsForTheNewMembers(String own, String voters, Action action) {
        String group = " group=7 leader=a voters=" + voters;
        assertThat(decide(own + group + "; a" + group + "; b" + group, "").action())
                .isEqualTo(action);
    }

    @ParameterizedTest
    @CsvSource({"b", "c"})
    void aNewVoterReplacesTheRemovedVoterThatIsSilent(String address) {
        InstanceReport leader = ReportText.parse("a group=7 leader=a voters=abc");
        NodeId silent = leader.membersAt(address).get(0);
        assertThat(BootstrapRules.stepsFor(ReportText.parse("d list=ade remove=bc"), leader, id -> !id.equals(silent)))
                .singleElement()
                .isInstanceOfSatisfying(
                        MembershipStep.Replace.class,
                        step -> assertThat(step.leaving()).isEqualTo(silent));
    }
}
