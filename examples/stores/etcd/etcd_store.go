// This program is a store on etcd's Raft 3.4, with a state machine, snapshots, compaction and
// ReadIndex. The library is that of Debian's golang-etcd-server-dev.
//
//	GO111MODULE=off GOPATH=/usr/share/gocode go build -o /tmp/etcd_store .
//	snowflk sim hunt --node /tmp/etcd_store
//
// READS=lease enables lease-based reads. MISTAKE injects a bug:
//
//	short_snapshot  A snapshot lacks its last entry.
//	early_read      A read is answered before its index is applied.
//	early_send      Messages are sent before the sync.
//	same_context    A duplicated MsgReadIndex keeps its context, so an old heartbeat confirms it.
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"math"
	"os"
	"strconv"
	"strings"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

const tick = 25_000
const entriesPerSnapshot = 5

var mistake, byLease = os.Getenv("MISTAKE"), os.Getenv("READS") == "lease"

// durable is a node's persistent state. The log is short, so it is written as one value.
type durable struct {
	Hard     pb.HardState
	Snapshot pb.Snapshot
	Entries  []pb.Entry
}

// message wraps an encoded etcd message, and copies a few fields to show in the event log.
type message struct {
	Term, Index, Commit, Entries uint64 `json:",omitempty"`
	Wire                         []byte
}

type server struct {
	*Node
	raw       *raft.RawNode
	storage   *raft.MemoryStorage
	members   pb.ConfState
	syncing   *raft.Ready // waiting for write number `write` to become durable
	write     int
	installs  bool // The library panics if it campaigns before a received snapshot is applied.
	values    map[string]any
	applied   uint64
	requests  map[int]Request  // pending requests of this node's clients
	forwarded int              // counts the MsgReadIndex messages received
	confirmed []raft.ReadState // reads that wait until their index is applied
}

func checked[T any](value T, err error) T {
	must(err)
	return value
}

func (s *server) start() {
	for id := 1; id <= s.Nodes; id++ {
		s.members.Voters = append(s.members.Voters, uint64(id))
	}
	first := pb.SnapshotMetadata{ConfState: s.members, Index: 1, Term: 1}
	state := durable{pb.HardState{Term: 1, Commit: 1}, pb.Snapshot{Data: []byte("{}"), Metadata: first}, nil}
	if stored, found := s.Stored["raft"]; found {
		must(json.Unmarshal(stored, &state))
	}
	s.storage = raft.NewMemoryStorage()
	s.keep(state)
	s.restore(state.Snapshot)
	config := raft.Config{
		ID: uint64(s.ID), ElectionTick: 6, HeartbeatTick: 2, Storage: s.storage, Applied: s.applied,
		MaxSizePerMsg: 256, MaxInflightMsgs: 16, PreVote: true, CheckQuorum: true,
		DisableProposalForwarding: true, // The network could duplicate a forwarded write.
	}
	if byLease {
		config.ReadOnlyOption = raft.ReadOnlyLeaseBased
	}
	s.raw = checked(raft.NewRawNode(&config))
}

func (s *server) step(in Input) {
	generator.Seed(int64(in.Random))
	switch in.Type {
	case "start":
		s.start()
		s.SetTimer("tick", 1+in.Random%tick)
	case "timer":
		if !s.installs {
			s.raw.Tick()
		}
		s.SetTimer("tick", tick)
	case "request":
		s.onRequest(in.Request)
	case "message":
		var outer message
		var m pb.Message
		must(json.Unmarshal(in.Body, &outer))
		must(m.Unmarshal(outer.Wire))
		if m.Type == pb.MsgReadIndex && mistake != "same_context" {
			// Heartbeat replies are matched to reads by context, so make each duplicate's unique.
			s.forwarded++
			m.Entries[0].Data = fmt.Appendf(m.Entries[0].Data, "/%d", s.forwarded)
		}
		must(s.raw.Step(m))
		s.installs = s.installs || m.Type == pb.MsgSnap
	case "written":
		if in.Number == s.write {
			s.finish(*s.syncing)
		}
	}
	for s.syncing == nil && s.raw.HasReady() {
		s.begin(s.raw.Ready())
	}
	s.installs = s.installs && s.syncing != nil
}

func (s *server) onRequest(request Request) {
	leader := int(s.raw.BasicStatus().Lead)
	if request.Operation == "read" && leader != 0 {
		s.raw.ReadIndex([]byte(strconv.Itoa(request.ID)))
	} else if leader != s.ID || s.raw.Propose(checked(json.Marshal(request))) != nil {
		s.NotDone(request.ID, leader)
		return
	}
	s.requests[request.ID] = request
}

// keep applies the non-empty parts of change to the in-memory storage.
func (s *server) keep(change durable) {
	if !raft.IsEmptySnap(change.Snapshot) {
		must(s.storage.ApplySnapshot(change.Snapshot))
	}
	if !raft.IsEmptyHardState(change.Hard) {
		must(s.storage.SetHardState(change.Hard))
	}
	must(s.storage.Append(change.Entries))
}

func (s *server) begin(ready raft.Ready) {
	if mistake == "early_send" {
		s.send(ready.Messages)
		ready.Messages = nil
	}
	if raft.IsEmptyHardState(ready.HardState) && len(ready.Entries) == 0 && raft.IsEmptySnap(ready.Snapshot) {
		s.finish(ready)
		return
	}
	s.keep(durable{ready.HardState, ready.Snapshot, ready.Entries})
	state := durable{Snapshot: checked(s.storage.Snapshot())}
	state.Hard, _, _ = s.storage.InitialState()
	if first, last := checked(s.storage.FirstIndex()), checked(s.storage.LastIndex()); first <= last {
		state.Entries = checked(s.storage.Entries(first, last+1, math.MaxUint64))
	}
	s.syncing, s.write = &ready, s.Write("raft", state)
}

func (s *server) send(messages []pb.Message) {
	for _, m := range messages {
		body := message{m.Term, m.Index, m.Commit, uint64(len(m.Entries)), checked(m.Marshal())}
		s.Send(int(m.To), m.Type.String(), body)
		if m.Type == pb.MsgSnap {
			s.raw.ReportSnapshot(m.To, raft.SnapshotFinish)
		}
	}
}

// finish does the work that has to wait until ready is durable.
func (s *server) finish(ready raft.Ready) {
	s.send(ready.Messages)
	if !raft.IsEmptySnap(ready.Snapshot) {
		s.Reached("a snapshot is installed")
		s.restore(ready.Snapshot)
	}
	for _, entry := range ready.CommittedEntries {
		s.apply(entry)
	}
	s.answerReads(append(s.confirmed, ready.ReadStates...))
	s.raw.Advance(ready)
	s.syncing = nil
	if ready.SoftState == nil && len(ready.CommittedEntries) == 0 {
		return
	}
	status := s.raw.BasicStatus()
	if ready.SoftState != nil && status.RaftState == raft.StateLeader {
		s.Reached("a leader is elected")
		s.Agree(fmt.Sprint("the leader of term ", status.Term), s.ID)
	}
	role := strings.ToLower(strings.TrimPrefix(status.RaftState.String(), "State"))
	s.Show(role, map[string]any{"term": status.Term, "applied": s.applied, "values": s.values})
}

func (s *server) restore(snapshot pb.Snapshot) {
	s.values, s.applied = nil, snapshot.Metadata.Index
	must(json.Unmarshal(snapshot.Data, &s.values))
	s.Agree(fmt.Sprint("the state at index ", s.applied), s.values)
}

func (s *server) apply(entry pb.Entry) {
	s.applied = entry.Index
	if mistake == "short_snapshot" {
		s.compactIfDue()
	}
	if len(entry.Data) > 0 {
		var request Request
		must(json.Unmarshal(entry.Data, &request))
		writes := request.Operation == "write" || s.values[request.Key] == request.Expected
		if writes {
			s.values[request.Key] = request.Value
		}
		s.answer(request.ID, writes)
	}
	s.Agree(fmt.Sprint("the state at index ", s.applied), s.values)
	s.compactIfDue()
}

// compactIfDue compacts the log in memory. The next write persists the snapshot.
func (s *server) compactIfDue() {
	if s.applied >= checked(s.storage.Snapshot()).Metadata.Index+entriesPerSnapshot {
		checked(s.storage.CreateSnapshot(s.applied, &s.members, checked(json.Marshal(s.values))))
		must(s.storage.Compact(s.applied))
	}
}

func (s *server) answerReads(reads []raft.ReadState) {
	s.confirmed = nil
	for _, read := range reads {
		if read.Index > s.applied && mistake != "early_read" {
			s.Reached("a read waits for its index")
			s.confirmed = append(s.confirmed, read)
		} else {
			number, _, _ := strings.Cut(string(read.RequestCtx), "/")
			id := checked(strconv.Atoi(number))
			s.answer(id, s.values[s.requests[id].Key])
		}
	}
}

func (s *server) answer(id int, result any) {
	if _, isOpen := s.requests[id]; isOpen {
		delete(s.requests, id)
		s.Reply(id, result)
	}
}

func main() {
	switch mistake {
	case "", "short_snapshot", "early_read", "early_send", "same_context":
	default:
		log.Fatalf("There is no MISTAKE=%s.", mistake)
	}
	greeting := Greeting{
		Messages: strings.Fields(`MsgPreVote MsgPreVoteResp MsgVote MsgVoteResp MsgApp MsgAppResp
			MsgHeartbeat MsgHeartbeatResp MsgSnap MsgReadIndex MsgReadIndexResp`),
		Operations: []string{"read", "write", "cas"},
		States:     []string{"a leader is elected", "a snapshot is installed", "a read waits for its index"},
	}
	if byLease { // Lease-based reads assume perfect clocks.
		greeting.Survives = map[string]any{"clock_jumps": false, "drift_ppm": 0}
	}
	Serve(greeting, func(n *Node) func(Input) {
		return (&server{Node: n, requests: map[int]Request{}}).step
	})
}
