------------------------------ MODULE Proposals -----------------------------
(* Nodes decide the outcome of equal commands after a change of the leader (../decisions.md). Only the logs of leaders
   appear. A term can begin at any time, which covers wrong and missing reports of a dead leader. *)
EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS Node, MaxTerm, NoOp

VARIABLES logs,       \* logs[t]: the log of the leader of term t
          committed,  \* the committed entries
          requests,   \* all forwarded commands that were ever sent
          state,      \* state[n]: the state of the command of n
          sentIn,     \* sentIn[n]: the term of its latest submission
          seen        \* seen[n]: the number of committed entries that n has looked at

IsPrefix(s, t) == Len(s) <= Len(t) /\ s = SubSeq(t, 1, Len(s))
Entry(t, origin) == [term |-> t, origin |-> origin]

Init ==
    /\ logs = <<<<>>>> /\ committed = <<>> /\ requests = {}
    /\ state = [n \in Node |-> "held"] /\ sentIn = [n \in Node |-> 1] /\ seen = [n \in Node |-> 0]

(* By Leader Completeness, a new leader has the committed entries, and possibly further ones of any earlier leader. *)
Elect == \E t \in DOMAIN logs : \E i \in Len(committed)..Len(logs[t]) :
    /\ Len(logs) < MaxTerm /\ IsPrefix(committed, logs[t])
    /\ logs' = Append(logs, Append(SubSeq(logs[t], 1, i), Entry(Len(logs) + 1, NoOp)))
    /\ UNCHANGED <<committed, requests, state, sentIn, seen>>

Commit == LET t == Len(logs) IN \E i \in (Len(committed) + 1)..Len(logs[t]) :
    /\ logs[t][i].term = t /\ committed' = SubSeq(logs[t], 1, i)
    /\ UNCHANGED <<logs, requests, state, sentIn, seen>>

Submit(n) == \E t \in sentIn[n]..Len(logs) :
    /\ state[n] = "held" /\ state' = [state EXCEPT ![n] = "open"] /\ sentIn' = [sentIn EXCEPT ![n] = t]
    /\ requests' = requests \cup {Entry(t, n)}
    /\ UNCHANGED <<logs, committed, seen>>

(* A request can arrive at any time. Only the leader of its term appends it, and only once. *)
Accept == \E m \in requests, t \in DOMAIN logs :
    /\ m.term = t /\ \A i \in DOMAIN logs[t] : logs[t][i] # Entry(t, m.origin)
    /\ logs' = [logs EXCEPT ![t] = Append(@, Entry(t, m.origin))]
    /\ UNCHANGED <<committed, requests, state, sentIn, seen>>

(* The origin of an entry can be missing, for example after it has passed an older release. *)
Verdict(n, entry, hasOrigin) ==
    IF entry.term > sentIn[n] THEN "held"
    ELSE IF entry.term < sentIn[n] \/ entry.origin = NoOp THEN "open"
    ELSE IF ~hasOrigin THEN "unknown"
    ELSE IF entry.origin = n THEN "done" ELSE "open"

Look(n) == \E hasOrigin \in BOOLEAN : LET entry == committed[seen[n] + 1] IN
    /\ state[n] = "open" /\ seen[n] < Len(committed) /\ seen' = [seen EXCEPT ![n] = @ + 1]
    /\ state' = [state EXCEPT ![n] = Verdict(n, entry, hasOrigin)]
    /\ sentIn' = [sentIn EXCEPT ![n] = IF entry.term > @ THEN entry.term ELSE @]
    /\ UNCHANGED <<logs, committed, requests>>

Next == Elect \/ Commit \/ Accept \/ \E n \in Node : Submit(n) \/ Look(n)
-----------------------------------------------------------------------------
AppliedOnce == \A n \in Node : LET times == Cardinality({i \in DOMAIN committed : committed[i].origin = n}) IN
    times <= 1 /\ (state[n] = "done" => times = 1)
=============================================================================
