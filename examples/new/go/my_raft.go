// Your Raft. The comments follow Figure 2 of the paper, and name the stage that needs each step.
// Go randomizes map iteration order, so never send messages while ranging over a map.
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
		// Exercise (stage "elections"): A follower or candidate increments its term, votes
		// for itself, resets its timer, and sends request_vote to all. A single node wins
		// at once.
		// Exercise (stage "elections"): A leader sends append_entries to all, and sets its
		// timer to the heartbeat interval. To send a message: r.Send(peer, "request_vote",
		// Message{Term: r.Term})
	case "message":
		var m Message
		must(json.Unmarshal(in.Body, &m))
		r.onMessage(in.From, in.Name, m)
	case "proposal":
		// Exercise (stage "replication"): Append the command, and send it. A single node
		// commits it at once.
		// Exercise (stage "crashes"): Whenever the log changes, call r.StoreLog() with the
		// first index that has changed.
	}
}

func (r *MyRaft) onMessage(from int, name string, m Message) {
	// Exercise (stage "elections"): If the message has a higher term, adopt it, clear the vote,
	// and become a follower with an election timer.
	// Exercise (stage "crashes"): Whenever the term or vote changes, call r.StoreVote().
	switch name {
	case "request_vote":
		// Exercise (stage "elections"): Reject a stale term. Grant at most one vote per
		// term, and reset the timer when granting it.
		// Exercise (stage "replication"): Reject a candidate whose log is less up-to-date
		// than yours.
	case "request_vote_reply":
		// Exercise (stage "elections"): Count each voter of this term once. With a
		// majority, become leader and send heartbeats.
		// Exercise (stage "replication"): A new leader reinitializes nextIndex and
		// matchIndex.
	case "append_entries":
		// Exercise (stage "elections"): Reject a stale term. Otherwise follow the sender,
		// and reset the timer.
		// Exercise (stage "replication"): Reject unless prevLogIndex and prevLogTerm match
		// your log. Truncate at the first conflicting entry, append the new ones, and adopt
		// the leader's commit index up to the last new entry.
	case "append_entries_reply":
		// Exercise (stage "replication"): Update nextIndex and matchIndex. Commit an entry
		// of this term once a majority stores it.
		// Exercise (stage "everything"): Messages may be delayed or duplicated.
	}
}

func main() {
	Serve([]string{"request_vote", "request_vote_reply", "append_entries", "append_entries_reply"},
		func(n *Node) func(Input) { return (&MyRaft{Node: n}).step })
}
