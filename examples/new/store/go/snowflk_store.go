// This file connects a replicated store to `snowflk sim --node`. You need not change it.
package main

import (
	"encoding/json"
	"fmt"
	"os"
	"runtime/debug"
)

// Greeting declares the store's features. Survives restricts the faults that are injected.
type Greeting struct {
	Messages, Operations, States []string
	Survives                     map[string]any
}

// Request is a read, a write or a compare-and-set (cas). Its ID is unique within the run.
type Request struct {
	ID                              int
	Operation, Key, Value, Expected string
}

// Input is one event: start, request, message, timer or written. Times are in microseconds. For
// determinism, use Now as the only clock and Random as the only source of randomness.
type Input struct {
	Type, Name                            string
	Step, Node, Now, Random, From, Number int
	Body                                  json.RawMessage
	Request                               Request
}

// Node is one node, from its start to its crash. The ids are 1 to Nodes.
type Node struct {
	ID, Nodes int
	Restarted bool
	Stored    map[string]json.RawMessage // durable state at startup
	writes    int
	calls     []json.RawMessage
	step      func(Input)
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func (n *Node) call(call ...any) {
	text, err := json.Marshal(call)
	must(err)
	n.calls = append(n.calls, text)
}

func (n *Node) Send(to int, name string, body any) { n.call("send", to, name, body) }
func (n *Node) SetTimer(name string, after int)    { n.call("set_timer", name, after) }
func (n *Node) CancelTimer(name string)            { n.call("cancel_timer", name) }

// Write and Remove become durable later, in order. A "written" input reports the returned number.
func (n *Node) Write(name string, value any) int { n.call("write", name, value); return n.next() }
func (n *Node) Remove(name string) int           { n.call("remove", name); return n.next() }
func (n *Node) next() int                        { n.writes++; return n.writes }

// Reply takes a string or nil for a read, true for a write, and true or false for a cas.
func (n *Node) Reply(request int, result any) { n.call("reply", request, result) }

// NotDone promises that the request will never take effect, and redirects to other (0: any node).
func (n *Node) NotDone(request, other int) { n.call("not_done", request, other) }

// Agree asserts that all nodes, at all times, report the same value for this name.
func (n *Node) Agree(name string, value any)             { n.call("agree", name, value) }
func (n *Node) Fail(text string)                         { n.call("fail", text) }
func (n *Node) Reached(state string)                     { n.call("reached", state) }
func (n *Node) Show(label string, fields map[string]any) { n.call("show", label, fields) }
func (n *Node) Recovering(isSo bool)                     { n.call("recovering", isSo) }

func (n *Node) answer(input Input) (answer map[string]any) {
	defer func() {
		if cause := recover(); cause != nil {
			debug.PrintStack()
			answer = map[string]any{"error": fmt.Sprint(cause)}
		}
	}()
	n.step(input)
	return map[string]any{"step": input.Step, "do": n.calls}
}

// Serve calls start whenever a node starts. The returned function handles that node's inputs.
func Serve(g Greeting, start func(*Node) func(Input)) {
	in, out := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	os.Stdout = os.Stderr // Redirects fmt.Println to the story (the run's event log).
	must(out.Encode(map[string]any{"protocol": 1, "kind": "store", "messages": g.Messages,
		"operations": g.Operations, "states": g.States, "survives": g.Survives}))
	nodes := map[int]*Node{}
	for line := (json.RawMessage{}); in.Decode(&line) == nil; {
		var input Input
		must(json.Unmarshal(line, &input))
		n := nodes[input.Node]
		if input.Type == "stop" {
			delete(nodes, input.Node)
			continue
		} else if input.Type == "start" {
			n = &Node{}
			must(json.Unmarshal(line, n))
			n.step, nodes[input.Node] = start(n), n
		}
		must(out.Encode(n.answer(input)))
		n.calls = n.calls[:0]
	}
}
