---------------------------- MODULE LocalHandOff ----------------------------
(* The local queue of an instance, on top of one claim in the store. The instance's callers wait in this queue and  *)
(* share the claim. Its grant includes a range of tokens. A released lease is handed to the next local caller, with *)
(* the next token of the range, before the lock returns to the store.                                               *)
(*                                                                                                                  *)
(* The store behaves as module HandOff shows: it is FIFO, and a grant may be delayed and may expire before it       *)
(* arrives. As in that module, there is no clock: a grant does not expire in the store while a caller relies on its *)
(* lease.                                                                                                           *)
EXTENDS Integers, Sequences, FiniteSets
CONSTANTS
  Instances,    \* number of competing instances
  FirstCallers, \* number of callers in the first instance
  OtherCallers, \* number of callers in each other instance
  Calls,        \* calls per caller; 0 = unlimited, in which case tokens are not modelled
  Range,        \* tokens per grant
  Limit,        \* maximum number of local hand-offs per grant
  Crashes,      \* maximum number of instance crashes
  Overdue,      \* maximum number of grants that expire before their instance receives them
  (* Variants. The first value of each is implemented; the others are deliberately broken. *)
  Eligible,     \* "held": only a valid lease is handed off;  "expired": also one whose deadline has passed
  Number,       \* "next": the successor gets a new token;  "same": it reuses the previous token
  End,          \* "first": a lease ends before its successor is created;  "after": it ends afterwards
  To,           \* "waiting": a lease goes to the first caller that still waits;  "first": to the first in the queue
  Turns         \* "limited": after Limit hand-offs the lock returns to the store
                \* "unlimited": it stays while there are tokens
VARIABLES
  owner, last, queue,   \* store: the claim that holds the lock, the last issued token, queued claims
  msg, rel,             \* in flight: grants, releases
  alive, claim, line,   \* instances: whether running; the claim waiting in the store; the local queue
  pc, obj, calls,       \* callers: out, waits, left, holds, ghost, lost or dead; current lease; calls made
  crashes, overdue,
  seen, bypassed        \* the greatest accepted token; hand-offs since the head of the store's queue last changed
store == <<owner, last, queue>>
instance == <<alive, claim, line>>
caller == <<pc, obj, calls>>
bounds == <<crashes, overdue>>
vars == <<store, msg, rel, instance, caller, bounds, seen, bypassed>>

I == 1..Instances
Callers == {<<i, j>> : i \in I, j \in 1..FirstCallers} \ {<<i, j>> : i \in 2..Instances, j \in (OtherCallers + 1)..FirstCallers}
Of(i) == {c \in Callers : c[1] = i}
None == <<0, 0>>
Nothing == [claim |-> None, token |-> 0, passes |-> 0]
(* Whether the engine considers the caller's lease valid and renews it. A ghost's lease is never released. *)
Relies(c) == pc[c] \in {"holds", "ghost"}
HeldLocally(i) == \E c \in Of(i) : Relies(c)
Without(q, x) == SelectSeq(q, LAMBDA y : y # x)
Waiting(q) == SelectSeq(q, LAMBDA c : pc[c] = "waits")

(* Holder IDs are random. The model reuses a number once nothing refers to it. *)
Known(x) == \/ x = owner \/ x \in rel \/ x = claim[x[1]] \/ (\E m \in msg : m.id = x) \/ \E c \in Callers : obj[c].claim = x
            \/ \E n \in 1..Len(queue) : queue[n] = x
New(i) == LET free == {n \in 1..(2 * FirstCallers + 4) : ~Known(<<i, n>>)} IN <<i, CHOOSE n \in free : \A m \in free : n <= m>>

Init == /\ owner = None /\ last = 0 /\ queue = <<>> /\ msg = {} /\ rel = {}
        /\ alive = [i \in I |-> TRUE] /\ claim = [i \in I |-> None] /\ line = [i \in I |-> <<>>]
        /\ pc = [c \in Callers |-> "out"] /\ obj = [c \in Callers |-> Nothing] /\ calls = [c \in Callers |-> 0]
        /\ crashes = 0 /\ overdue = 0 /\ seen = 0 /\ bypassed = 0

------------------------------------------------------------------------------
(* The store *)

Head1(q) == IF q = <<>> THEN None ELSE q[1]
Queue(q) == queue' = q /\ bypassed' = (IF Head1(q) = Head1(queue) THEN bypassed ELSE 0)

Grant == /\ owner = None /\ queue # <<>>
         /\ owner' = Head(queue) /\ Queue(Tail(queue)) /\ last' = IF Calls = 0 THEN 0 ELSE last + Range
         /\ msg' = msg \cup {[id |-> Head(queue), token |-> IF Calls = 0 THEN 0 ELSE last + 1, late |-> FALSE]}
         /\ UNCHANGED <<rel, instance, caller, bounds, seen>>

ServeRelease(x) == /\ x \in rel /\ rel' = rel \ {x}
                   /\ Queue(Without(queue, x))
                   /\ owner' = IF owner = x THEN None ELSE owner
                   /\ UNCHANGED <<last, msg, instance, caller, bounds, seen>>

InUse(x) == \E c \in Callers : Relies(c) /\ obj[c].claim = x
Expire == /\ owner # None /\ ~InUse(owner)
          /\ IF claim[owner[1]] = owner THEN overdue < Overdue /\ overdue' = overdue + 1 ELSE UNCHANGED overdue
          /\ owner' = None /\ msg' = {IF m.id = owner THEN [m EXCEPT !.late = TRUE] ELSE m : m \in msg}
          /\ UNCHANGED <<last, queue, rel, instance, caller, crashes, seen, bypassed>>

(* The claim of a crashed instance is eventually removed from the queue. *)
Evict(i) == /\ ~alive[i] /\ Queue(SelectSeq(queue, LAMBDA x : x[1] # i)) /\ queue' # queue
            /\ UNCHANGED <<owner, last, msg, rel, instance, caller, bounds, seen>>

------------------------------------------------------------------------------
(* The callers and their queue *)

Call(c) == /\ pc[c] = "out" /\ alive[c[1]] /\ (Calls = 0 \/ calls[c] < Calls)
           /\ calls' = [calls EXCEPT ![c] = IF Calls = 0 THEN 0 ELSE @ + 1]
           /\ pc' = [pc EXCEPT ![c] = "waits"] /\ line' = [line EXCEPT ![c[1]] = Append(@, c)]
           /\ UNCHANGED <<store, msg, rel, alive, claim, obj, bounds, seen, bypassed>>

(* While local callers wait, their instance submits a claim to the store: at the latest when it no longer holds the *)
(* lock, and as soon as the time limit for hand-offs has elapsed, which can happen at any step.                     *)
Enqueue(i) == /\ alive[i] /\ claim[i] = None /\ line[i] # <<>>
              /\ claim' = [claim EXCEPT ![i] = New(i)] /\ Queue(Append(queue, New(i)))
              /\ UNCHANGED <<owner, last, msg, rel, alive, line, caller, bounds, seen>>

(* Timeout, interrupt or cancellation: the caller gives up first and leaves the queue in a later step. The last *)
(* caller to leave withdraws the claim.                                                                         *)
GiveUp(c) == /\ pc[c] = "waits" /\ pc' = [pc EXCEPT ![c] = "left"]
             /\ UNCHANGED <<store, msg, rel, instance, obj, calls, bounds, seen, bypassed>>
Leave(c) == LET i == c[1]  last1 == Without(line[i], c) = <<>> /\ claim[i] # None IN
            /\ pc[c] = "left" /\ pc' = [pc EXCEPT ![c] = "out"] /\ line' = [line EXCEPT ![i] = Without(@, c)]
            /\ rel' = IF last1 THEN rel \cup {claim[i]} ELSE rel
            /\ claim' = IF last1 THEN [claim EXCEPT ![i] = None] ELSE claim
            /\ UNCHANGED <<store, msg, alive, obj, calls, bounds, seen, bypassed>>

(* The callers that may get the lease, and the local queue that remains afterwards. *)
Candidates(i) == IF To = "waiting" THEN Waiting(line[i]) ELSE line[i]
Behind(i) == LET n == CHOOSE n \in 1..Len(line[i]) : line[i][n] = Head(Candidates(i)) IN SubSeq(line[i], n + 1, Len(line[i]))
Give(c, lease, states, leases) ==
  /\ pc' = [states EXCEPT ![c] = IF pc[c] = "waits" THEN "holds" ELSE "ghost"] /\ obj' = [leases EXCEPT ![c] = lease]
  /\ line' = [line EXCEPT ![c[1]] = Behind(c[1])]
  /\ seen' = IF lease.token > seen THEN lease.token ELSE seen

(* A grant that has expired or has no waiter is released. *)
Granted(i, m) ==
  /\ m \in msg /\ m.id[1] = i /\ alive[i] /\ msg' = msg \ {m} /\ UNCHANGED <<store, alive, calls, bounds, bypassed>>
  /\ IF m.id # claim[i] THEN UNCHANGED <<rel, claim, line, pc, obj, seen>>
     ELSE /\ claim' = [claim EXCEPT ![i] = None]
          /\ IF m.late \/ Candidates(i) = <<>>
             THEN /\ rel' = rel \cup {m.id} /\ line' = [line EXCEPT ![i] = Candidates(i)]
                  /\ UNCHANGED <<pc, obj, seen>>
             ELSE UNCHANGED rel /\ Give(Head(Candidates(i)), [claim |-> m.id, token |-> m.token, passes |-> 0], pc, obj)

MayPass(c) == /\ pc[c] = "holds" \/ (Eligible = "expired" /\ pc[c] = "lost")
              /\ obj[c].passes < Range - 1 /\ (Turns = "limited" => obj[c].passes < Limit)
              /\ claim[c[1]] = None /\ Candidates(c[1]) # <<>>
(* The work is done. *)
Release(c) ==
  /\ pc[c] \in {"holds", "lost"} /\ UNCHANGED <<store, msg, alive, claim, calls, bounds>>
  /\ IF MayPass(c)
     THEN LET lease == [claim |-> obj[c].claim,
                        token |-> IF Calls = 0 THEN 0 ELSE IF Number = "next" THEN obj[c].token + 1 ELSE obj[c].token,
                        passes |-> IF Calls = 0 /\ Turns = "unlimited" THEN 0 ELSE obj[c].passes + 1]
          IN /\ IF End = "after" THEN Give(Head(Candidates(c[1])), lease, pc, obj)
                ELSE Give(Head(Candidates(c[1])), lease, [pc EXCEPT ![c] = "out"], [obj EXCEPT ![c] = Nothing])
             /\ bypassed' = (IF queue = <<>> \/ Calls = 0 THEN 0 ELSE bypassed + 1)
             /\ UNCHANGED rel
     ELSE /\ rel' = IF pc[c] = "holds" THEN rel \cup {obj[c].claim} ELSE rel
          /\ pc' = [pc EXCEPT ![c] = "out"] /\ obj' = [obj EXCEPT ![c] = Nothing] /\ UNCHANGED <<line, seen, bypassed>>

(* The deadline passes or the store rejects a renewal: the lease is lost, and a release is sent. The caller's later *)
(* actions matter only in the variant that hands off expired leases.                                                *)
Lose(c) == /\ Relies(c) /\ rel' = rel \cup {obj[c].claim}
           /\ IF Eligible = "expired" /\ pc[c] = "holds" THEN pc' = [pc EXCEPT ![c] = "lost"] /\ UNCHANGED obj
              ELSE pc' = [pc EXCEPT ![c] = "out"] /\ obj' = [obj EXCEPT ![c] = Nothing]
           /\ UNCHANGED <<store, msg, instance, calls, bounds, seen, bypassed>>

Crash(i) == /\ alive[i] /\ crashes < Crashes /\ crashes' = crashes + 1 /\ alive' = [alive EXCEPT ![i] = FALSE]
            /\ pc' = [c \in Callers |-> IF c[1] = i THEN "dead" ELSE pc[c]]
            /\ obj' = [c \in Callers |-> IF c[1] = i THEN Nothing ELSE obj[c]]
            /\ claim' = [claim EXCEPT ![i] = None] /\ line' = [line EXCEPT ![i] = <<>>]
            /\ msg' = {m \in msg : m.id[1] # i}
            /\ UNCHANGED <<store, rel, calls, overdue, seen, bypassed>>

------------------------------------------------------------------------------
Next == \/ Grant \/ Expire \/ \E x \in rel : ServeRelease(x)
        \/ \E i \in I : Enqueue(i) \/ Crash(i) \/ Evict(i) \/ \E m \in msg : Granted(i, m)
        \/ \E c \in Callers : Call(c) \/ GiveUp(c) \/ Leave(c) \/ Release(c) \/ Lose(c)
Spec == Init /\ [][Next]_vars
(* Fairness: the steps that must eventually happen. Calls, giving up, lease losses and crashes are optional. *)
Fair == /\ WF_vars(Grant) /\ WF_vars(Expire) /\ WF_vars(\E x \in rel : ServeRelease(x))
        /\ \A i \in I : /\ WF_vars(~HeldLocally(i) /\ Enqueue(i)) /\ WF_vars(Evict(i))
                        /\ WF_vars(\E m \in msg : Granted(i, m))
        /\ \A c \in Callers : WF_vars(Leave(c)) /\ WF_vars(Release(c))
FairSpec == Spec /\ Fair
(* No faults, and callers keep calling: any starvation here is caused by unfair hand-offs. *)
FaultFree == Grant \/ (\E x \in rel : ServeRelease(x)) \/ (\E i \in I : Enqueue(i) \/ \E m \in msg : Granted(i, m))
                   \/ \E c \in Callers : Call(c) \/ Release(c)
FaultFreeSpec == Init /\ [][FaultFree]_vars /\ Fair

------------------------------------------------------------------------------
(* Mutual exclusion across instances: at most one caller relies on the lock, and its claim is the owner in the store. *)
OneHolder == \A a, b \in Callers : Relies(a) /\ Relies(b) => a = b
StoreAgrees == \A c \in Callers : Relies(c) => owner = obj[c].claim
(* A new lease has a greater token than all earlier ones, in any instance. *)
TokensGrow == [][\A c \in Callers : ~Relies(c) /\ Relies(c)' => obj'[c].token > seen]_vars
(* No token exceeds the range that the store has reserved. *)
InRange == \A c \in Callers : Relies(c) => obj[c].token <= last
(* Only a waiting caller gets a lease, never one that has given up or already had its lease. *)
OnlyWaiters == [][\A c \in Callers : ~Relies(c) /\ Relies(c)' => pc[c] = "waits"]_vars
(* At most Limit local callers overtake the first claim in the store's queue. *)
BoundedBypass == bypassed <= Limit
(* No caller is left waiting in a state where nothing can serve it. *)
NotStuck == ~(/\ owner = None /\ queue = <<>> /\ msg = {} /\ rel = {}
              /\ \E c \in Callers : pc[c] = "waits" /\ ~ENABLED Enqueue(c[1]))
(* Every waiter eventually gets the lock, gives up or crashes. *)
Served == \A c \in Callers : pc[c] = "waits" ~> pc[c] # "waits"
==============================================================================
