// This program runs etcd's Raft 3.4, from Debian's golang-etcd-server-dev, in the simulator.
//
//	GO111MODULE=off GOPATH=/usr/share/gocode go build -o /tmp/etcd_raft .
//	snowflk sim hunt --node /tmp/etcd_raft
package main

import (
	"encoding/json"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
	"go.etcd.io/etcd/raft/tracker"
)

const ticksPerHeartbeat = 2

var names = map[pb.MessageType]string{
	pb.MsgPreVote: "pre_vote", pb.MsgPreVoteResp: "pre_vote_reply",
	pb.MsgVote: "request_vote", pb.MsgVoteResp: "request_vote_reply",
	pb.MsgApp: "append_entries", pb.MsgAppResp: "append_entries_reply",
	pb.MsgHeartbeat: "heartbeat", pb.MsgHeartbeatResp: "heartbeat_reply",
}

var roles = map[raft.StateType]string{
	raft.StateFollower: "follower", raft.StatePreCandidate: "pre_candidate",
	raft.StateCandidate: "candidate", raft.StateLeader: "leader",
}

// message has the fields of pb.Message that a cluster without snapshots uses.
type message struct {
	Type                                     pb.MessageType
	Term, LogTerm, Index, Commit, RejectHint uint64  `json:",omitempty"`
	Reject                                   bool    `json:",omitempty"`
	Entries                                  []Entry `json:",omitempty"`
}

func ours(entries []pb.Entry) (all []Entry) {
	for _, entry := range entries {
		all = append(all, Entry{int(entry.Term), string(entry.Data)})
	}
	return all
}

func theirs(index uint64, entries []Entry) (all []pb.Entry) {
	for _, entry := range entries {
		index++
		all = append(all, pb.Entry{Index: index, Term: uint64(entry.Term), Data: []byte(entry.Command)})
	}
	return all
}

type server struct {
	*Node
	*raft.MemoryStorage
	raw *raft.RawNode
}

// InitialState supplies the membership, so the log needs no configuration entry.
func (s *server) InitialState() (pb.HardState, pb.ConfState, error) {
	var members pb.ConfState
	for id := 1; id <= s.Nodes; id++ {
		members.Voters = append(members.Voters, uint64(id))
	}
	return pb.HardState{Term: uint64(s.Node.Term), Vote: uint64(s.Vote)}, members, nil
}

func (s *server) Term(index uint64) (uint64, error) { return s.MemoryStorage.Term(index) }

func (s *server) step(in Input) {
	generator.Seed(int64(in.Random))
	tick := s.Heartbeat / ticksPerHeartbeat
	var err error
	switch in.Type {
	case "start":
		must(s.Append(theirs(0, s.Log)))
		s.raw, err = raft.NewRawNode(&raft.Config{
			ID: uint64(s.ID), ElectionTick: s.ElectionMin / tick, HeartbeatTick: ticksPerHeartbeat,
			Storage: s, MaxSizePerMsg: 256, MaxInflightMsgs: 16, PreVote: true, CheckQuorum: true,
		})
		s.WakeIn(1 + in.Random%tick)
	case "timeout":
		s.raw.Tick()
		s.WakeIn(tick)
	case "proposal":
		err = s.raw.Propose([]byte(in.Command))
	case "message":
		var m message
		must(json.Unmarshal(in.Body, &m))
		err = s.raw.Step(pb.Message{
			Type: m.Type, From: uint64(in.From), To: uint64(s.ID), Term: m.Term, LogTerm: m.LogTerm,
			Index: m.Index, Commit: m.Commit, RejectHint: m.RejectHint, Reject: m.Reject,
			Entries: theirs(m.Index, m.Entries),
		})
	}
	must(err)
	for s.raw.HasReady() {
		s.perform(s.raw.Ready())
	}
	s.ReplicationProgress = nil
	s.raw.WithProgress(func(id uint64, _ raft.ProgressType, p tracker.Progress) {
		if s.Role == "leader" && int(id) != s.ID {
			row := [3]int{int(id), int(p.Next), int(p.Match)}
			s.ReplicationProgress = append(s.ReplicationProgress, row)
		}
	})
}

func (s *server) perform(ready raft.Ready) {
	status := s.raw.BasicStatus()
	s.Role, s.Leader, s.Commit = roles[status.RaftState], int(status.Lead), int(status.Commit)
	if int(status.Term) != s.Node.Term || int(status.Vote) != s.Vote {
		s.Node.Term, s.Vote = int(status.Term), int(status.Vote)
		s.StoreVote()
	}
	if len(ready.Entries) > 0 {
		first := int(ready.Entries[0].Index)
		s.Log = append(s.Log[:first-1], ours(ready.Entries)...)
		s.StoreLog(first)
		must(s.Append(ready.Entries))
	}
	for _, m := range ready.Messages {
		s.Send(int(m.To), names[m.Type], message{
			m.Type, m.Term, m.LogTerm, m.Index, m.Commit, m.RejectHint, m.Reject, ours(m.Entries),
		})
	}
	s.raw.Advance(ready)
}

func main() {
	var messages []string
	for _, name := range names {
		messages = append(messages, name)
	}
	Serve(messages, func(n *Node) func(Input) {
		return (&server{Node: n, MemoryStorage: raft.NewMemoryStorage()}).step
	})
}
