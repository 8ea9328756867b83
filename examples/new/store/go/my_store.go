// Node 1 accepts all writes and replicates them to the others. This is not yet linearizable.
package main

import "encoding/json"

type store struct {
	*Node
	values map[string]any
}

type pair struct{ Key, Value string }

func (s *store) step(in Input) {
	switch in.Type {
	case "start":
		for key, value := range s.Stored {
			s.values[key] = value
		}
	case "request":
		s.onRequest(in.Request)
	case "message":
		var copied pair
		must(json.Unmarshal(in.Body, &copied))
		s.keep(copied)
	}
}

func (s *store) onRequest(request Request) {
	if s.ID != 1 && request.Operation == "write" {
		s.NotDone(request.ID, 1)
	} else if request.Operation == "read" {
		s.Reply(request.ID, s.values[request.Key])
	} else {
		s.keep(pair{request.Key, request.Value})
		for backup := 2; backup <= s.Nodes; backup++ {
			s.Send(backup, "copy", pair{request.Key, request.Value})
		}
		s.Reply(request.ID, true)
	}
}

func (s *store) keep(p pair) {
	s.values[p.Key] = p.Value
	s.Write(p.Key, p.Value)
}

func main() {
	Serve(Greeting{
		Messages:   []string{"copy"},
		Operations: []string{"read", "write"},
		Survives:   map[string]any{"down_for_good": 0}, // There is no failover from node 1.
	}, func(n *Node) func(Input) { return (&store{n, map[string]any{}}).step })
}
