package io.jangada.verify.specification;

import io.jangada.verify.SourceTree;

/** Changes of the specification that weaken one rule each. TLC must report a violation for each of them. */
enum WeakenedRule {
    LEADER_COUNTS_ITS_UNFINISHED_WRITE(
            "Replication", "CommittedIsDurable", "Replication", "THEN Len(disk[l])", "THEN Len(log[l])"),
    FOLLOWER_ACKNOWLEDGES_ITS_UNFINISHED_WRITE(
            "Replication", "CommittedIsDurable", "Replication", "Shared(disk'[n], log[l])", "Shared(log[n], log[l])"),
    LEADER_CONTINUES_AFTER_A_CRASH(
            "Replication",
            "LogMatching",
            "Replication",
            "leaders' = leaders \\ {n} /\\ match'",
            "leaders' = leaders /\\ match'"),
    FOLLOWER_COMMITS_WITHOUT_THE_LEADER(
            "Replication", "CommittedIsDurable", "Replication", "e[1] <= commit[term[n]]", "e[1] <= Len(disk[n])"),
    VOTE_IGNORES_LOST_ENTRIES(
            "Damage", "LeaderCompleteness", "Damage", "Later(Last(log[v]), certain[v])", "Last(log[v])"),
    UNFINISHED_WRITE_COUNTS_IN_VOTES(
            "Damage",
            "MajorityCanElect",
            "Damage",
            "Crash(n) /\\ UNCHANGED damage",
            "Crash(n) /\\ certain' = [certain EXCEPT ![n] = Later(@, Last(log[n]))] /\\ UNCHANGED <<intact, damages>>"),
    REPAIR_FROM_ANY_LOG("Damage", "LogMatching", "Damage", "own[2] = proof[2] /\\ own[1] \\in i..proof[1]", "TRUE"),
    DAMAGE_ENDS_BEFORE_THE_REPAIR_IS_DURABLE(
            "Damage", "LeaderCompleteness", "Damage", "certain[n], Last(disk[n]))", "certain[n], Last(log[n]))"),
    HEARTBEAT_COMMITS_ANY_LOG(
            "Damage", "OneHistory", "Replication", "term[n] > 0 /\\ Last(log[n])[2] = term[n]", "term[n] > 0"),
    ANY_OFFER_IS_A_PERMIT("Witness", "MajorityHasSkipped", "Witness", "Shared(log[W], created[term[W]]) < i", "TRUE"),
    PERMIT_IGNORES_AN_ABSENT_VOTER(
            "Witness",
            "MajorityHasSkipped",
            "Witness",
            "\\A n \\in UNION voters : Copied",
            "\\A n \\in {l, W} : Copied"),
    CHANGE_IGNORES_LAGGING_VOTERS(
            "WitnessChange",
            "MajorityHasSkipped",
            "Witness",
            "Lagging(l) \\cup {W} \\notin Majorities(NextVoters)",
            "TRUE"),
    CHANGE_IGNORES_A_LAGGING_WITNESS(
            "WitnessChange", "MajorityHasSkipped", "Witness", "IF Copied(l, W) < commit[t]", "IF FALSE"),
    VOTE_DURING_A_PROMISE(
            "Lease", "NoStaleAnswer", "Lease", "v \\notin leaders /\\ promise[v] = 0", "v \\notin leaders"),
    STEP_DOWN_WITHOUT_A_PROMISE("Lease", "NoStaleAnswer", "Lease", "[promise EXCEPT ![l] = T]", "promise"),
    RESTART_ENDS_A_PROMISE(
            "Lease",
            "NoStaleAnswer",
            "Lease",
            "NoRead]\n    /\\ promise' = [promise EXCEPT ![n] = T]",
            "NoRead]\n    /\\ promise' = [promise EXCEPT ![n] = 0]"),
    LEASE_COUNTS_FROM_THE_ANSWER("Lease", "NoStaleAnswer", "Lease", "![l] = round[l].rest]", "![l] = LeaseTime]"),
    LEASE_IGNORES_THE_DRIFT("Lease", "NoStaleAnswer", "Lease", "(T * Slow) \\div Fast", "T"),
    LEASE_BEFORE_THE_FIRST_COMMIT("Lease", "NoStaleAnswer", "Lease", " /\\ term[l] \\in committed", ""),
    ANSWER_WITHOUT_A_SECOND_CHECK(
            "Lease", "NoStaleAnswer", "Lease", "IF Less(n, read[n].rest) = 0 THEN NoRead", "IF TRUE THEN read[n]"),
    LEASE_AFTER_A_TRANSFER("Lease", "NoStaleAnswer", "Lease", " /\\ term[l] \\notin asked", ""),
    TRANSFER_DURING_A_READ("Lease", "NoStaleAnswer", "Lease", " /\\ read[l].rest = 0", ""),

    REQUEST_CONFIRMS_OTHER_READS("Reads", "NoStaleIndex", "Reads", "m.read = r", "TRUE"),
    REQUEST_OF_ANY_TERM_CONFIRMS("Reads", "NoStaleIndex", "Reads", "m.term = term[l]", "TRUE"),
    ANY_FOLLOWER_IS_A_QUORUM("Reads", "NoStaleIndex", "Reads", "{l, m.read.node} \\in Quorums", "TRUE"),
    READ_BEFORE_THE_FIRST_COMMIT("Reads", "NoStaleIndex", "Reads", "    /\\ term[l] \\in committed", ""),
    LATER_LEADER_ACCEPTS_A_COMMAND("Proposals", "AppliedOnce", "Proposals", "m.term = t", "m.term <= t"),
    EQUAL_BYTES_PROVE_THE_ORIGIN("Proposals", "AppliedOnce", "Proposals", "THEN \"unknown\"", "THEN \"done\""),
    MISSING_ORIGIN_PROVES_ABSENCE("Proposals", "AppliedOnce", "Proposals", "THEN \"unknown\"", "THEN \"open\"");

    private final String model;
    private final String invariant;
    private final String module;
    private final String before;
    private final String after;

    /**
     * @param model the bounds within which TLC must find the violation
     * @param before text that occurs once in the module
     */
    WeakenedRule(String model, String invariant, String module, String before, String after) {
        this.model = model;
        this.invariant = invariant;
        this.module = module;
        this.before = before;
        this.after = after;
    }

    String model() {
        return model;
    }

    /** Returns the invariant that the change violates. */
    String invariant() {
        return invariant;
    }

    String file() {
        return module + ".tla";
    }

    /** Returns the text of the changed module. */
    String weakenedText() {
        String text = SourceTree.read(Tlc.SPECIFICATION.resolve(file()));
        if (!text.contains(before) || text.indexOf(before) != text.lastIndexOf(before)) {
            throw new IllegalStateException("Cannot apply " + this + ": '" + before
                    + "' does not occur exactly once in " + file() + ". Adapt the change to the specification.");
        }
        return text.replace(before, after);
    }
}
