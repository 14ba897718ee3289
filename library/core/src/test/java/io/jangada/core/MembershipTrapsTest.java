package io.jangada.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.scenario.Scenario;
import org.junit.jupiter.api.Test;

/** Tests for the known mistakes in {@code docs/internals/traps.md} that concern memberships, transfers and leases. */
class MembershipTrapsTest {

    /**
     * If two leaders could each change one server before they have committed an entry in their terms, their majorities
     * would not overlap.
     */
    @Test
    void trap01NoChangeBeforeACommitOfTheOwnTerm() {
        // Node 1 of four adds node 5, but no other node receives the entry.
        Scenario scenario = Scenario.led("4 learners=5");
        scenario.run("cut 1", "change 1 promote 5", "settle");
        assertThat(scenario.run("members 1")).contains("voters 1 2 3 4 5; outgoing 1 2 3 4");
        // Node 2 is the next leader. It must not remove a node before it has committed an entry of its term.
        scenario.run("cut AppendResponse *->2", "clock 2s", "elect 2");
        assertThat(scenario.run("change 2 remove 1")).contains("rejected: NO_COMMIT_IN_TERM");
        scenario.run("heal AppendResponse *->2", "pass 100ms");
        assertThat(scenario.run("change 2 remove 1")).contains("appended as");
        assertThat(scenario.run("quiet settle")).contains("voters 2 3 4");
        // The change of node 1 can never be committed, because it gets no majority of the old voters.
        assertThat(scenario.run("heal", "quiet pass 3s")).doesNotContain("1 is leader");
    }

    @Test
    void trap10ANodeThatIsNotAMemberCannotDisturb() {
        Scenario scenario = Scenario.led("4");
        scenario.run("cut 4", "change 1 remove 4", "settle", "pass 5s", "join 9", "heal");
        assertThat(scenario.run("timeout 4", "settle"))
                .contains("4->1 PreVoteRequest")
                .doesNotContain("Response");
        assertThat(scenario.run("quiet pass 10s", "status 1")).contains("leader in term 1");
        assertThat(scenario.run("timeout 9", "network")).isEmpty();
    }

    @Test
    void trap20ATruncatedMembershipRestoresThePreviousOne() {
        Scenario scenario = Scenario.led("5 learners=6");
        scenario.run("change 1 demote 5", "settle", "pass 60ms");
        scenario.run("cut 1", "change 1 promote 6", "propose 1 a", "clock 2s", "elect 2", "heal");
        assertThat(scenario.run("quiet pass 300ms"))
                .contains("1 uses the membership at 3: voters 1 2 3 4; learners 5 6");
        assertThat(scenario.run("members 1")).isEqualTo(scenario.run("members 2"));
        // The same holds after a restart.
        assertThat(scenario.run("crash 1", "restart 1", "members 1")).isEqualTo(scenario.run("members 2"));
    }

    /**
     * A membership is in force as soon as it is appended, both after an election timeout and after a leadership
     * transfer.
     */
    @Test
    void trap29ACandidateUsesTheLatestMembershipInItsLog() {
        for (boolean transfer : new boolean[] {false, true}) {
            Scenario scenario = Scenario.led("3 learners=4,5");
            scenario.run("cut CommitNotice 1->2", "change 1 promote 4 + promote 5", "settle");
            assertThat(scenario.run("status 2")).contains("commit 2,");
            if (transfer) {
                scenario.run("transfer 1 to 2");
            } else {
                scenario.run("crash 1", "clock 2s", "timeout 2");
            }
            assertThat(scenario.run("settle"))
                    .contains("2->4 VoteRequest", "2->5 VoteRequest", "2 is leader in term 2");
        }
    }

    @Test
    void trap30ALeaderThatRemovesItselfDoesNotCountItself() {
        Scenario scenario = Scenario.led("3");
        scenario.run("cut AppendRequest 1->3 ~3@1", "change 1 remove 1", "settle");
        assertThat(scenario.run("status 1")).contains("1 is leader in term 1, log 1..3, commit 2");
        String rest = scenario.run("heal", "pass 60ms");
        assertThat(rest).contains("1 commits and applies 3", "1->2 CommitNotice", "2 is leader in term 2");
        assertThat(rest.indexOf("1->2 CommitNotice")).isLessThan(rest.indexOf("TimeoutNow"));
    }

    @Test
    void trap31TheNextLeaderLeavesTheJointMembership() {
        Scenario scenario = Scenario.led("5");
        scenario.run("cut *->1", "change 1 demote 5", "settle", "crash 1", "heal");
        assertThat(scenario.run("members 2")).contains("outgoing");
        assertThat(scenario.run("pass 3s", "members 2")).endsWith("voters 1 2 3 4; learners 5");
        // The same holds if the leader steps down between the two entries and is elected again.
        Scenario again = Scenario.led("3 learners=4");
        again.run("cut AppendResponse", "change 1 promote 4", "settle", "step-down 1", "heal");
        assertThat(again.run("pass 5s", "members 1")).endsWith("voters 1 2 3 4");
    }

    @Test
    void trap32ALearnerThatHasBecomeAVoterVotes() {
        Scenario scenario = Scenario.led("2 learners=3");
        scenario.run("cut AppendRequest 1->3", "change 1 promote 3", "settle");
        // It cannot be the target of a transfer before it has the entry that makes it a voter.
        scenario.run("transfer 1 to 3 within 300ms");
        assertThat(scenario.run("settle")).doesNotContain("TimeoutNow");
        assertThat(scenario.run("quiet pass 400ms")).contains("transfer: TIMED_OUT");
        scenario.run("crash 1", "clock 2s", "timeout 2");
        assertThat(scenario.run("settle")).contains("3->2 VoteResponse term 2, yes", "2 is leader in term 2");
    }

    @Test
    void trap33AnEmptyNodeDoesNotBecomeAVoterAtOnce() {
        Scenario scenario = Scenario.led("3");
        scenario.run("change 1 add-voter 4", "settle", "crash 3", "pass 1s");
        // Node 4 was never started. The majority is two of three, not three of four.
        assertThat(scenario.run("propose 1 a", "quiet settle")).contains("1 commits and applies");
        assertThat(scenario.run("members 1")).contains("voters 1 2 3; learners 4; promotes 4");
    }

    @Test
    void trap34APromotionDoesNotRestartReplication() {
        Scenario scenario = Scenario.led("2 learners=3");
        scenario.run("propose 1 a", "settle", "propose 1 b", "delay AppendRequest 1->3", "settle");
        String before = scenario.run("progress 1");
        assertThat(before).contains("3 replicate match 2 next 4");
        scenario.run("change 1 promote 3 force");
        assertThat(scenario.run("progress 1")).contains("3 replicate match 2 next 5");
        // The late append and its response still count, in any order.
        assertThat(scenario.run("undelay", "settle", "pass 60ms", "progress 1")).contains("3 replicate match 5 next 6");
        assertThat(scenario.run("log 3")).isEqualTo(scenario.run("log 1"));
    }

    @Test
    void trap35ATransferHasADeadlineAnAbortAndATermCheck() {
        // Proposals in progress are neither lost nor applied twice.
        Scenario writes = Scenario.led("3");
        writes.run("propose 1 a b", "transfer 1 to 2", "settle");
        assertThat(writes.run("state 3")).isEqualTo("  a b");
        // The target hangs. The transfer times out, and the leader stays the leader.
        Scenario hangs = Scenario.led("3");
        hangs.run("disk 3 hold", "propose 1 a", "settle", "transfer 1 to 3 within 200ms");
        assertThat(hangs.run("quiet pass 300ms")).contains("TIMED_OUT");
        assertThat(hangs.run("propose 1 b")).contains("appended as");
        // The transfer is aborted. Then the request to the target arrives late, in a newer term.
        Scenario late = Scenario.led("3");
        late.run("transfer 1 to 3", "delay TimeoutNow");
        assertThat(late.run("abort 1")).contains("ABORTED");
        late.run("pass 100ms", "step-down 1", "pass 3s", "undelay");
        String term = late.run("status 3");
        assertThat(late.run("settle")).contains("TimeoutNow term 1").doesNotContain("candidate");
        assertThat(late.run("status 3")).isEqualTo(term);
        // No transfer during a membership change.
        Scenario change = Scenario.led("3 learners=4");
        change.run("cut AppendResponse", "change 1 promote 4");
        assertThat(change.run("transfer 1 to 2")).contains("CHANGE_OPEN");
        // No lease during a transfer.
        Scenario lease = Scenario.led("3 lease");
        lease.run("cut TimeoutNow", "transfer 1 to 2");
        assertThat(lease.run("lease-read 1")).doesNotContain("has read index");
    }

    @Test
    void trap38ALeaseStartsWithTheRequestAndEndsWithTransferAndRestart() {
        Scenario late = Scenario.led("3 lease");
        // The responses take 300 ms, but the lease starts when the request was sent.
        late.run("pass 40ms", "cut HeartbeatRequest ~round", "clock 100ms");
        late.run("heal", "tick 1", "cut HeartbeatRequest", "deliver HeartbeatRequest", "delay HeartbeatResponse");
        assertThat(late.run("clock 300ms", "lease-read 1")).contains("valid for 10 ms");
        // After a transfer, the old leader has no lease.
        Scenario moved = Scenario.led("3 lease");
        moved.run("transfer 1 to 2", "settle");
        assertThat(moved.run("lease-read 1")).doesNotContain("has read index");
        Scenario restarted = Scenario.led("3 lease");
        restarted.run("cut *->3", "pass 700ms", "crash 2", "restart 2", "heal", "cut 1", "timeout 3");
        assertThat(restarted.run("settle")).contains("2->3 PreVoteResponse term 2, no");
    }

    @Test
    void trap39ANodeStartsAsAFollowerAndAppliesFromTheBeginning() {
        Scenario scenario = Scenario.led("3");
        scenario.run("propose 1 a", "settle", "crash 1");
        assertThat(scenario.run("restart 1", "status 1")).contains("1 is follower in term 1", "commit 0, applied 0");
        assertThat(scenario.run("read 1")).contains("rejected: NOT_LEADER");
        assertThat(scenario.run("quiet pass 2s", "state 1")).isEqualTo("  a");
    }

    @Test
    void trap45ALeaderWithAHungDiskStepsDownAndDoesNotVote() {
        Scenario scenario = Scenario.led("3");
        scenario.run("disk 1 hold", "propose 1 a", "pass 1900ms");
        assertThat(scenario.run("status 1")).contains("is leader");
        assertThat(scenario.run("quiet pass 300ms")).contains("1 is follower");
        scenario.run("pass 2s", "crash 3");
        assertThat(scenario.run("quiet pass 10s")).doesNotContain("is leader", "1 is pre-candidate");
        assertThat(scenario.run("disk 1 release", "quiet pass 3s")).contains("is leader");
    }

    @Test
    void trap47AWipedNodeIsIgnoredUnderItsOldId() {
        Scenario scenario = new Scenario();
        scenario.run("group 3 folders", "connect 1 2", "connect 1 3", "connect 2 1", "connect 2 3", "connect 3 1");
        scenario.run("settle", "elect 1", "pass 400ms");
        assertThat(scenario.run("members 2")).contains("3 incarnation 300");
        // With the vote of node 3, node 2 would win although it lacks a committed entry.
        scenario.run("cut AppendRequest 1->2", "propose 1 a", "settle", "crash 1", "crash 3", "wipe 3", "heal");
        scenario.run("connect 2 3", "connect 3 2");
        assertThat(scenario.run("quiet pass 10s")).doesNotContain("is leader");
    }
}
