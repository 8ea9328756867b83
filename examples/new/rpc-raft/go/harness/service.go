//go:build go1.22

package harness

import (
	"bytes"
	"encoding/json"
	"fmt"
	"log"
	"reflect"
	"slices"
)

// The service asks for a snapshot after so many entries, so that even short runs install some.
const entriesPerSnapshot = 5

// Maelstrom's error codes.
const (
	unavailable        = 11
	keyDoesNotExist    = 20
	preconditionFailed = 22
)

// Raft is what every Raft must offer. Snapshot and CondInstallSnapshot are optional.
type Raft interface {
	Start(command any) (index, term int, isLeader bool)
	GetState() (term int, isLeader bool)
}

// ApplyMessage has the fields that the service reads from a message of the apply channel.
type ApplyMessage struct {
	CommandValid  bool
	Command       any
	CommandIndex  int
	SnapshotValid bool
	Snapshot      []byte
	SnapshotTerm  int
	SnapshotIndex int
}

// store is the replicated state machine.
type store struct {
	Applied int
	Values  map[string]json.RawMessage
}

// Before 2021, the course left it to each solution how snapshots reach the service.
var usesSnapshots bool

// snapshotInstaller is a Raft of 2021 or 2022. It may apply commands that a snapshot has overtaken.
type snapshotInstaller interface {
	CondInstallSnapshot(term, index int, snapshot []byte) bool
}

var activity = make(chan struct{}, 1)

// noteActivity has the role of the Raft checked as soon as it is free.
func noteActivity() {
	select {
	case activity <- struct{}{}:
	default:
	}
}

// agree fails the run if any node gives another value for the same name.
func agree(name string, value any) {
	send("snowflk", body{Type: "agree", Name: name, Value: encode(value)})
}

func fail(format string, values ...any) {
	sendNow("snowflk", body{Type: "fail", Text: fmt.Sprintf(format, values...)})
}

func watchLeadership(raft Raft) {
	reportedTerm := -1
	for range activity {
		if term, isLeader := raft.GetState(); isLeader && term != reportedTerm {
			reportedTerm = term
			agree(fmt.Sprint("the leader of term ", term), self)
			send("snowflk", body{Type: "reached", Name: "elected"})
		}
	}
}

func (state *store) execute(request body) body {
	key := string(request.Key)
	old, exists := state.Values[key]
	switch {
	case request.Type == "write":
		state.Values[key] = request.Value
	case !exists:
		return body{Type: "error", Code: keyDoesNotExist}
	case request.Type == "read":
		return body{Type: "read_ok", Value: old}
	case !bytes.Equal(old, request.From):
		return body{Type: "error", Code: preconditionFailed}
	default:
		state.Values[key] = request.To
	}
	return body{Type: request.Type + "_ok"}
}

func (state *store) applyCommand(raft Raft, index int, command any) {
	if _, mayRepeat := raft.(snapshotInstaller); mayRepeat && index <= state.Applied {
		return
	}
	if index != state.Applied+1 {
		fail("the Raft applies index %d after index %d", index, state.Applied)
	}
	state.Applied = index
	text, isRequest := command.(string) // A Raft may add entries of its own.
	if !isRequest || !json.Valid([]byte(text)) {
		agree(fmt.Sprint("the command at index ", index), command)
	} else {
		var request message
		decode([]byte(text), &request)
		agree(fmt.Sprint("the command at index ", index), request.Body)
		if answer := state.execute(request.Body); request.Destination == self {
			reply(request, answer)
		}
	}
	compactor, ok := raft.(interface{ Snapshot(int, []byte) })
	if ok && usesSnapshots && index%entriesPerSnapshot == 0 {
		compactor.Snapshot(index, encode(state))
	}
}

func (state *store) restore(snapshot []byte) {
	*state = store{Values: map[string]json.RawMessage{}}
	if len(snapshot) != 0 {
		decode(snapshot, state)
	}
}

func (state *store) applySnapshot(raft Raft, applied ApplyMessage) {
	installer, ok := raft.(snapshotInstaller)
	if ok && !installer.CondInstallSnapshot(applied.SnapshotTerm, applied.SnapshotIndex, applied.Snapshot) {
		return
	}
	state.restore(applied.Snapshot)
	send("snowflk", body{Type: "reached", Name: "snapshot_applied"})
	if state.Applied != applied.SnapshotIndex {
		fail("the Raft applies the snapshot of index %d as index %d", state.Applied, applied.SnapshotIndex)
	}
}

// commonFields converts a Raft's own type of apply message.
func commonFields(own reflect.Value) (applied ApplyMessage) {
	to := reflect.ValueOf(&applied).Elem()
	for _, field := range reflect.VisibleFields(to.Type()) {
		if from := own.FieldByName(field.Name); from.IsValid() {
			to.FieldByIndex(field.Index).Set(from.Convert(field.Type))
		}
	}
	// Before 2018, a command had an Index, and a snapshot set UseSnapshot. Some solutions keep that.
	if index := own.FieldByName("Index"); index.CanInt() && !own.FieldByName("CommandValid").IsValid() {
		isSnapshot := own.FieldByName("UseSnapshot")
		applied.CommandValid = !isSnapshot.IsValid() || isSnapshot.IsZero()
		applied.CommandIndex = int(index.Int())
	}
	return applied
}

// start calls the Raft's Make, and returns a function that waits for its next apply message. It needs
// reflection, because each solution has its own types.
func (state *store) start(makeRaft reflect.Value, nodes []string) (Raft, func() ApplyMessage) {
	signature := makeRaft.Type()
	if signature.NumIn() != 4 || signature.NumOut() != 1 || signature.In(3).Kind() != reflect.Chan {
		log.Fatalf("Make is a %v, but must take the peers, an index, a persister and a channel", signature)
	}
	peers := reflect.MakeSlice(signature.In(0), 0, len(nodes))
	for _, node := range nodes {
		end := reflect.New(signature.In(0).Elem().Elem())
		nodeOfEnd[end.Interface()] = node
		peers = reflect.Append(peers, end)
	}
	index := reflect.ValueOf(slices.Index(nodes, self)).Convert(signature.In(1))
	saved := reflect.New(signature.In(2).Elem())
	loadAndWatch(saved.Interface().(persister))
	state.restore(saved.Interface().(persister).ReadSnapshot())
	channel := reflect.MakeChan(reflect.ChanOf(reflect.BothDir, signature.In(3).Elem()), 0)
	_, usesSnapshots = signature.In(3).Elem().FieldByName("SnapshotValid")

	// Make may apply messages before it returns.
	made := make(chan Raft)
	go func() { made <- makeRaft.Call([]reflect.Value{peers, index, saved, channel})[0].Interface().(Raft) }()
	cases := []reflect.SelectCase{
		{Dir: reflect.SelectRecv, Chan: reflect.ValueOf(made)}, {Dir: reflect.SelectRecv, Chan: channel}}
	var early []reflect.Value
	chosen, received, _ := reflect.Select(cases)
	for ; chosen != 0; chosen, received, _ = reflect.Select(cases) {
		early = append(early, received)
	}
	return received.Interface().(Raft), func() ApplyMessage {
		if len(early) == 0 {
			own, isOpen := channel.Recv()
			if !isOpen {
				log.Fatal("the Raft has closed its apply channel")
			}
			return commonFields(own)
		}
		own := early[0]
		early = early[1:]
		return commonFields(own)
	}
}

// Run serves Maelstrom's lin-kv workload. It takes the Raft's Make.
func Run(makeRaft any) {
	log.SetFlags(0)
	var raft Raft
	started := make(chan struct{})
	serve := func(request message) {
		self = request.Destination
		var next func() ApplyMessage
		var state store
		raft, next = state.start(reflect.ValueOf(makeRaft), request.Body.Nodes)
		close(started)
		reply(request, body{Type: "init_ok"})
		go watchLeadership(raft)
		for {
			if applied := next(); applied.SnapshotValid {
				state.applySnapshot(raft, applied)
			} else if applied.CommandValid {
				state.applyCommand(raft, applied.CommandIndex, applied.Command)
			}
		}
	}
	receive(func(request message) {
		if request.Body.Type == "init" {
			serve(request)
			return
		}
		<-started
		if request.Source[0] == 'n' {
			serveCall(raft, request)
		} else if _, _, isLeader := raft.Start(string(encode(request))); !isLeader {
			reply(request, body{Type: "error", Code: unavailable})
		}
	})
}
