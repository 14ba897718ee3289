------------------------------- MODULE Damage -------------------------------
(* Votes and repair with damaged logs. The rule numbers are those of ../decisions.md. *)
EXTENDS Replication

CONSTANT MaxDamages

VARIABLES certain,  \* certain[n]: the last lost entry that was durable, or None
          intact,   \* intact[n]: the intact entries after the log gaps
          damages   \* the number of damages so far

damage == <<certain, intact, damages>>
None == <<0, 0>>
Later(a, b) == IF IsAfter(a, b) THEN a ELSE b
Has(n) == Entries(log[n]) \cup intact[n]

Init == RaftInit /\ certain = [n \in Node |-> None] /\ intact = [n \in Node |-> {}] /\ damages = 0

(* The disk loses the durable entries i to j, and the node restarts. Recovery reports the last durable entry. *)
Decay(n) ==
    /\ damages < MaxDamages /\ damages' = damages + 1
    /\ \E i, j \in DOMAIN disk[n] :
        /\ i <= j /\ ResetTo(n, Prefix(disk[n], i - 1))
        /\ intact' = [intact EXCEPT ![n] = @ \cup {e \in Entries(disk[n]) : e[1] > j}]
    /\ certain' = [certain EXCEPT ![n] = Later(@, Last(disk[n]))]

(* Rule 1. A node votes as if it still had its log. This includes its vote for itself. *)
Grants(v, c) == ~IsAfter(Later(Last(log[v]), certain[v]), Last(log[c]))

(* A node discards the entries after its gaps when it appends an entry of a leader. *)
Discard(n) == intact' = [intact EXCEPT ![n] = {}] /\ UNCHANGED <<certain, damages>>

ElectWithDamage(c, Q) == (\A v \in Q : Grants(v, c)) /\ Elect(c, Q) /\ Discard(c)

(* Rule 2. The node has not acknowledged an unfinished write, so its loss is no damage. *)
PowerFailure(n) == Crash(n) /\ UNCHANGED damage

(* Rule 3. The node n copies its first missing entry from m, in any role and term of m. The entry `proof` is a later
   one that n had. If m has an entry of the same term between the two, both logs are parts of one leader's log. *)
Repair(n, m) ==
    LET i == Len(log[n]) + 1
        previous == Last(log[n])
        proofs == IF intact[n] # {} THEN intact[n] ELSE {certain[n]}
    IN \E e \in Has(m), proof \in proofs :
        /\ n \notin leaders /\ e[1] = i /\ IsAfter(proof, previous) /\ e[2] >= previous[2]
        /\ \E own \in Has(m) : own[2] = proof[2] /\ own[1] \in i..proof[1]
        \* At the end of a log, a leader may have replaced the entries before the gap.
        /\ intact[n] # {} \/ i = 1 \/ previous \in Has(m) \/ e[2] = previous[2]
        /\ LET all == Has(n) \cup {e}
               indexes == {a[1] : a \in all}
               end == CHOOSE k \in indexes : 1..k \subseteq indexes /\ k + 1 \notin indexes
           IN /\ log' = [log EXCEPT ![n] = [k \in 1..end |-> (CHOOSE a \in all : a[1] = k)[2]]]
              /\ intact' = [intact EXCEPT ![n] = {a \in @ : a[1] > end}]
        /\ UNCHANGED <<term, disk, leaders, match, created, commit, committed, certain, damages>>

(* Rule 4. The damage ends when the durable log has reached the lost entry. *)
Regain(n) ==
    /\ certain[n] # None /\ ~IsAfter(certain[n], Last(disk[n]))
    /\ certain' = [certain EXCEPT ![n] = None]
    /\ UNCHANGED <<raft, intact, damages>>

(* Rule 5 needs no action: a leader may still count a lost acknowledgement, and Receive repeats any entry.
   Rule 6 is FollowCommit. *)
Next == \E n \in Node :
    \/ \E Q \in Majorities(Node) : ElectWithDamage(n, Q) \/ (Commit(n, Q) /\ UNCHANGED damage)
    \/ (Propose(n) \/ Sync(n) \/ FollowCommit(n) \/ \E t \in Terms : AdoptTerm(n, t)) /\ UNCHANGED damage
    \/ Receive(n) /\ Discard(n)
    \/ PowerFailure(n) \/ Decay(n) \/ Regain(n) \/ \E m \in Node \ {n} : Repair(n, m)
-----------------------------------------------------------------------------
(* Progress: after power failures alone, each majority has a node that all its members would vote for. *)
MajorityCanElect == damages = 0 => \A Q \in Majorities(Node) : \E c \in Q : \A v \in Q : Grants(v, c)
=============================================================================
