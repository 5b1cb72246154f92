------------------------------- MODULE Quorum -------------------------------
(* One exclusive lock on several independent Redis nodes: a majority grants it, and nodes may restart without their *)
(* data. A claim offers a token to the nodes. Each node may accept it at any time, in one atomic script execution.  *)
(*                                                                                                                  *)
(* This model has a clock, the nodes' clock, because leases and restarts depend on time. Client clocks are skewed:  *)
(* clients offer the smallest or the greatest token that nodes accept at the time of the request.                   *)
EXTENDS Integers, FiniteSets, TLC
CONSTANTS
  Clients, Nodes,
  End,          \* the time at which the model stops
  Lease,        \* the lease time
  Window,       \* maximum difference between a token and a node's clock
  Restarts,     \* maximum number of restarts with data loss
  Pause,        \* how long a restarted node does not vote
  (* Variants. The first value of each is implemented. *)
  Token,        \* "offered": by the client, and greater than all that the node has accepted
                \* "counted": by each node, and the greatest wins
  Proof,        \* "watched": a node votes again once it has been observed for the pause
                \* "uptime": once its own clock says that the pause has elapsed
  From          \* "request": a lease is counted from its request;  "reply": from the last reply
VARIABLES
  now, restarts,
  last, holder, ends, back,  \* nodes: greatest accepted token; holder; lease expiry; when the node votes again
  pc, token, since, votes,   \* clients: idle, requests or holds; token; lease start; nodes that voted for it
  seen                       \* the greatest granted token
vars == <<now, restarts, last, holder, ends, back, pc, token, since, votes, seen>>
node == <<last, holder, ends, back>>
client == <<pc, token, since, votes>>

Nobody == "nobody"
Symmetry == Permutations(Clients) \union Permutations(Nodes)
IsMajority(set) == 2 * Cardinality(set) > Cardinality(Nodes)
Max(a, b) == IF a > b THEN a ELSE b
Near(t) == t >= now - Window /\ t <= now + Window
Relies(c) == pc[c] = "holds" /\ now < since[c] + Lease
CanVote(n) == back[n] = 0

Init == /\ now = 1 /\ restarts = 0 /\ seen = 0
        /\ last = [n \in Nodes |-> 0] /\ holder = [n \in Nodes |-> Nobody] /\ ends = [n \in Nodes |-> 0]
        /\ back = [n \in Nodes |-> 0]
        /\ pc = [c \in Clients |-> "idle"] /\ token = [c \in Clients |-> 0] /\ since = [c \in Clients |-> 0]
        /\ votes = [c \in Clients |-> {}]

(* Expired values are reset, so that states that differ only in them are merged. *)
Tick == /\ now < End /\ now' = now + 1
        /\ holder' = [n \in Nodes |-> IF ends[n] <= now' THEN Nobody ELSE holder[n]]
        /\ ends' = [n \in Nodes |-> IF ends[n] <= now' THEN 0 ELSE ends[n]]
        /\ back' = [n \in Nodes |-> IF back[n] <= now' THEN 0 ELSE back[n]]
        /\ LET expired == {c \in Clients : pc[c] = "holds" /\ since[c] + Lease <= now'}
           IN /\ pc' = [c \in Clients |-> IF c \in expired THEN "idle" ELSE pc[c]]
              /\ token' = [c \in Clients |-> IF c \in expired THEN 0 ELSE token[c]]
              /\ since' = [c \in Clients |-> IF c \in expired THEN 0 ELSE since[c]]
              /\ votes' = [c \in Clients |-> IF c \in expired THEN {} ELSE votes[c]]
        /\ UNCHANGED <<restarts, last, seen>>

Request(c) == /\ pc[c] = "idle"
              /\ \E t \in (IF Token = "counted" THEN {0} ELSE {now - Window, now + Window}) : token' = [token EXCEPT ![c] = t]
              /\ pc' = [pc EXCEPT ![c] = "requests"] /\ since' = [since EXCEPT ![c] = now]
              /\ UNCHANGED <<now, restarts, node, votes, seen>>

Vote(c, n) == /\ pc[c] = "requests" /\ n \notin votes[c] /\ CanVote(n) /\ holder[n] = Nobody
              /\ IF Token = "counted"
                 THEN /\ last' = [last EXCEPT ![n] = @ + 1]
                      /\ token' = [token EXCEPT ![c] = Max(@, last[n] + 1)]
                 ELSE /\ token[c] > last[n] /\ Near(token[c])
                      /\ last' = [last EXCEPT ![n] = token[c]]
                      /\ UNCHANGED token
              /\ holder' = [holder EXCEPT ![n] = c] /\ ends' = [ends EXCEPT ![n] = now + Lease]
              /\ votes' = [votes EXCEPT ![c] = @ \union {n}]
              /\ UNCHANGED <<now, restarts, back, pc, since, seen>>

Grant(c) == /\ pc[c] = "requests" /\ IsMajority(votes[c])
            /\ From = "reply" \/ now < since[c] + Lease
            /\ pc' = [pc EXCEPT ![c] = "holds"] /\ seen' = Max(seen, token[c])
            /\ since' = IF From = "reply" THEN [since EXCEPT ![c] = now] ELSE since
            /\ UNCHANGED <<now, restarts, node, token, votes>>

(* Renewal needs a majority that still has the lease. Free nodes without the lease may have it restored. *)
Renew(c) == /\ Relies(c) /\ now > since[c]
            /\ LET known == {n \in votes[c] : holder[n] = c /\ CanVote(n)}
               IN /\ IsMajority(known)
                  /\ \E more \in {{}, {n \in Nodes : holder[n] = Nobody /\ CanVote(n)}} :
                       /\ holder' = [n \in Nodes |-> IF n \in more THEN c ELSE holder[n]]
                       /\ ends' = [n \in Nodes |-> IF n \in known \union more THEN now + Lease ELSE ends[n]]
                       /\ last' = [n \in Nodes |-> IF n \in more THEN Max(last[n], token[c]) ELSE last[n]]
                       /\ votes' = [votes EXCEPT ![c] = @ \union more]
            /\ since' = [since EXCEPT ![c] = now]
            /\ UNCHANGED <<now, restarts, back, pc, token, seen>>

(* The client releases the lock, gives up or crashes. Entries that it does not remove expire. *)
Leave(c) == /\ pc[c] # "idle" /\ pc' = [pc EXCEPT ![c] = "idle"]
            /\ \E left \in {{}, {n \in Nodes : holder[n] = c}} :
                 /\ holder' = [n \in Nodes |-> IF n \in left THEN Nobody ELSE holder[n]]
                 /\ ends' = [n \in Nodes |-> IF n \in left THEN 0 ELSE ends[n]]
            /\ token' = [token EXCEPT ![c] = 0] /\ since' = [since EXCEPT ![c] = 0] /\ votes' = [votes EXCEPT ![c] = {}]
            /\ UNCHANGED <<now, restarts, last, back, seen>>

Restart(n) == /\ restarts < Restarts /\ restarts' = restarts + 1
              /\ last' = [last EXCEPT ![n] = 0] /\ holder' = [holder EXCEPT ![n] = Nobody] /\ ends' = [ends EXCEPT ![n] = 0]
              /\ back' = [back EXCEPT ![n] = IF Pause = 0 THEN 0 ELSE now + Pause]
              /\ UNCHANGED <<now, client, seen>>

(* A machine may boot with a clock that is behind and correct it while the node runs. That inflates the node's *)
(* uptime, but does not affect an observer.                                                                    *)
SetClock(n) == /\ Proof = "uptime" /\ ~CanVote(n)
               /\ back' = [back EXCEPT ![n] = 0]
               /\ UNCHANGED <<now, restarts, last, holder, ends, client, seen>>

Next == \/ Tick
        \/ \E c \in Clients : Request(c) \/ Grant(c) \/ Renew(c) \/ Leave(c) \/ \E n \in Nodes : Vote(c, n)
        \/ \E n \in Nodes : Restart(n) \/ SetClock(n)
Spec == Init /\ [][Next]_vars

(* At most one client relies on the lock. *)
OneHolder == \A c, d \in Clients : Relies(c) /\ Relies(d) => c = d
(* Each grant has a greater token than all before. *)
TokensGrow == [][\A c \in Clients : pc[c] = "requests" /\ pc'[c] = "holds" => token[c] > seen]_vars
=============================================================================
