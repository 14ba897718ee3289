------------------------------- MODULE Witness ------------------------------
(* A witness skips entries. The rule numbers are those of ../decisions.md. In this model, log[W] still has
   the terms of the skipped entries, but the witness cannot send them. *)
EXTENDS Replication

CONSTANTS W,           \* the only witness (rule 1)
          FirstVoters,
          NextVoters   \* the voters after one change; the other nodes are learners

VARIABLES skipped,   \* the witness has none of the entries up to this index
          snapshot,  \* snapshot[t]: the index of the newest snapshot of the leader of term t
          permit,    \* permit[t]: the highest index that this leader has permitted the witness to skip
          voters     \* the sets of voters in force: two during the change (joint consensus), otherwise one

witness == <<skipped, snapshot, permit, voters>>
Quorums == {Q \in SUBSET UNION voters : \A V \in voters : Q \cap V \in Majorities(V)}
Zero == [t \in 1..MaxTerm |-> 0]

Init == RaftInit /\ skipped = 0 /\ snapshot = Zero /\ permit = Zero /\ voters = {FirstVoters}

(* Rule 2. A witness can win an election, but it accepts no commands. *)
ProposeAtFullMember(l) == l # W /\ Propose(l)

(* Rule 5. A leading witness sends neither skipped entries nor a snapshot. *)
ReceiveUnlessSkipped(n) == Receive(n) /\ (W \in leaders /\ term[W] = term[n] => Len(log'[n]) > skipped)

(* Rule 3. Only full members have snapshots. *)
TakeSnapshot(l) ==
    /\ l \in leaders \ {W} /\ snapshot[term[l]] < commit[term[l]]
    /\ snapshot' = [snapshot EXCEPT ![term[l]] = commit[term[l]]]
    /\ UNCHANGED <<raft, skipped, permit, voters>>

(* Rule 3, first case. An offer of a snapshot can arrive at any time. The witness uses it only if it lacks the entry. *)
ReceiveOffer ==
    /\ term[W] > 0 /\ W \notin leaders
    /\ \E i \in (skipped + 1)..snapshot[term[W]] :
        /\ Shared(log[W], created[term[W]]) < i
        /\ skipped' = i /\ ResetTo(W, Prefix(created[term[W]], i))
    /\ UNCHANGED <<snapshot, permit, voters>>

(* Rule 3, second case. The leader sends a permit when all full voters and the witness have the entries. *)
SendPermit(l) ==
    /\ l \in leaders /\ permit[term[l]] < snapshot[term[l]]
    /\ \A n \in UNION voters : Copied(l, n) >= snapshot[term[l]]
    /\ permit' = [permit EXCEPT ![term[l]] = snapshot[term[l]]]
    /\ UNCHANGED <<raft, skipped, snapshot, voters>>

ReceivePermit ==
    /\ term[W] > 0 /\ permit[term[W]] > skipped /\ skipped' = permit[term[W]]
    /\ UNCHANGED <<raft, snapshot, permit, voters>>

(* Rule 4. The witness may have skipped the entries of this leader's snapshot and those of earlier terms. If it lags,
   it can still skip all committed entries. *)
Lagging(l) ==
    LET t == term[l]
        earlier == Cardinality({i \in DOMAIN log[l] : log[l][i] < t})
        needed == IF Copied(l, W) < commit[t] THEN commit[t] ELSE Max(snapshot[t], earlier)
    IN {n \in NextVoters : Copied(l, n) < needed}

(* The model has no entries for memberships. So only the newest leader changes the voters, and only when it is alone. *)
MayChange(l) == leaders = {l} /\ term[l] = Cardinality(Terms) /\ commit[term[l]] > 0

BeginChange(l) ==
    /\ MayChange(l) /\ l # W /\ voters = {FirstVoters} /\ NextVoters # FirstVoters
    /\ Lagging(l) \cup {W} \notin Majorities(NextVoters)
    /\ voters' = {FirstVoters, NextVoters}
    /\ UNCHANGED <<raft, skipped, snapshot, permit>>

EndChange(l) ==
    /\ MayChange(l) /\ Cardinality(voters) = 2
    /\ \E Q \in Quorums : \A n \in Q : Copied(l, n) = Len(log[l])
    /\ voters' = {NextVoters}
    /\ UNCHANGED <<raft, skipped, snapshot, permit>>

Next == ReceiveOffer \/ ReceivePermit \/ \E n \in Node :
    \/ TakeSnapshot(n) \/ SendPermit(n) \/ BeginChange(n) \/ EndChange(n)
    \/ /\ \/ \E Q \in Quorums : (n \in Q /\ Elect(n, Q)) \/ Commit(n, Q)
          \/ \E t \in Terms : AdoptTerm(n, t)
          \/ ProposeAtFullMember(n) \/ ReceiveUnlessSkipped(n) \/ Sync(n) \/ Crash(n)
       /\ UNCHANGED witness
-----------------------------------------------------------------------------
(* Progress: each majority has a full member with all skipped entries. The witness can send it all later ones. *)
MajorityHasSkipped == \A Q \in Quorums : \E n \in Q \ {W} : Shared(disk[n], log[W]) >= skipped
=============================================================================
