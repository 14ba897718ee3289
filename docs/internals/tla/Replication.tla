---------------------------- MODULE Replication ----------------------------
(* Elections, replication and the disk. A leader sends entries while it still writes them (../decisions.md).
   The modules Damage and Witness extend this one. ../specification.md explains what the model leaves out. *)
EXTENDS Naturals, Sequences, FiniteSets, TLC

CONSTANTS Node, MaxTerm, MaxIndex,
          MaxWriting  \* the number of nodes that have an unfinished write at the same time

(* A log is a sequence of terms, and an entry is a pair <<index, term>>. *)
VARIABLES term,      \* term[n]: the current term
          log,       \* log[n]: the log in memory
          disk,      \* disk[n]: the durable log
          leaders,   \* the nodes that lead their current term
          match,     \* match[l][n]: the highest index that n has acknowledged to the leader l
          created,   \* created[t]: the log of the leader of term t
          commit,    \* commit[t]: the commit index of the leader of term t
          committed  \* all entries that any node has committed

(* There is no network. Each message of a leader is a part of created[t] and commit[t], which only grow. A node can
   receive any such part at any time, repeatedly or never, also after the crash of that leader. *)
raft == <<term, log, disk, leaders, match, created, commit, committed>>

Max(a, b) == IF a > b THEN a ELSE b
Prefix(s, i) == SubSeq(s, 1, i)
Entries(s) == {<<i, s[i]>> : i \in DOMAIN s}
Last(s) == IF s = <<>> THEN <<0, 0>> ELSE <<Len(s), s[Len(s)]>>
IsAfter(a, b) == a[2] > b[2] \/ (a[2] = b[2] /\ a[1] > b[1])
Shared(a, b) == Cardinality(Entries(a) \cap Entries(b))  \* by Log Matching, the length of the common prefix
Majorities(voters) == {Q \in SUBSET voters : 2 * Cardinality(Q) > Cardinality(voters)}
Terms == {t \in 1..MaxTerm : created[t] # <<>>}
NoMatch == [n \in Node |-> 0]

RaftInit ==
    /\ term = [n \in Node |-> 0] /\ leaders = {} /\ match = [n \in Node |-> NoMatch]
    /\ log = [n \in Node |-> <<>>] /\ disk = log
    /\ created = [t \in 1..MaxTerm |-> <<>>] /\ commit = [t \in 1..MaxTerm |-> 0] /\ committed = {}

(* The nodes of S enter term t. Term and entries are one stream of writes, so their earlier writes complete first. *)
Enter(S, t) ==
    /\ term' = [n \in Node |-> IF n \in S THEN t ELSE term[n]]
    /\ disk' = [n \in Node |-> IF n \in S THEN log[n] ELSE disk[n]]
    /\ match' = [n \in Node |-> IF n \in S THEN NoMatch ELSE match[n]]

(* The majority Q elects c for a new term. The leader starts its term with an empty entry. *)
Elect(c, Q) ==
    LET t == Cardinality(Terms) + 1 IN
    /\ t <= MaxTerm /\ Len(log[c]) < MaxIndex
    /\ \A v \in Q : ~IsAfter(Last(log[v]), Last(log[c]))
    /\ Enter(Q \cup {c}, t)
    /\ leaders' = (leaders \ Q) \cup {c}
    /\ log' = [log EXCEPT ![c] = Append(@, t)]
    /\ created' = [created EXCEPT ![t] = log'[c]]
    /\ UNCHANGED <<commit, committed>>

AdoptTerm(n, t) ==
    /\ t > term[n]
    /\ Enter({n}, t) /\ leaders' = leaders \ {n}
    /\ UNCHANGED <<log, created, commit, committed>>

(* The leader appends a command. Followers can receive it at once, before it is durable on the leader. *)
Propose(l) ==
    /\ l \in leaders /\ Len(log[l]) < MaxIndex
    /\ log' = [log EXCEPT ![l] = Append(@, term[l])]
    /\ created' = [created EXCEPT ![term[l]] = log'[l]]
    /\ UNCHANGED <<term, disk, leaders, match, commit, committed>>

(* A follower appends the first entry of its leader that it lacks. It truncates the entries that conflict with it. *)
Receive(n) ==
    /\ term[n] > 0 /\ n \notin leaders
    /\ LET source == created[term[n]]
           i == Shared(log[n], source) + 1
       IN i <= Len(source) /\ log' = [log EXCEPT ![n] = Prefix(source, i)]
    /\ UNCHANGED <<term, disk, leaders, match, created, commit, committed>>

(* The disk completes some or all of the writes of n. Then n acknowledges its durable entries to its leader. *)
Sync(n) ==
    /\ \E i \in Shared(disk[n], log[n])..Len(log[n]) : disk' = [disk EXCEPT ![n] = Prefix(log[n], i)]
    /\ match' = [l \in Node |-> IF l \in leaders \ {n} /\ term[l] = term[n]
                                THEN [match[l] EXCEPT ![n] = Max(@, Shared(disk'[n], log[l]))] ELSE match[l]]
    /\ <<disk, match>>' # <<disk, match>> /\ UNCHANGED <<term, log, leaders, created, commit, committed>>

(* The leader's own copy counts only when it is durable. Its followers can be a majority without it. *)
Copied(l, n) == IF n = l THEN Len(disk[l]) ELSE match[l][n]

Commit(l, Q) ==
    /\ l \in leaders
    /\ \E i \in (commit[term[l]] + 1)..Len(log[l]) :
        /\ log[l][i] = term[l] /\ \A n \in Q : Copied(l, n) >= i
        /\ commit' = [commit EXCEPT ![term[l]] = i]
        /\ committed' = committed \cup Entries(Prefix(log[l], i))
    /\ UNCHANGED <<term, log, disk, leaders, match, created>>

(* A follower commits up to an index that its leader has committed. A heartbeat has no term for that index, and after
   a repair an earlier acknowledgement proves nothing. So the log must end with an entry of the leader's term. *)
FollowCommit(n) ==
    /\ term[n] > 0 /\ Last(log[n])[2] = term[n]
    /\ committed' = committed \cup {e \in Entries(log[n]) : e[1] <= commit[term[n]]}
    /\ committed' # committed /\ UNCHANGED <<term, log, disk, leaders, match, created, commit>>

(* The node continues as a follower with the durable log s. *)
ResetTo(n, s) ==
    /\ log' = [log EXCEPT ![n] = s] /\ disk' = [disk EXCEPT ![n] = s]
    /\ leaders' = leaders \ {n} /\ match' = [match EXCEPT ![n] = NoMatch]
    /\ UNCHANGED <<term, created, commit, committed>>

(* A leader can lose entries that its followers have. So it never leads the same term again. *)
Crash(n) == (n \in leaders \/ log[n] # disk[n]) /\ ResetTo(n, disk[n])

RaftNext == \E n \in Node :
    \/ \E Q \in Majorities(Node) : Elect(n, Q) \/ Commit(n, Q)
    \/ \E t \in Terms : AdoptTerm(n, t)
    \/ Propose(n) \/ Receive(n) \/ Sync(n) \/ FollowCommit(n) \/ Crash(n)

FewWriters == Cardinality({n \in Node : log[n] # disk[n]}) <= MaxWriting
AnyNode == Permutations(Node)
-----------------------------------------------------------------------------
LogMatching == \A n \in Node : log[n] = <<>> \/ Entries(log[n]) \subseteq Entries(created[Last(log[n])[2]])

LeaderCompleteness == \A t, u \in Terms : t < u => Shared(created[t], created[u]) >= commit[t]

OneHistory == \A a, b \in committed : a[1] = b[1] => a = b

CommittedIsDurable == \E Q \in Majorities(Node) : \A n \in Q : committed \subseteq Entries(disk[n])
=============================================================================
