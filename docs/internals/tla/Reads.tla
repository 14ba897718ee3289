---------------------------- MODULE Reads ----------------------------
(* Reads at a follower in one round trip (../decisions.md), in a joint membership with a learner. Any quorum can elect a
   leader at any time, which covers transfers, and wrong or missing reports of a dead leader. *)
EXTENDS Naturals, FiniteSets

CONSTANTS Node, Old, New, MaxTerm

VARIABLES term,       \* term[n]: the current term
          leaders,    \* the nodes that lead their current term
          committed,  \* the terms in which an entry was committed
          reads,      \* the reads that have begun, each with the terms that were committed then
          requests    \* all requests that were ever sent

Most(Q, S) == 2 * Cardinality(Q \cap S) > Cardinality(S)
Quorums == {Q \in SUBSET Node : Most(Q, Old) /\ Most(Q, New)}
Newest == CHOOSE t \in {term[n] : n \in Node} : \A n \in Node : term[n] <= t

Init == term = [n \in Node |-> 0] /\ leaders = {} /\ committed = {} /\ reads = {} /\ requests = {}

Elect(c, Q) ==
    /\ Newest < MaxTerm /\ c \in Q \cap Old
    /\ term' = [n \in Node |-> IF n \in Q THEN Newest + 1 ELSE term[n]] /\ leaders' = (leaders \ Q) \cup {c}
    /\ UNCHANGED <<committed, reads, requests>>

Commit(l) ==
    /\ l \in leaders /\ {n \in Node : term[n] = term[l]} \in Quorums /\ committed' = committed \cup {term[l]}
    /\ UNCHANGED <<term, leaders, reads, requests>>

(* A follower begins a read, or repeats the request of one. *)
Ask(n) == \E r \in reads \cup {[node |-> n, before |-> committed]} :
    /\ n \notin leaders /\ Cardinality(requests) < 2 /\ \A other \in reads : other.node = n
    /\ reads' = reads \cup {r} /\ requests' = requests \cup {[read |-> r, term |-> term[n]]}
    /\ UNCHANGED <<term, leaders, committed>>

(* A request can arrive at any time and repeatedly. It confirms only its own read. *)
AnswersAtOnce(l, r) == \E m \in requests :
    /\ m.read = r /\ m.term = term[l]
    /\ {l, m.read.node} \in Quorums
    /\ term[l] \in committed

Next == \E n \in Node : Commit(n) \/ Ask(n) \/ \E Q \in Quorums : Elect(n, Q)
-----------------------------------------------------------------------------
(* A leader knows all entries of earlier terms once it has committed one of its own, and none of later terms. *)
NoStaleIndex == \A l \in leaders, r \in reads : AnswersAtOnce(l, r) =>
    \A t \in r.before : t <= term[l] /\ term[l] \in committed
=============================================================================
