------------------------------ MODULE HandOff ------------------------------
(* One exclusive lock in Redis and the clients that compete for it: how a free lock is handed to the first claim in  *)
(* the queue, and what can happen to requests, replies and notifications in flight.                                  *)
(*                                                                                                                   *)
(* Each script execution is one step. Requests, replies and notifications are sets: anything in flight may arrive in *)
(* any order, at any time, or never. A client is one process with one command connection and one inbox (its pub/sub  *)
(* connection). It makes claims one at a time, each with a number that is never reused (its random holder ID).       *)
(*                                                                                                                   *)
(* There is no clock; two rules replace time. A grant may expire in the store at any step, but not while its holder  *)
(* relies on it, because the holder starts counting the lease no later than the store. A grant that expires while in *)
(* flight is marked as late, because its receiver could compute that.                                                *)
EXTENDS Integers, Sequences, FiniteSets, TLC
CONSTANTS
  Clients,
  Claims,       \* claims per client
  Crashes,      \* maximum number of process crashes
  Breaks,       \* maximum number of broken command connections
  InboxFaults,  \* maximum number of inboxes that break or are connected to the wrong server
  Overdue,      \* maximum number of grants that expire before the waiting client receives them
  Moves,        \* maximum number of migrations to a server with another clock (Redis Cluster)
  (* Variants. Unless noted, the first value of each is implemented; the others are rejected designs or are    *)
  (* needed for Redis Cluster.                                                                                 *)
  Accept,       \* "bounded": a notified grant is accepted unless it has expired (allowed for a peer, except in a Cluster)
                \* "arrival": its lease is counted from the notification's arrival
                \* "reply": a notification only triggers a retry, after any request in flight (implemented)
                \* "missed": like "reply", but a notification is ignored while a request is in flight
                \* "holder": the notified token is accepted if the store confirms that the claim holds the lock
  Poll,         \* "head": a retry advances the queue;  "self": it takes a free lock itself;  "never": no polling
  Subscribers,  \* "check": the subscription is checked before the grant
                \* "unknown": every client counts as subscribed (Redis Cluster)
                \* "undo": grant and notify, then undo the grant if the notification had no subscriber
  Tombstone,    \* "always": a claim that ends with an unanswered request leaves a tombstone
                \* "withdrawn": only if it never held the lock;  "none": never
  Unknown       \* "ignore": a notification without a waiter is ignored;  "return": its grant is released
VARIABLES
  owner, token, last, queue, listed,            \* store: current grant, greatest token so far, queued claims, clients
                                                \* that it considers subscribed
  req, stray, replies, msg, rel,                \* in flight: acquire requests, requests whose connection broke,
                                                \* replies, notifications, releases
  pc, n, mine, unsure, open, clock,             \* clients: idle, waits, holds or dead; claim number; accepted token;
                                                \* whether a reply was lost; whether the client considers its inbox
                                                \* connected; the server clock of the last reply
  crashes, breaks, inboxFaults, overdue, moves, \* fault counters; moves also identifies the store's current clock
  seen                                          \* the greatest token that any client has accepted
store == <<owner, token, last, queue, listed>>
net == <<req, stray, replies, msg, rel>>
client == <<pc, n, mine, unsure, open, clock>>
bounds == <<crashes, breaks, inboxFaults, overdue, moves>>
vars == <<store, net, client, bounds, seen>>

None == <<"nobody", 0>>
Id(c) == <<c, n[c]>>
Waits(x) == x[1] \in Clients /\ x = Id(x[1]) /\ pc[x[1]] = "waits"
Relies(c) == pc[c] = "holds"
InFlight(c) == Id(c) \in req \/ \E a \in replies : a.id = Id(c)
Unanswered(c) == InFlight(c) \/ unsure[c]
Queued(x) == \E i \in 1..Len(queue) : queue[i] = x
Without(q, x) == SelectSeq(q, LAMBDA y : y # x)

Init == /\ owner = None /\ token = 0 /\ last = 0 /\ queue = <<>> /\ listed = Clients
        /\ req = {} /\ stray = {} /\ replies = {} /\ msg = {} /\ rel = {}
        /\ pc = [c \in Clients |-> "idle"] /\ n = [c \in Clients |-> 0] /\ mine = [c \in Clients |-> 0]
        /\ unsure = [c \in Clients |-> FALSE] /\ open = [c \in Clients |-> TRUE]
        /\ clock = [c \in Clients |-> 0]
        /\ crashes = 0 /\ breaks = 0 /\ inboxFaults = 0 /\ overdue = 0 /\ moves = 0 /\ seen = 0

------------------------------------------------------------------------------
(* The scripts *)

Grant(x, t) == [id |-> x, tok |-> t, late |-> FALSE, clock |-> moves]
(* A notification reaches only a connected inbox, whether or not the store considers it subscribed. Notifications *)
(* that would be ignored on arrival are dropped immediately, here and below; that only reduces the state space.   *)
Notify(x, t) == IF open[x[1]] /\ (Waits(x) \/ Unknown = "return") THEN {Grant(x, t)} ELSE {}
Unread(c) == IF Unknown = "return" THEN msg ELSE {m \in msg : m.id[1] # c}

(* The last step of every script: a free lock goes to the first claim in q that has a subscriber, which is notified. *)
(* The caller needs no inbox, because it gets the reply. Earlier claims are skipped.                                 *)
Advance(own, q, caller) ==
  LET reachable(x) == x = caller \/ x[1] \in listed \/ Subscribers = "unknown"
      live == {i \in 1..Len(q) : reachable(q[i])}
      first == IF live = {} THEN Len(q) + 1 ELSE CHOOSE i \in live : \A j \in live : i <= j
      undone == IF Subscribers = "undo" THEN 1..(first - 1) ELSE {}
      t == last + Cardinality(undone) + 1
  IN IF own # None \/ q = <<>>
     THEN /\ owner' = own /\ queue' = q /\ token' = IF own = None THEN 0 ELSE token
          /\ UNCHANGED <<last, msg>>
     ELSE /\ owner' = IF live = {} THEN None ELSE q[first]
          /\ token' = IF live = {} THEN 0 ELSE t
          /\ last' = IF live = {} THEN t - 1 ELSE t
          /\ queue' = SubSeq(q, first + 1, Len(q))
          /\ msg' = msg \cup UNION {Notify(q[i], last + i) : i \in undone}
                        \cup (IF live = {} \/ q[first] = caller THEN {} ELSE Notify(q[first], t))

(* Executes an acquire request of claim x. A reply is sent if the connection is intact and the claim is still active. *)
Acquire(x, connected) ==
  LET replied == connected /\ x = Id(x[1]) /\ pc[x[1]] \in {"waits", "holds"}
      reply(t) == replies' = IF replied THEN replies \cup {Grant(x, t)} ELSE replies
      q == IF Queued(x) THEN queue ELSE Append(queue, x)
  IN /\ UNCHANGED <<listed, rel, client, bounds, seen>>
     /\ IF owner = x THEN UNCHANGED <<owner, token, last, queue, msg>> /\ reply(token)
        ELSE IF Poll = "self" /\ owner = None
        THEN /\ owner' = x /\ token' = last + 1 /\ last' = last + 1 /\ queue' = Without(queue, x)
             /\ UNCHANGED msg /\ reply(last + 1)
        ELSE Advance(owner, q, x) /\ reply(IF owner' = x THEN token' ELSE 0)
Serve(x) == x \in req /\ req' = req \ {x} /\ UNCHANGED stray /\ Acquire(x, TRUE)
ServeStray(x) == x \in stray /\ stray' = stray \ {x} /\ UNCHANGED req /\ Acquire(x, FALSE)

(* A tombstone is modelled by its effect: the ended claim sends no more requests, and those in flight are discarded. *)
ServeRelease(r) ==
  /\ r \in rel /\ rel' = rel \ {r}
  /\ IF r.tombstone THEN req' = req \ {r.id} /\ stray' = stray \ {r.id} ELSE UNCHANGED <<req, stray>>
  /\ Advance(IF owner = r.id THEN None ELSE owner, Without(queue, r.id), None)
  /\ UNCHANGED <<listed, replies, client, bounds, seen>>

------------------------------------------------------------------------------
(* The clients *)

Start(c) == /\ pc[c] = "idle" /\ n[c] < Claims /\ open[c]
            /\ n' = [n EXCEPT ![c] = @ + 1] /\ pc' = [pc EXCEPT ![c] = "waits"]
            /\ unsure' = [unsure EXCEPT ![c] = FALSE] /\ clock' = [clock EXCEPT ![c] = moves]
            /\ req' = req \cup {<<c, n[c] + 1>>}
            /\ UNCHANGED <<store, stray, replies, msg, rel, mine, open, bounds, seen>>

(* A waiter retries when the holder's lease should have expired, its inbox has reconnected, or its last request *)
(* failed.                                                                                                      *)
Retry(c) == /\ Poll # "never" /\ pc[c] = "waits" /\ ~InFlight(c) /\ req' = req \cup {Id(c)}
            /\ UNCHANGED <<store, stray, replies, msg, rel, client, bounds, seen>>

Hold(c, t) == /\ pc' = [pc EXCEPT ![c] = "holds"] /\ mine' = [mine EXCEPT ![c] = t]
              /\ seen' = IF t > seen THEN t ELSE seen
              /\ msg' = Unread(c) /\ UNCHANGED <<n, unsure, open, clock>>

End(c, tombstone) == /\ pc' = [pc EXCEPT ![c] = "idle"] /\ mine' = [mine EXCEPT ![c] = 0] /\ unsure' = [unsure EXCEPT ![c] = FALSE]
                     /\ rel' = rel \cup {[id |-> Id(c), tombstone |-> tombstone]}
                     /\ msg' = Unread(c) /\ replies' = {a \in replies : a.id[1] # c}
                     /\ UNCHANGED <<store, req, stray, n, open, clock, bounds, seen>>

ReceiveReply(a) ==
  LET c == a.id[1] IN
  /\ a \in replies
  /\ IF Waits(a.id) /\ a.late THEN End(c, Tombstone # "none" /\ unsure[c])
     ELSE /\ replies' = replies \ {a} /\ UNCHANGED <<store, req, stray, rel, bounds>>
          /\ IF Waits(a.id) /\ a.tok > 0 THEN Hold(c, a.tok)
             ELSE clock' = [clock EXCEPT ![c] = a.clock] /\ UNCHANGED <<pc, n, mine, unsure, open, msg, seen>>

(* Times from different server clocks are not comparable, so an expired grant may appear valid. *)
Accepted(m) == CASE Accept = "bounded" -> ~m.late \/ (m.clock # clock[m.id[1]] /\ ~InFlight(m.id[1]))
                 [] Accept = "holder" -> owner = m.id
                 [] OTHER -> Accept = "arrival"
(* A notification that overtakes the preceding reply is buffered until that reply arrives; here it stays in flight. *)
(* The same applies to a notification that will trigger a retry after that reply.                                   *)
Receive(m) ==
  LET c == m.id[1] IN
  /\ m \in msg /\ (Accept = "reply" => ~InFlight(c)) /\ UNCHANGED <<store, stray, replies, bounds>>
  /\ IF Waits(m.id) /\ Accepted(m) THEN Hold(c, m.tok) /\ UNCHANGED <<req, rel>>
     ELSE /\ msg' = msg \ {m} /\ UNCHANGED <<client, seen>>
          /\ req' = IF Waits(m.id) /\ Accept \in {"reply", "missed"} /\ ~InFlight(c) THEN req \cup {m.id} ELSE req
          /\ rel' = IF Unknown = "return" /\ ~Waits(m.id) THEN rel \cup {[id |-> m.id, tombstone |-> FALSE]} ELSE rel

(* The work is done, or the deadline has passed. *)
Release(c) == /\ pc[c] = "holds" /\ End(c, Tombstone = "always" /\ Unanswered(c))
(* Timeout, interrupt or cancellation. *)
Withdraw(c) == /\ pc[c] = "waits" /\ End(c, Tombstone # "none" /\ Unanswered(c))

------------------------------------------------------------------------------
(* Faults *)

Crash(c) == /\ pc[c] \in {"waits", "holds"} /\ crashes < Crashes /\ crashes' = crashes + 1
            /\ pc' = [pc EXCEPT ![c] = "dead"] /\ mine' = [mine EXCEPT ![c] = 0] /\ open' = [open EXCEPT ![c] = FALSE]
            /\ msg' = {m \in msg : m.id[1] # c} /\ replies' = {a \in replies : a.id[1] # c}
            /\ UNCHANGED <<store, req, stray, rel, n, unsure, clock, breaks, inboxFaults, overdue, moves, seen>>

(* The command connection is dropped with everything in flight on it. A request may already have been sent. *)
Break(c) == /\ pc[c] \in {"waits", "holds"} /\ InFlight(c) /\ breaks < Breaks /\ breaks' = breaks + 1
            /\ stray' = stray \cup (req \cap {Id(c)}) /\ req' = req \ {Id(c)}
            /\ replies' = {a \in replies : a.id # Id(c)} /\ unsure' = [unsure EXCEPT ![c] = TRUE]
            /\ UNCHANGED <<store, msg, rel, pc, n, mine, open, clock, crashes, inboxFaults, overdue, moves, seen>>

BreakInbox(c) == /\ pc[c] # "dead" /\ open[c] /\ inboxFaults < InboxFaults /\ inboxFaults' = inboxFaults + 1
                 /\ open' = [open EXCEPT ![c] = FALSE] /\ msg' = {m \in msg : m.id[1] # c}
                 /\ UNCHANGED <<store, req, stray, replies, rel, pc, n, mine, unsure, clock, crashes, breaks>>
                 /\ UNCHANGED <<overdue, moves, seen>>

(* The store notices that an inbox is closed, or the inbox is still connected to a server that was demoted to a *)
(* replica.                                                                                                     *)
Unlist(c) == /\ c \in listed /\ listed' = listed \ {c}
             /\ IF open[c] THEN inboxFaults < InboxFaults /\ inboxFaults' = inboxFaults + 1 ELSE UNCHANGED inboxFaults
             /\ UNCHANGED <<owner, token, last, queue, net, client, crashes, breaks, overdue, moves, seen>>

Reopen(c) == /\ pc[c] # "dead" /\ ~(open[c] /\ c \in listed)
             /\ open' = [open EXCEPT ![c] = TRUE] /\ listed' = listed \cup {c}
             /\ UNCHANGED <<owner, token, last, queue, net, pc, n, mine, unsure, clock, bounds, seen>>

(* A grant expires in the store. No script runs, and no client is notified. *)
Expire == /\ owner # None /\ ~(Relies(owner[1]) /\ Id(owner[1]) = owner /\ mine[owner[1]] = token)
          /\ IF Waits(owner) THEN overdue < Overdue /\ overdue' = overdue + 1 ELSE UNCHANGED overdue
          /\ owner' = None /\ token' = 0
          /\ LET mark(s) == {IF g.id = owner THEN [g EXCEPT !.late = TRUE] ELSE g : g \in s}
             IN msg' = mark(msg) /\ replies' = {IF a.tok > 0 THEN a ELSE [a EXCEPT !.late = FALSE] : a \in mark(replies)}
          /\ UNCHANGED <<last, queue, listed, req, stray, rel, client, crashes, breaks, inboxFaults, moves, seen>>

(* The queue entry of a claim that no longer waits expires at its own deadline. *)
Remove(x) == /\ Queued(x) /\ queue' = Without(queue, x)
             /\ UNCHANGED <<owner, token, last, listed, net, client, bounds, seen>>
Evict(x) == ~Waits(x) /\ Remove(x)

(* The lock's state migrates to another server, by whose clock any queued claim may appear expired. *)
Move == /\ moves < Moves /\ moves' = moves + 1
        /\ UNCHANGED <<store, net, client, crashes, breaks, inboxFaults, overdue, seen>>
EvictEarly(x) == moves > 0 /\ Remove(x)

------------------------------------------------------------------------------
Ids == {<<c, k>> : c \in Clients, k \in 1..Claims}
Of(c) == {<<c, k>> : k \in 1..Claims}
Next == \/ \E c \in Clients : \/ Start(c) \/ Retry(c) \/ Release(c) \/ Withdraw(c)
                              \/ Crash(c) \/ Break(c) \/ BreakInbox(c) \/ Unlist(c) \/ Reopen(c)
        \/ \E x \in Ids : Serve(x) \/ ServeStray(x) \/ Evict(x) \/ EvictEarly(x)
        \/ \E r \in rel : ServeRelease(r)
        \/ \E a \in replies : ReceiveReply(a)
        \/ \E m \in msg : Receive(m)
        \/ Expire \/ Move
Spec == Init /\ [][Next]_vars
(* Fairness: eventually servers reply, notifications on an intact connection arrive, holders finish, leases expire, *)
(* waiters retry and inboxes reconnect. Starts, crashes, breaks, withdrawals and the arrival of stray requests are  *)
(* optional.                                                                                                        *)
Fair == /\ WF_vars(Expire)
        /\ \A c \in Clients : /\ WF_vars(Retry(c)) /\ WF_vars(Release(c)) /\ WF_vars(Reopen(c))
                              /\ WF_vars(Unlist(c) /\ ~open[c])
                              /\ WF_vars(\E x \in Of(c) : Serve(x)) /\ WF_vars(\E x \in Of(c) : Evict(x))
                              /\ WF_vars(\E r \in rel : r.id[1] = c /\ ServeRelease(r))
                              /\ WF_vars(\E a \in replies : a.id[1] = c /\ ReceiveReply(a))
                              /\ WF_vars(\E m \in msg : m.id[1] = c /\ Receive(m))
FairSpec == Spec /\ Fair
Symmetry == Permutations(Clients)

------------------------------------------------------------------------------
(* Mutual exclusion: at most one client relies on the lock. *)
OneHolder == \A a, b \in Clients : Relies(a) /\ Relies(b) => a = b
(* A client that relies on the lock is its owner in the store, with the same token. *)
StoreAgrees == \A c \in Clients : Relies(c) => owner = Id(c) /\ token = mine[c]
(* A new holder's token is greater than all earlier ones. *)
TokensGrow == [][\A c \in Clients : pc'[c] = "holds" /\ pc[c] # "holds" => mine'[c] > seen]_vars
(* Once a claim has ended and its release has arrived, it neither owns the lock nor is queued. *)
NothingLeft == \A x \in Ids : x[2] <= n[x[1]] /\ (x # Id(x[1]) \/ pc[x[1]] = "idle") /\ ~(\E r \in rel : r.id = x)
                              => owner # x /\ ~Queued(x)
(* A free lock never stays unassigned while a client waits. *)
NotStuck == ~(/\ owner = None /\ (\E c \in Clients : pc[c] = "waits") /\ req = {} /\ replies = {} /\ msg = {} /\ rel = {}
              /\ ~(\E c \in Clients : ENABLED Retry(c)))
(* Every waiter eventually gets the lock, gives up or crashes. *)
Served == \A c \in Clients : pc[c] = "waits" ~> pc[c] # "waits"
(* When no client wants the lock any more, its state is eventually removed from the store. *)
Quiet == \A c \in Clients : pc[c] \in {"idle", "dead"}
CleanedUp == []<>(~Quiet \/ (owner = None /\ queue = <<>>))
==============================================================================
