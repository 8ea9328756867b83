--------------------------- MODULE snowflk_trace ---------------------------
\* Checks a trace of `snowflk sim run --tla` against raft.tla, one line after the other.
\*
\* Each trace line names an action of one server. This module takes that action of raft.tla and
\* compares the server's variables with the line's. Where the implementation differs from the
\* specification (docs/test/TRACES.md), it takes several actions for one line, or adds what raft.tla
\* lacks: loss of unsynced state, leaders that step down, and delayed sends.
\*
\* `snowflk sim tlc` writes the module snowflk_lines, which defines Servers and Lines. It also reads
\* what Report prints. If several arms of a CASE hold, TLC takes the first.

EXTENDS Integers, raft, snowflk_lines

VARIABLES
    at,     \* the number of the line that comes next
    part,   \* how many steps of that line are done
    known   \* per server: what it may send, and what must be durable

\* The trace position identifies a state, so TLC need not fingerprint the logs.
Position == <<at, part>>

----
\* Error reports. Each disables the step, which ends the check. Line numbers are offset by one for
\* the trace's header.

Report(name, sentence) ==
    /\ PrintT("snowflk: " \o ToString(at + 1) \o " " \o name \o " " \o sentence)
    /\ FALSE

Text(name, value) == IF name = "state" THEN value ELSE ToString(value)
EntryText(term) == IF term = -1 THEN "no entry" ELSE "an entry of term " \o ToString(term)

Of(i, name) == "server " \o ToString(i) \o "'s " \o name

\* The trace and raft.tla disagree on a variable's value.
Differs(i, name, given, wanted) ==
    Report(name, Of(i, name) \o " is " \o given \o ", but the specification gives " \o wanted)

\* The action is not enabled, because of this variable.
Barred(i, l, name, value) ==
    Report(name, Of(i, name) \o " is " \o Text(name, value)
                     \o ", so the specification has no " \o l.action)

\* The server sent a message that the specification does not allow.
Untrue(i, name, given, wanted) ==
    Report(name, "server " \o ToString(i) \o " sends " \o name \o " " \o ToString(given)
                     \o ", but the specification allows " \o ToString(wanted))

----
\* Logs. Only the terms of entries matter.

Entry(term) == [term |-> term, value |-> "entry"]
Entries(terms) == [k \in 1..Len(terms) |-> Entry(terms[k])]

\* Index 0 has term 0 in every log.
TermAt(xlog, index) ==
    IF index = 0 THEN 0 ELSE IF index <= Len(xlog) THEN xlog[index].term ELSE -1

IsPrefix(short, long) ==
    Len(short) <= Len(long) /\ \A k \in 1..Len(short) : short[k].term = long[k].term

\* The log after the line, if `xlog` is the log before it.
LogAfter(l, xlog) ==
    IF "logAdded" \in DOMAIN l
    THEN SubSeq(xlog, 1, Min({l.logKept, Len(xlog)})) \o Entries(l.logAdded)
    ELSE xlog

\* How many of `terms` follow `prev` in `xlog` without a gap.
Held(xlog, prev, terms) ==
    LET missing == {k \in 1..Len(terms) : TermAt(xlog, prev + k) /= terms[k]}
    IN IF missing = {} THEN Len(terms) ELSE Min(missing) - 1

----
\* Per-server history. A message may be sent late, but must have been valid when it was created. Any
\* state that a server has revealed in a message must survive a restart.

Nothing == [k \in {} |-> 0]

NewKnown == [started  |-> FALSE,
             asked    |-> Nothing,  \* term -> its RequestVote message
             votes    |-> Nothing,  \* term -> for whom it voted
             matches  |-> Nothing,  \* term -> up to where its log equals the leader's
             led      |-> Nothing,  \* term -> its log and commitIndex when that leadership ended
             commit   |-> 0,        \* the highest commitIndex before its last start
             earlier  |-> {},       \* logs before truncations that need not be on disk yet
             toldTerm |-> 0,        \* the highest term in a message that it sent
             toldVote |-> 0,        \* the highest term in which it sent its vote
             toldLog  |-> 0]        \* the last entry that it acknowledged, or counted as its own

Put(function, key, value) == (key :> value) @@ function
Get(function, key, other) == IF key \in DOMAIN function THEN function[key] ELSE other

\* Records a truncation caused by a conflict at `from`. A crash can bring the old log back until the
\* new one is durable.
Truncated(i, k, from) ==
    IF Len(log'[i]) >= Len(log[i]) THEN k
    ELSE [k EXCEPT !.toldLog = Min({@, from - 1}),
                   !.earlier =
                       IF \E old \in @ : old.from = from /\ IsPrefix(log[i], old.log) THEN @
                       ELSE {[during |-> currentTerm[i], from |-> from, log |-> log[i]]} \cup @]

\* The log up to `match` is on disk, and counts for a majority.
Stored(k, match) == [k EXCEPT !.toldLog = Max({@, match}),
                              !.earlier = {old \in @ : old.from > match}]

\* Updates history `k` with what any action can cause: a new vote, or loss of leadership.
Learned(i, k) ==
    LET same  == <<votedFor'[i], currentTerm'[i]>> = <<votedFor[i], currentTerm[i]>>
        voted == IF votedFor'[i] = Nil \/ same THEN k
                 ELSE [k EXCEPT !.votes = Put(@, currentTerm'[i], votedFor'[i])]
        over  == [log |-> log[i], commit |-> commitIndex[i]]
    IN IF state[i] = Leader /\ state'[i] /= Leader
       THEN [voted EXCEPT !.led = Put(@, currentTerm[i], over)]
       ELSE voted

----
\* Completing a trace line.

Same(i, name, given, wanted) == IF given = wanted THEN TRUE
                                ELSE Differs(i, name, Text(name, given), Text(name, wanted))

SameLog(i, given, wanted) ==
    IF given = wanted THEN TRUE
    ELSE LET k == Min({n \in 1..(Len(given) + Len(wanted)) : TermAt(given, n) /= TermAt(wanted, n)})
         IN Differs(i, "log[" \o ToString(k) \o "]",
                    EntryText(TermAt(given, k)), EntryText(TermAt(wanted, k)))

\* Checks that the server's new state matches the trace line, and advances to the next line.
Ends(i, l, given) ==
    /\ Same(i, "currentTerm", l.currentTerm, currentTerm'[i])
    /\ Same(i, "votedFor", l.votedFor, votedFor'[i])
    /\ Same(i, "state", l.state, state'[i])
    /\ SameLog(i, given, log'[i])
    /\ Same(i, "commitIndex", l.commitIndex, commitIndex'[i])
    /\ IF "votesGranted" \in DOMAIN l
       THEN Same(i, "votesGranted", l.votesGranted, votesGranted'[i]) ELSE TRUE
    /\ IF "matchIndex" \in DOMAIN l
       THEN Same(i, "matchIndex", l.matchIndex, [j \in 1..Len(l.matchIndex) |-> matchIndex'[i][j]])
       ELSE TRUE
    /\ at' = at + 1
    /\ part' = 0

\* Completes the trace line after its last action, and sets the server's history to `k`.
DoneKnowing(i, l, k) ==
    /\ UNCHANGED allLogs
    /\ Ends(i, l, LogAfter(l, log[i]))
    /\ known' = [known EXCEPT ![i] = Learned(i, k)]

Done(i, l) == DoneKnowing(i, l, known[i])

\* More actions follow for the same trace line.
Continues == UNCHANGED <<allLogs, at>> /\ part' = part + 1

GoesOn(i) ==
    /\ Continues
    /\ known' = [known EXCEPT ![i] = Learned(i, @)]

----
\* Lines with an action of raft.tla

TakeUpdateTerm(i, l) ==
    IF l.message.mterm <= currentTerm[i] THEN Barred(i, l, "currentTerm", currentTerm[i])
    ELSE UpdateTerm(i, l.from, l.message) /\ Done(i, l)

\* The server also votes for itself. raft.tla does that with messages.
TakeTimeout(i, l) ==
    LET own(type) == CHOOSE m \in DOMAIN messages : /\ m.mtype = type
                                                    /\ m.msource = i
                                                    /\ m.mdest = i
                                                    /\ m.mterm = currentTerm[i]
    IN CASE part = 0 -> IF state[i] = Leader THEN Barred(i, l, "state", state[i])
                        ELSE Timeout(i) /\ GoesOn(i)
         [] part = 1 -> RequestVote(i, i) /\ GoesOn(i)
         [] part = 2 ->
                LET m == own(RequestVoteRequest)
                IN /\ HandleRequestVoteRequest(i, i, m)
                   /\ Continues
                   /\ known' = [known EXCEPT ![i] =
                                    [Learned(i, @) EXCEPT !.asked = Put(@, m.mterm, m)]]
         [] part = 3 ->
                HandleRequestVoteResponse(i, i, own(RequestVoteResponse)) /\ Done(i, l)

TakeRequestVoteRequest(i, l) ==
    IF l.message.mterm > currentTerm[i] THEN Barred(i, l, "currentTerm", currentTerm[i])
    ELSE HandleRequestVoteRequest(i, l.from, l.message) /\ Done(i, l)

TakeRequestVoteResponse(i, l) ==
    IF l.message.mterm /= currentTerm[i] THEN Barred(i, l, "currentTerm", currentTerm[i])
    ELSE HandleRequestVoteResponse(i, l.from, l.message) /\ Done(i, l)

TakeBecomeLeader(i, l) ==
    CASE state[i] /= Candidate -> Barred(i, l, "state", state[i])
      [] votesGranted[i] \notin Quorum -> Barred(i, l, "votesGranted", votesGranted[i])
      [] OTHER -> BecomeLeader(i) /\ Done(i, l)

TakeClientRequest(i, l) ==
    IF state[i] /= Leader THEN Barred(i, l, "state", state[i])
    ELSE ClientRequest(i, "entry") /\ Done(i, l)

\* raft.tla handles at most one entry per message, so this simulates one message per missing entry
\* and a final empty one. A server that is short of space accepts only a prefix: the entries in its
\* log after this line.
TakeAppendEntriesRequest(i, l) ==
    LET m       == l.message
        logOk   == TermAt(log[i], m.mprevLogIndex) = m.mprevLogTerm
        taken   == Held(LogAfter(l, log[i]), m.mprevLogIndex, m.mentries)
        held    == Min({taken, Held(log[i], m.mprevLogIndex, m.mentries)})
        last(n) == m.mprevLogIndex + n
        one(n, terms, commit) ==
            [m EXCEPT !.mprevLogIndex = last(n),
                      !.mprevLogTerm  = IF n = 0 THEN @ ELSE m.mentries[n],
                      !.mentries      = Entries(terms),
                      !.mcommitIndex  = commit]
        \* Figure 2 caps commitIndex at the message's last entry. It never decreases.
        commit  == Max({commitIndex[i], Min({m.mcommitIndex, last(taken)})})
    IN CASE m.mterm /= currentTerm[i] -> Barred(i, l, "currentTerm", currentTerm[i])
         [] state[i] = Leader -> Barred(i, l, "state", state[i])
         [] state[i] = Candidate -> HandleAppendEntriesRequest(i, l.from, m) /\ GoesOn(i)
         [] ~logOk -> HandleAppendEntriesRequest(i, l.from, m) /\ Done(i, l)
         [] held < taken ->
                /\ HandleAppendEntriesRequest(i, l.from, one(held, <<m.mentries[held + 1]>>, 0))
                /\ Continues
                /\ known' = [known EXCEPT ![i] = Truncated(i, @, last(held + 1))]
         [] OTHER ->
                /\ HandleAppendEntriesRequest(i, l.from, one(taken, <<>>, commit))
                /\ DoneKnowing(i, l,
                       [known[i] EXCEPT !.matches =
                            Put(@, m.mterm, Max({Get(@, m.mterm, 0), last(taken)}))])

TakeAppendEntriesResponse(i, l) ==
    LET m == l.message
        \* matchIndex never decreases.
        best == [m EXCEPT !.mmatchIndex = Max({@, matchIndex[i][l.from]})]
    IN IF m.mterm /= currentTerm[i] THEN Barred(i, l, "currentTerm", currentTerm[i])
       ELSE HandleAppendEntriesResponse(i, l.from, best) /\ Done(i, l)

\* raft.tla commits the highest index that a majority has; a server may commit any index up to that.
\* If the majority includes the leader, the entry must be durable there.
TakeAdvanceCommitIndex(i, l) ==
    LET index  == l.commitIndex
        others == {j \in Server \ {i} : matchIndex[i][j] >= index}
        less   == /\ index > commitIndex[i]
                  /\ TermAt(log[i], index) = currentTerm[i]
                  /\ others \cup {i} \in Quorum
        knows  == IF others \in Quorum THEN known[i] ELSE Stored(known[i], index)
    IN IF state[i] /= Leader THEN Barred(i, l, "state", state[i])
       ELSE IF part = 0 /\ less THEN AdvanceCommitIndex(i) /\ GoesOn(i)
       ELSE IF part = 0 THEN AdvanceCommitIndex(i) /\ Done(i, l)
       ELSE /\ commitIndex' = [commitIndex EXCEPT ![i] = index]
            /\ UNCHANGED <<messages, serverVars, candidateVars, leaderVars, log>>
            /\ DoneKnowing(i, l, knows)

----
\* Lines that raft.tla has no action for

\* A scenario can give the server a term, a vote and a log. A server starts a second time if its
\* disk was replaced. Then its log is empty, and it votes in no term in which it may have voted.
TakeInit(i, l) ==
    LET k       == [NewKnown EXCEPT !.started = TRUE,
                                    !.votes = IF l.votedFor = Nil THEN Nothing
                                              ELSE l.currentTerm :> l.votedFor]
        free    == IF l.votedFor = i THEN l.currentTerm + 1 ELSE l.currentTerm
        isAgain == known[i].started
    IN IF isAgain /\ LogAfter(l, <<>>) /= <<>> THEN SameLog(i, LogAfter(l, <<>>), <<>>)
       ELSE IF isAgain /\ free <= known[i].toldVote
       THEN Differs(i, "currentTerm", ToString(l.currentTerm), ToString(known[i].toldVote))
       ELSE /\ currentTerm'    = [currentTerm EXCEPT ![i] = l.currentTerm]
            /\ votedFor'       = [votedFor EXCEPT ![i] = l.votedFor]
            /\ state'          = [state EXCEPT ![i] = Follower]
            /\ log'            = [log EXCEPT ![i] = LogAfter(l, <<>>)]
            /\ commitIndex'    = [commitIndex EXCEPT ![i] = l.commitIndex]
            /\ votesResponded' = [votesResponded EXCEPT ![i] = {}]
            /\ votesGranted'   = [votesGranted EXCEPT ![i] = {}]
            /\ UNCHANGED <<messages, allLogs, voterLog, leaderVars>>
            /\ Ends(i, l, LogAfter(l, <<>>))
            /\ known' = [known EXCEPT ![i] = k]

\* A restart in raft.tla keeps the term, vote and log, and resets commitIndex. Here, unsynced state
\* is lost too, and the persisted commitIndex is restored.
TakeRestart(i, l) ==
    LET k       == known[i]
        found   == LogAfter(l, log[i])
        voted   == Get(k.votes, l.currentTerm, Nil)
        \* A server that cannot recover its vote assumes that it voted for itself.
        mayVote == {i, voted} \cup (IF k.toldVote = l.currentTerm THEN {} ELSE {Nil})
        hadLog  == \/ IsPrefix(found, log[i])
                   \/ \E old \in k.earlier : IsPrefix(found, old.log)
        knows   == [k EXCEPT !.votes   = IF l.votedFor = Nil THEN @
                                         ELSE @ @@ (l.currentTerm :> l.votedFor),
                             !.matches = Nothing,
                             !.earlier = {},
                             !.toldLog = Min({@, Len(found)})]
    IN CASE part = 0 ->
                /\ Restart(i)
                /\ Continues
                /\ known' = [known EXCEPT ![i] =
                                 [Learned(i, @) EXCEPT !.commit = Max({@, commitIndex[i]})]]
         [] l.currentTerm > currentTerm[i] ->
                Differs(i, "currentTerm", ToString(l.currentTerm), ToString(currentTerm[i]))
         [] l.currentTerm < k.toldTerm ->
                Differs(i, "currentTerm", ToString(l.currentTerm), ToString(k.toldTerm))
         [] l.votedFor \notin mayVote ->
                Differs(i, "votedFor", ToString(l.votedFor), ToString(voted))
         [] Len(found) < k.toldLog \/ ~hadLog -> SameLog(i, found, log[i])
         [] l.commitIndex > k.commit ->
                Differs(i, "commitIndex", ToString(l.commitIndex), ToString(k.commit))
         [] OTHER ->
                /\ currentTerm' = [currentTerm EXCEPT ![i] = l.currentTerm]
                /\ votedFor'    = [votedFor EXCEPT ![i] = l.votedFor]
                /\ log'         = [log EXCEPT ![i] = found]
                /\ commitIndex' = [commitIndex EXCEPT ![i] = l.commitIndex]
                /\ UNCHANGED <<messages, allLogs, state, candidateVars, leaderVars>>
                /\ Ends(i, l, found)
                /\ known' = [known EXCEPT ![i] = knows]

\* A candidate or leader becomes a follower in its own term.
TakeStepDown(i, l) ==
    IF state[i] = Follower THEN Barred(i, l, "state", state[i])
    ELSE /\ state' = [state EXCEPT ![i] = Follower]
         /\ UNCHANGED <<messages, currentTerm, votedFor, candidateVars, leaderVars, logVars>>
         /\ Done(i, l)

----
\* Sent messages

\* Records that the server sent a message in this term.
Told(k, term) == [k EXCEPT !.toldTerm = Max({@, term}),
                           !.earlier  = {old \in @ : old.during >= term}]

ToldVote(k, term) == [Told(k, term) EXCEPT !.toldVote = Max({@, term})]

ToldLog(k, term, match, i) ==
    IF term /= currentTerm[i] THEN Told(k, term)
    ELSE Stored(Told(k, term), Min({match, Len(log[i])}))

\* Accepts a sent message. Also clears raft.tla's message bag and election history, which this
\* module does not need.
Leaves(i, k) ==
    /\ known' = [known EXCEPT ![i] = k]
    /\ at' = at + 1
    /\ part' = 0
    /\ messages' = Nothing
    /\ elections' = {}
    /\ UNCHANGED <<allLogs, serverVars, candidateVars, nextIndex, matchIndex, logVars>>

SendRequestVoteRequest(i, m, k) ==
    IF m.mterm \notin DOMAIN k.asked THEN Untrue(i, "mterm", m.mterm, currentTerm[i])
    ELSE LET made == k.asked[m.mterm]
         IN CASE m.mlastLogTerm /= made.mlastLogTerm ->
                     Untrue(i, "mlastLogTerm", m.mlastLogTerm, made.mlastLogTerm)
              [] m.mlastLogIndex /= made.mlastLogIndex ->
                     Untrue(i, "mlastLogIndex", m.mlastLogIndex, made.mlastLogIndex)
              [] OTHER -> Leaves(i, ToldVote(k, m.mterm))

SendRequestVoteResponse(i, m, k) ==
    CASE m.mterm > currentTerm[i] -> Untrue(i, "mterm", m.mterm, currentTerm[i])
      [] m.mvoteGranted /\ Get(k.votes, m.mterm, Nil) /= m.mdest ->
             Untrue(i, "mvoteGranted", TRUE, FALSE)
      [] OTHER -> Leaves(i, IF m.mvoteGranted THEN ToldVote(k, m.mterm) ELSE Told(k, m.mterm))

\* Checks the message against the log, ignoring nextIndex. It may carry several entries.
SendAppendEntriesRequest(i, m, k) ==
    LET leads == state[i] = Leader /\ m.mterm = currentTerm[i]
        then  == IF leads THEN [log |-> log[i], commit |-> commitIndex[i]] ELSE k.led[m.mterm]
        held  == Held(then.log, m.mprevLogIndex, m.mentries)
    IN IF ~leads /\ m.mterm \notin DOMAIN k.led THEN Untrue(i, "mterm", m.mterm, currentTerm[i])
       ELSE CASE TermAt(then.log, m.mprevLogIndex) /= m.mprevLogTerm ->
                     Untrue(i, "mprevLogTerm", m.mprevLogTerm, TermAt(then.log, m.mprevLogIndex))
              [] held < Len(m.mentries) ->
                     Untrue(i, "mentries", m.mentries, SubSeq(m.mentries, 1, held))
              [] m.mcommitIndex > then.commit ->
                     Untrue(i, "mcommitIndex", m.mcommitIndex, then.commit)
              [] OTHER -> Leaves(i, k)

SendAppendEntriesResponse(i, m, k) ==
    CASE m.mterm > currentTerm[i] -> Untrue(i, "mterm", m.mterm, currentTerm[i])
      [] m.msuccess /\ m.mmatchIndex > Get(k.matches, m.mterm, -1) ->
             Untrue(i, "mmatchIndex", m.mmatchIndex, Get(k.matches, m.mterm, 0))
      [] OTHER -> Leaves(i, IF m.msuccess THEN ToldLog(k, m.mterm, m.mmatchIndex, i)
                            ELSE Told(k, m.mterm))

TakeSend(i, m) ==
    \/ m.mtype = RequestVoteRequest    /\ SendRequestVoteRequest(i, m, known[i])
    \/ m.mtype = RequestVoteResponse   /\ SendRequestVoteResponse(i, m, known[i])
    \/ m.mtype = AppendEntriesRequest  /\ SendAppendEntriesRequest(i, m, known[i])
    \/ m.mtype = AppendEntriesResponse /\ SendAppendEntriesResponse(i, m, known[i])

----
TraceInit == /\ Init
             /\ at = 1
             /\ part = 0
             /\ known = [i \in Server |-> NewKnown]

Take(i, l) ==
    \/ l.action = "Init"                        /\ TakeInit(i, l)
    \/ l.action = "Restart"                     /\ TakeRestart(i, l)
    \/ l.action = "UpdateTerm"                  /\ TakeUpdateTerm(i, l)
    \/ l.action = "Timeout"                     /\ TakeTimeout(i, l)
    \/ l.action = "HandleRequestVoteRequest"    /\ TakeRequestVoteRequest(i, l)
    \/ l.action = "HandleRequestVoteResponse"   /\ TakeRequestVoteResponse(i, l)
    \/ l.action = "BecomeLeader"                /\ TakeBecomeLeader(i, l)
    \/ l.action = "ClientRequest"               /\ TakeClientRequest(i, l)
    \/ l.action = "HandleAppendEntriesRequest"  /\ TakeAppendEntriesRequest(i, l)
    \/ l.action = "HandleAppendEntriesResponse" /\ TakeAppendEntriesResponse(i, l)
    \/ l.action = "AdvanceCommitIndex"          /\ TakeAdvanceCommitIndex(i, l)
    \/ l.action = "StepDown"                    /\ TakeStepDown(i, l)
    \/ l.action = "Send"                        /\ TakeSend(i, l.message)

TraceNext ==
    IF at > Len(Lines) THEN Report("", "accepted")
    ELSE LET l == Lines[at]
             i == l.server
         IN IF part = 0 /\ "logKept" \in DOMAIN l /\ l.logKept > Len(log[i])
            THEN Differs(i, "log[" \o ToString(l.logKept) \o "]", "an entry", "no entry")
            ELSE Take(i, l)

=============================================================================
