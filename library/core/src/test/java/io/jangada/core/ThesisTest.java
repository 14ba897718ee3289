package io.jangada.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.scenario.Scenario;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/**
 * The rules of chapters 3, 4 and 6 of the Raft thesis that are not in Figure 2. {@code docs/internals/paper-map.md}
 * maps each of them to the code.
 */
class ThesisTest {

    @Test
    @DisplayName("3.4: after a split vote, random timeouts let the group elect a leader soon")
    void splitVotesAreResolved() {
        Scenario scenario = new Scenario();
        scenario.run("group 4", "timeout 1", "timeout 2", "deliver PreVoteRe", "deliver PreVoteRe", "sync 1", "sync 2");
        assertThat(scenario.run("quiet pass 4s")).contains("is leader");
        assertThat(scenario.run("status")).containsOnlyOnce("is leader");
    }

    @Test
    @DisplayName("3.5: a leader never overwrites or deletes entries in its own log")
    void leaderAppendsOnly() {
        Scenario scenario = new Scenario();
        scenario.run("group 3 term=3 log1=1,2,2 log2=1,3,3 log3=1", "cut 2", "elect 1", "settle");
        assertThat(scenario.run("log 1")).startsWith("  1@1 \"t1\"\n  2@2 \"t2\"\n  3@2 \"t2\"\n  4@");
        assertThat(scenario.run("heal", "pass 200ms", "log 1")).contains("2@2", "3@2");
        assertThat(scenario.run("log 2")).isEqualTo(scenario.run("log 1"));
    }

    @Test
    @DisplayName("3.7: the leader repeats requests to a crashed follower, and duplicates do no harm")
    void requestsAreRepeated() {
        Scenario scenario = Scenario.led("3");
        scenario.run("propose 1 a", "deliver AppendRequest 1->3", "crash 3", "settle", "pass 2s", "restart 3");
        scenario.run("copy AppendRequest", "pass 100ms", "undelay", "settle");
        assertThat(scenario.run("state 3")).isEqualTo("  a");
        assertThat(scenario.run("log 3")).isEqualTo(scenario.run("log 1"));
    }

    @Test
    @DisplayName("3.8: term, vote and log survive a restart; the commit index starts at 0")
    void restartKeepsTermVoteAndLog() {
        Scenario scenario = Scenario.led("3");
        scenario.run("propose 1 a", "settle", "crash 3", "restart 3");
        assertThat(scenario.run("status 3")).isEqualTo("  3 is follower in term 1, log 1..2, commit 0, applied 0");
        assertThat(scenario.run("quiet pass 60ms")).contains("3 commits and applies 2");
    }

    @Test
    @DisplayName("3.10 step 1: a leader that transfers leadership rejects new requests")
    void transferRejectsNewRequests() {
        Scenario scenario = Scenario.led("3");
        scenario.run("disk 3 hold", "propose 1 a", "settle", "transfer 1 to 3");
        assertThat(scenario.run("propose 1 b")).contains("rejected: NOT_NOW");
        assertThat(scenario.run("change 1 remove 2")).contains("rejected: TRANSFER_OPEN");
    }

    @Test
    @DisplayName("3.10 step 2: the target gets all entries of the leader before it stands for election")
    void transferWaitsForTheTargetsLog() {
        Scenario scenario = Scenario.led("3");
        scenario.run("disk 3 hold", "propose 1 a", "settle", "transfer 1 to 3", "settle");
        assertThat(scenario.run("network")).isEmpty();
        scenario.run("disk 3 release", "sync 3", "deliver AppendResponse");
        assertThat(scenario.run("network")).contains("1->3 TimeoutNow term 1");
    }

    @Test
    @DisplayName("3.10 step 3: the target starts an election at once, and all vote although they hear from the leader")
    void transferTargetStandsAtOnce() {
        Scenario scenario = Scenario.led("3");
        scenario.run("transfer 1 to 3");
        assertThat(scenario.run("settle"))
                .contains("3 is candidate in term 2", "2->3 VoteResponse term 2, yes", "3 is leader in term 2")
                .doesNotContain("PreVote");
    }

    @Test
    @DisplayName("3.10: if the target does not take over in time, the leader accepts requests again")
    void transferTimesOut() {
        Scenario scenario = Scenario.led("3");
        scenario.run("crash 3", "transfer 1 to 3 within 200ms");
        assertThat(scenario.run("quiet pass 300ms")).contains("transfer: TIMED_OUT");
        assertThat(scenario.run("propose 1 a")).contains("appended as");
    }

    @Test
    @DisplayName("4.1: a membership is in force as soon as it is in the log, even if it is not committed")
    void membershipIsInForceWhenAppended() {
        Scenario scenario = Scenario.led("3 learners=4");
        assertThat(scenario.run("change 1 promote 4"))
                .contains("uses the membership at 2: voters 1 2 3 4; outgoing 1 2 3");
        assertThat(scenario.run("deliver AppendRequest 1->2")).contains("2 uses the membership at 2");
        assertThat(scenario.run("status 2")).contains("commit 1,");
    }

    @Test
    @DisplayName("4.1: when its entry is truncated, the previous membership is in force again")
    void membershipFallsBackWithTheLog() {
        Scenario scenario = Scenario.led("3 learners=4");
        scenario.run("cut 1", "change 1 promote 4", "settle", "pass 3s", "heal");
        assertThat(scenario.run("quiet pass 300ms")).contains("1 uses the membership at 0");
        assertThat(scenario.run("members 1")).isEqualTo("  membership at 0: voters 1 2 3; learners 4");
    }

    /** Returns a group in which node 4 is a voter, but node 3 does not know it. */
    private static Scenario withAVoterThatNode3DoesNotKnow() {
        Scenario scenario = Scenario.led("3");
        scenario.run("join 4", "cut AppendRequest 1->3", "change 1 add-voter 4", "pass 300ms");
        assertThat(scenario.run("members 1")).endsWith("voters 1 2 3 4");
        assertThat(scenario.run("members 3")).isEqualTo("  membership at 0: voters 1 2 3");
        return scenario;
    }

    @Test
    @DisplayName("4.1: a node accepts entries from a leader that is not in its membership")
    void entriesFromAnUnknownLeaderAreAccepted() {
        Scenario scenario = withAVoterThatNode3DoesNotKnow();
        scenario.run("transfer 1 to 4");
        assertThat(scenario.run("settle")).contains("3 is follower of 4");
        assertThat(scenario.run("members 3")).endsWith("voters 1 2 3 4");
        assertThat(scenario.run("log 3")).isEqualTo(scenario.run("log 4"));
    }

    @Test
    @DisplayName("4.1: a node votes for a candidate that is not in its membership, if it has more entries")
    void votesAreGrantedToAnUnknownCandidate() {
        Scenario scenario = withAVoterThatNode3DoesNotKnow();
        scenario.run("crash 1", "clock 1s", "timeout 4");
        assertThat(scenario.run("settle")).contains("3->4 VoteResponse term 2, yes", "4 is leader in term 2");
    }

    @Test
    @DisplayName("4.1: one change at a time")
    void oneChangeAtATime() {
        Scenario scenario = Scenario.led("3 learners=4");
        scenario.run("cut AppendResponse", "change 1 promote 4");
        assertThat(scenario.run("change 1 remove 2")).contains("rejected: CHANGE_OPEN");
        assertThat(scenario.run("heal", "quiet pass 100ms", "change 1 remove 2"))
                .contains("appended as");
    }

    @Test
    @DisplayName("4.1 with its later correction: no change before an entry of the leader's own term is committed")
    void noChangeBeforeACommitOfTheTerm() {
        Scenario scenario = new Scenario();
        scenario.run("group 3", "cut AppendResponse", "elect 1");
        assertThat(scenario.run("change 1 remove 3")).contains("rejected: NO_COMMIT_IN_TERM");
        assertThat(scenario.run("heal", "pass 100ms", "change 1 remove 3")).contains("appended as");
    }

    @Test
    @DisplayName("4.2.1: a new server joins without a vote and is promoted after a short catch-up round")
    void newServersCatchUpFirst() {
        Scenario scenario = Scenario.led("3");
        scenario.run("join 4", "change 1 add-voter 4", "settle");
        assertThat(scenario.run("members 1")).contains("voters 1 2 3; learners 4; promotes 4");
        assertThat(scenario.run("pass 300ms", "members 1")).endsWith("voters 1 2 3 4");
    }

    @Test
    @DisplayName("4.2.1: a server that never answers is not promoted and does not affect the group")
    void anAbsentServerIsNotPromoted() {
        Scenario scenario = Scenario.led("3");
        scenario.run("change 1 add-voter 4", "pass 20s");
        assertThat(scenario.run("members 1")).contains("voters 1 2 3; learners 4; promotes 4");
        assertThat(scenario.run("propose 1 a", "quiet settle")).contains("1 commits and applies");
    }

    @Test
    @DisplayName("4.2.1: the leader cancels a promotion after a number of slow rounds")
    void roundsAreBounded() {
        Scenario scenario = Scenario.led("3 rounds=1");
        scenario.run("join 4", "change 1 add-voter 4", "settle", "disk 4 hold", "propose 1 a", "pass 900ms");
        scenario.run(
                "disk 4 release", "settle", "disk 4 hold", "propose 1 b", "pass 60ms", "disk 4 release", "pass 2s");
        assertThat(scenario.run("members 1")).endsWith("voters 1 2 3; learners 4");
    }

    @Test
    @DisplayName("4.2.1: the log of a new server is empty, and one rejection tells the leader where to start")
    void anEmptyLogIsFoundWithOneRejection() {
        Scenario scenario = Scenario.led("3");
        scenario.run("bulk 1 100 10", "settle", "join 4", "change 1 add-learner 4");
        assertThat(scenario.run("settle")).containsOnlyOnce("no match");
        assertThat(scenario.run("log 4")).isEqualTo(scenario.run("log 1"));
    }

    @Test
    @DisplayName("4.2.2: a leader that removes itself leads until that is committed, then steps down")
    void aRemovedLeaderLeadsUntilItIsCommitted() {
        Scenario scenario = Scenario.led("3");
        scenario.run("cut AppendRequest ~3@1", "change 1 remove 1", "settle");
        assertThat(scenario.run("members 1")).endsWith("voters 2 3");
        assertThat(scenario.run("status 1")).contains("1 is leader", "commit 2");
        scenario.run("heal", "pass 200ms");
        assertThat(scenario.run("status 1")).contains("1 is follower");
        assertThat(scenario.run("status")).contains("leader in term 2");
    }

    @Test
    @DisplayName("4.2.2: a leader that removes itself does not count itself for that entry")
    void aRemovedLeaderDoesNotCountItself() {
        Scenario scenario = Scenario.led("3");
        scenario.run("cut AppendRequest 1->3 ~3@1", "change 1 remove 1", "settle");
        assertThat(scenario.run("status 2")).contains("log 1..3");
        assertThat(scenario.run("status 1")).contains("log 1..3, commit 2");
    }

    @Test
    @DisplayName("4.2.2: a removed server still stands for election until the new membership is committed")
    void aRemovedServerMayHaveToLead() {
        Scenario scenario = Scenario.led("3 learners=4,5,6");
        scenario.run("change 1 promote 4 + promote 5 + promote 6 + remove 1 + remove 2 + remove 3");
        scenario.run("cut AppendRequest 1->3,1->4,1->5,1->6 ~3@1", "settle", "crash 1", "heal");
        assertThat(scenario.run("quiet pass 3s")).contains("2 is leader in term 2");
        assertThat(scenario.run("status")).containsAnyOf("4 is leader", "5 is leader", "6 is leader");
    }

    @Test
    @DisplayName("4.2.3: a server that does not know that it is removed cannot disturb the others")
    void aRemovedServerDoesNotDisturb() {
        Scenario scenario = Scenario.led("4");
        scenario.run("crash 4", "change 1 remove 4", "settle", "pass 3s", "restart 4", "pass 10s");
        assertThat(scenario.run("status 4")).contains("pre-candidate in term 1");
        assertThat(scenario.run("status 1")).contains("leader in term 1");
    }

    @Test
    @DisplayName("4.2.3: for an election timeout after a message from the leader, a node ignores vote requests")
    void aLiveLeaderIsNotDeposed() {
        // The vote requests of node 3 in term 2 are delayed. Meanwhile node 1 is elected in term 1.
        Scenario scenario = new Scenario();
        scenario.run("group 3", "timeout 3", "deliver PreVote", "deliver PreVote", "sync 3", "drop VoteRequest");
        scenario.run("timeout 3", "deliver PreVote", "deliver PreVote", "sync 3", "delay VoteRequest");
        scenario.run("cut 3", "clock 1s", "elect 1", "heal", "cut 1->3", "undelay");
        assertThat(scenario.run("deliver VoteRequest")).contains("3->2 VoteRequest term 2");
        assertThat(scenario.run("network")).isEmpty();
        assertThat(scenario.run("status 2")).contains("follower of 1 in term 1");
    }

    @Test
    @DisplayName("4.3: in a joint membership, entries go to the old and the new members")
    void jointEntriesGoToAllMembers() {
        Scenario scenario = Scenario.led("3 learners=4,5");
        scenario.run("change 1 promote 4 + promote 5 + remove 2 + remove 3", "cut AppendResponse", "settle");
        assertThat(scenario.run("propose 1 a", "network")).contains("1->2", "1->3", "1->4", "1->5");
    }

    @Test
    @DisplayName("4.3: in a joint membership, an old or a new voter may lead")
    void eitherPartMayLead() {
        for (String next : new String[] {"3", "4"}) {
            Scenario joint = Scenario.led("3 learners=4,5");
            joint.run("cut AppendResponse", "change 1 promote 4 + promote 5 + remove 2 + remove 3", "settle");
            joint.run("crash 1", "heal", "clock 2s", "elect " + next);
            assertThat(joint.run("status " + next)).as(next).contains("in term 2");
            assertThat(joint.run("pass 500ms", "members 5")).endsWith("voters 1 4 5");
        }
    }

    @Test
    @DisplayName("4.3: a decision needs a majority of the old and a majority of the new voters")
    void agreementNeedsBothMajorities() {
        Scenario scenario = Scenario.led("3 learners=4,5");
        scenario.run("cut 2,3", "change 1 promote 4 + promote 5", "settle");
        assertThat(scenario.run("status 1")).contains("commit 1");
        Scenario other = Scenario.led("3 learners=4,5,6");
        other.run("cut 4,5,6", "change 1 promote 4 + promote 5 + promote 6", "settle");
        assertThat(other.run("status 1")).contains("commit 1");
        assertThat(other.run("heal", "pass 100ms", "status 1")).contains("commit 3");
    }

    @Test
    @DisplayName("4.3: when the joint membership is committed, the leader appends the new one")
    void theNewMembershipFollowsTheJointOne() {
        Scenario scenario = Scenario.led("3 learners=4");
        scenario.run("change 1 promote 4");
        assertThat(scenario.run("quiet settle"))
                .contains("1 commits and applies 2\n  1 uses the membership at 3: voters 1 2 3 4");
    }

    @Test
    @DisplayName("4.3: after a crash, the next leader has the old or the joint membership, never only the new one")
    void afterACrashOldOrJoint() {
        Scenario without = Scenario.led("3 learners=4,5");
        without.run("cut AppendRequest", "change 1 promote 4 + promote 5", "settle", "crash 1", "heal", "pass 3s");
        assertThat(without.run("members 2")).contains("membership at 0");
        Scenario with = Scenario.led("3 learners=4,5");
        with.run("cut AppendResponse", "change 1 promote 4 + promote 5", "settle", "crash 1", "heal", "pass 3s");
        assertThat(with.run("members 2")).endsWith("voters 1 2 3 4 5");
    }

    @Test
    @DisplayName("4.4: a replacement first adds the new server and removes the old one when the new one can vote")
    void replacementAddsFirst() {
        Scenario scenario = Scenario.led("3");
        scenario.run("change 1 replace 3 by 4", "settle", "pass 2s");
        assertThat(scenario.run("members 1")).contains("voters 1 2 3; learners 4; promotes 4 to replace 3");
        assertThat(scenario.run("join 4", "pass 500ms", "members 1")).endsWith("voters 1 2 4");
    }

    @Test
    @DisplayName("6.2: a leader that reaches no majority for an election timeout steps down")
    void checkQuorum() {
        Scenario scenario = Scenario.led("3");
        scenario.run("cut 1");
        assertThat(scenario.run("quiet pass 1100ms")).contains("1 is follower");
    }

    @Test
    @DisplayName("6.2: a follower forwards requests to the leader, or returns its ID")
    void followersForward() {
        Scenario scenario = Scenario.led("3");
        assertThat(scenario.run("propose 2 a", "settle")).contains("2->1 ForwardRequest", "2 #1 appended as 2@1");
        assertThat(Scenario.led("3 noforward").run("propose 2 a")).contains("rejected: NOT_LEADER, leader 1");
    }

    @Test
    @DisplayName("6.4 step 1: no read before the leader has committed an entry of its term")
    void readsWaitForACommitOfTheTerm() {
        Scenario scenario = new Scenario();
        scenario.run("group 3", "cut AppendResponse", "elect 1", "read 1");
        assertThat(scenario.run("settle")).doesNotContain("has read index");
        assertThat(scenario.run("heal", "quiet pass 100ms")).contains("#1 has read index 1");
    }

    @Test
    @DisplayName("6.4 steps 2 and 3: the read index is the commit index at the start of a confirmed round")
    void readsNeedARound() {
        Scenario scenario = Scenario.led("3");
        scenario.run("read 1", "delay Heartbeat", "propose 1 a", "settle");
        assertThat(scenario.run("status 1")).contains("commit 2");
        scenario.run("undelay");
        assertThat(scenario.run("settle")).contains("#1 has read index 1");
    }

    @Test
    @DisplayName("6.4: several reads share a round; a follower asks the leader for the index")
    void readsShareARound() {
        Scenario scenario = Scenario.led("3");
        scenario.run("read 2", "read 2", "read 3", "deliver ReadIndexRequest");
        assertThat(scenario.run("settle"))
                .contains("2 #1 has read index", "2 #2 has read index", "3 #3 has read index");
        assertThat(scenario.run("read 1", "network")).containsOnlyOnce("1->2 HeartbeatRequest");
    }

    @Test
    @DisplayName("6.4.1: a lease starts when a round is sent and lasts an election timeout, less the clock drift")
    void leaseStartsWithTheRequest() {
        Scenario scenario = Scenario.led("3 lease drift=20");
        scenario.run("pass 50ms", "cut Heartbeat", "clock 380ms");
        assertThat(scenario.run("lease-read 1")).contains("valid for 20 ms");
        assertThat(scenario.run("clock 20ms", "lease-read 1")).doesNotContain("has read index");
    }

    @Test
    @DisplayName("6.4.1: a transfer ends the lease, and a restarted node has none")
    void transferAndRestartEndTheLease() {
        Scenario scenario = Scenario.led("3 lease");
        scenario.run("disk 3 hold", "propose 1 a", "settle", "transfer 1 to 3");
        assertThat(scenario.run("lease-read 1")).doesNotContain("has read index");
        Scenario other = Scenario.led("1 lease");
        assertThat(other.run("crash 1", "restart 1", "lease-read 1")).contains("rejected: NOT_LEADER");
    }
}
