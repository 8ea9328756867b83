// Your Raft. The comments follow Figure 2 of the paper, and name the stage that needs each step.
// Go gives the keys of a map in a random order, so never send in a loop over one.
package main

import (
	"encoding/json"
	"fmt"
)

// Message has the fields of all four messages. Add those that you need.
type Message struct {
	Term int
}

type MyRaft struct {
	*Node
}

func (r *MyRaft) step(in Input) {
	switch in.Type {
	case "start":
		r.WakeIn(r.ElectionTimeout())
	case "timeout":
		fmt.Println("the timer has fired, and nothing happens yet")
		// To do for elections: A follower or candidate begins the next term, votes for itself,
		// resets its timer, and sends request_vote to all. A single node wins at once.
		// To do for elections: A leader sends append_entries to all, and wakes after a heartbeat
		// interval.
		// A message goes like this: r.Send(peer, "request_vote", Message{Term: r.Term})
	case "message":
		var m Message
		must(json.Unmarshal(in.Body, &m))
		r.onMessage(in.From, in.Name, m)
	case "proposal":
		// To do for replication: Append the command, and send it. A single node commits it at
		// once.
		// To do for crashes: After each change of the log, call r.StoreLog() with the first index
		// that has changed.
	}
}

func (r *MyRaft) onMessage(from int, name string, m Message) {
	// To do for elections: If the message has a later term, take that term, forget the vote,
	// and become a follower with an election timer.
	// To do for crashes: After each change of the term or the vote, call r.StoreVote().
	switch name {
	case "request_vote":
		// To do for elections: Refuse an earlier term. Grant one vote in a term, and then reset
		// the timer.
		// To do for replication: Refuse a candidate whose log is behind yours.
	case "request_vote_reply":
		// To do for elections: Count each voter of this term once. With a majority, lead and send
		// heartbeats.
		// To do for replication: A new leader sets nextIndex and matchIndex anew.
	case "append_entries":
		// To do for elections: Refuse an earlier term. Otherwise follow the sender, and reset the
		// timer.
		// To do for replication: Refuse if you lack the entry before the new ones. Remove entries
		// from a conflict on, append the new ones, and take the leader's commit index up to the
		// last new entry.
	case "append_entries_reply":
		// To do for replication: Move nextIndex and matchIndex. Commit an entry of this term that
		// a majority has.
		// To do for everything: A message may come late, or twice.
	}
}

func main() {
	Serve([]string{"request_vote", "request_vote_reply", "append_entries", "append_entries_reply"},
		func(n *Node) func(Input) { return (&MyRaft{Node: n}).step })
}
