// This file connects a Raft implementation to `snowflk sim --node`. You need not change it.
package main

import (
	"encoding/json"
	"os"
)

// Entry is one entry of a log. A no-op has the command "".
type Entry struct {
	Term    int
	Command string
}

func (e Entry) MarshalJSON() ([]byte, error)  { return json.Marshal([]any{e.Term, e.Command}) }
func (e *Entry) UnmarshalJSON(b []byte) error { return json.Unmarshal(b, &[]any{&e.Term, &e.Command}) }

// Input is one event: start, timeout, message, proposal or written. Times are in microseconds. For
// determinism, use Now as the only clock and Random as the only source of randomness.
type Input struct {
	Type, Name, Command                   string
	Step, Node, Now, Random, From, Number int
	Body                                  json.RawMessage
}

// Node is one server, from its start to its crash. Ids and indexes begin at 1.
type Node struct {
	ID, Nodes, Heartbeat int
	ElectionMin          int `json:"election_min"`
	ElectionMax          int `json:"election_max"`
	// The simulator checks the next six fields. Term, Vote and Log are loaded from storage.
	Role                       string // follower, pre_candidate, candidate or leader
	Term, Vote, Commit, Leader int    // ID 0 means none.
	Log, shown                 []Entry
	input                      Input
	calls                      []json.RawMessage
	step                       func(Input)
	// Optional: a leader's {follower, next index, match index} rows, which are then checked.
	ReplicationProgress [][3]int
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func (n *Node) Call(call ...any) {
	text, err := json.Marshal(call)
	must(err)
	n.calls = append(n.calls, text)
}

// WakeIn resets the node's single timer.
func (n *Node) WakeIn(span int)                    { n.Call("wake_at", n.input.Now+span) }
func (n *Node) Send(to int, name string, body any) { n.Call("send", to, name, body) }
func (n *Node) StoreVote()                         { n.Call("store_vote", n.Term, n.Vote) }
func (n *Node) StoreLog(first int)                 { n.Call("store_entries", first, n.Log[first-1:]) }
func (n *Node) ElectionTimeout() int {
	return n.ElectionMin + n.input.Random%(n.ElectionMax-n.ElectionMin+1)
}

// Serve calls newRaft whenever a node starts. The returned function handles that node's inputs.
// A fault model may follow, such as map[string]any{"reordering": false}.
func Serve(messages []string, newRaft func(*Node) func(Input), survives ...map[string]any) {
	in, out := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	os.Stdout = os.Stderr // Redirects fmt.Println to the story (the run's event log).
	greeting := map[string]any{"protocol": 1, "messages": messages}
	if len(survives) > 0 {
		greeting["survives"] = survives[0]
	}
	must(out.Encode(greeting))
	nodes := map[int]*Node{}
	for line := (json.RawMessage{}); in.Decode(&line) == nil; {
		var input Input
		must(json.Unmarshal(line, &input))
		n := nodes[input.Node]
		if input.Type == "stop" {
			delete(nodes, input.Node)
			continue
		} else if input.Type == "start" {
			n = &Node{Role: "follower", input: input}
			must(json.Unmarshal(line, n))
			n.step, nodes[input.Node] = newRaft(n), n
		}
		n.input = input
		n.step(input)
		kept := 0
		for kept < len(n.Log) && kept < len(n.shown) && n.Log[kept] == n.shown[kept] {
			kept++
		}
		answer := map[string]any{"step": input.Step, "do": n.calls, "role": n.Role, "term": n.Term,
			"vote": n.Vote, "commit": n.Commit, "leader": n.Leader, "log": []any{kept + 1, n.Log[kept:]}}
		if len(n.ReplicationProgress) > 0 {
			answer["progress"] = n.ReplicationProgress
		}
		must(out.Encode(answer))
		n.shown, n.calls = append(n.shown[:kept], n.Log[kept:]...), n.calls[:0]
	}
}
