-------------------------------- MODULE Lease -------------------------------
(* Lease reads. The rule numbers are those of ../decisions.md. Each time is the rest of a period on the
   clock of one node. The log is left out: by Leader Completeness, it only matters which terms have committed. *)
EXTENDS Naturals, FiniteSets, TLC

CONSTANTS Node, MaxTerm,
          T,          \* the shortest election timeout
          Slow, Fast  \* how far the slowest and the fastest clock advance in one tick

VARIABLES term,      \* term[n]: the current term
          leaders,   \* the nodes that lead their current term
          promise,   \* promise[n]: the time in which n gives no vote
          round,     \* round[l]: the lease that the latest heartbeats would give, and the nodes that have answered
          lease,     \* lease[l]: the rest of the lease
          read,      \* read[n]: the term of an open read, and the time in which it may be answered
          asked,     \* the terms whose leader has asked another node to start an election
          committed  \* the terms in which an entry was committed

LeaseTime == (T * Slow) \div Fast  \* T less the drift
NoRound == [rest |-> 0, answers |-> {}]
NoRead == [rest |-> 0, term |-> 0]
Majorities == {Q \in SUBSET Node : 2 * Cardinality(Q) > Cardinality(Node)}
Newest == CHOOSE t \in {term[n] : n \in Node} : \A n \in Node : term[n] <= t
For(S, f, value) == [n \in Node |-> IF n \in S THEN value ELSE f[n]]

Init ==
    /\ term = [n \in Node |-> 0] /\ leaders = {} /\ asked = {} /\ committed = {}
    /\ promise = [n \in Node |-> 0] /\ lease = [n \in Node |-> 0]
    /\ round = [n \in Node |-> NoRound] /\ read = [n \in Node |-> NoRead]

(* Each clock advances at its own speed. Any number of ticks can pass between two steps of a node. *)
Tick == \E speed \in [Node -> {Slow, Fast}] :
    LET Less(n, rest) == IF rest > speed[n] THEN rest - speed[n] ELSE 0 IN
    /\ promise' = [n \in Node |-> Less(n, promise[n])]
    /\ lease' = [n \in Node |-> Less(n, lease[n])]
    /\ round' = [n \in Node |-> [round[n] EXCEPT !.rest = Less(n, @)]]
    /\ read' = [n \in Node |-> IF Less(n, read[n].rest) = 0 THEN NoRead ELSE [read[n] EXCEPT !.rest = Less(n, @)]]
    /\ UNCHANGED <<term, leaders, asked, committed>>

EndLeadership(S) == lease' = For(S, lease, 0) /\ round' = For(S, round, NoRound)

(* Rule 1. A node gives no vote during its promise. Rule 6: votes for the target of a transfer ignore it. *)
Elect(c, Q) ==
    /\ Newest < MaxTerm /\ c \in Q \ leaders
    /\ \/ \A v \in Q : v \notin leaders /\ promise[v] = 0
       \/ term[c] = Newest /\ Newest \in asked
    /\ term' = For(Q, term, Newest + 1) /\ leaders' = (leaders \ Q) \cup {c}
    /\ promise' = For(Q \cap leaders, promise, T) /\ EndLeadership(Q)
    /\ UNCHANGED <<read, asked, committed>>

(* Rule 1. A leader that steps down makes the promise too, because it may still answer an open read. *)
StepDown(l) ==
    /\ l \in leaders /\ leaders' = leaders \ {l} /\ EndLeadership({l})
    /\ promise' = [promise EXCEPT ![l] = T]
    /\ UNCHANGED <<term, read, asked, committed>>

(* Rule 2. A node that starts does not know its promise, so it makes a new one. *)
Restart(n) ==
    /\ leaders' = leaders \ {n} /\ EndLeadership({n}) /\ read' = [read EXCEPT ![n] = NoRead]
    /\ promise' = [promise EXCEPT ![n] = T]
    /\ UNCHANGED <<term, asked, committed>>

(* Rule 3. The leader reads its clock before it sends. *)
SendHeartbeats(l) ==
    /\ l \in leaders
    /\ round' = [round EXCEPT ![l] = [rest |-> LeaseTime, answers |-> {l}]]
    /\ UNCHANGED <<term, leaders, promise, lease, read, asked, committed>>

(* Rule 1. The promise starts when the follower has taken the message. *)
AnswerHeartbeat(n, l) ==
    /\ l \in round[l].answers /\ n \notin leaders /\ term[n] <= term[l]
    /\ term' = [term EXCEPT ![n] = term[l]] /\ promise' = [promise EXCEPT ![n] = T]
    /\ round' = [round EXCEPT ![l].answers = @ \cup {n}]
    /\ UNCHANGED <<leaders, lease, read, asked, committed>>

(* Rule 3. The answers of a majority arrive, however late. The lease counts from the start of the round. *)
ConfirmLease(l) ==
    /\ round[l].answers \in Majorities
    /\ lease' = [lease EXCEPT ![l] = round[l].rest] /\ round' = [round EXCEPT ![l] = NoRound]
    /\ UNCHANGED <<term, leaders, promise, read, asked, committed>>

CommitInTerm(l) ==
    /\ round[l].answers \in Majorities /\ committed' = committed \cup {term[l]}
    /\ UNCHANGED <<term, leaders, promise, round, lease, read, asked>>

(* Rules 4 and 6. The leader decides to answer a read. The code also limits its time to one heartbeat interval. *)
BeginRead(l) ==
    /\ lease[l] > 0 /\ term[l] \in committed /\ term[l] \notin asked
    /\ read' = [read EXCEPT ![l] = [rest |-> lease[l], term |-> term[l]]]
    /\ UNCHANGED <<term, leaders, promise, round, lease, asked, committed>>

(* Rule 5. The node reads its clock again after it has computed the answer. *)
MayAnswer(n) == read[n].rest > 0

(* Rule 6. The leader asks for an election only after the time of its last read. The request can arrive at any time. *)
Transfer(l) ==
    /\ l \in leaders /\ read[l].rest = 0 /\ asked' = asked \cup {term[l]}
    /\ UNCHANGED <<term, leaders, promise, round, lease, read, committed>>

Next == Tick \/ \E n \in Node :
    \/ \E Q \in Majorities : Elect(n, Q)
    \/ \E l \in leaders : AnswerHeartbeat(n, l)
    \/ StepDown(n) \/ Restart(n) \/ SendHeartbeats(n) \/ ConfirmLease(n)
    \/ CommitInTerm(n) \/ BeginRead(n) \/ Transfer(n)

AnyNode == Permutations(Node)
-----------------------------------------------------------------------------
(* A leader knows all entries of earlier terms once it has committed one of its own, and none of later terms. *)
NoStaleAnswer == \A n \in Node : MayAnswer(n) =>
    \A t \in committed : t <= read[n].term /\ read[n].term \in committed
=============================================================================
