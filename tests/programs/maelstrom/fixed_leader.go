// Not a Raft, but it has a Raft's interface: node 0 leads forever, and commits an entry once it has
// saved it. The others fetch its entries or its snapshot. MISTAKE selects a bug.
package raft

import (
	"bytes"
	"fmt"
	"os"
	"sync"
	"time"

	"6.824/labgob"
	"6.824/labrpc"
)

type ApplyMsg struct {
	CommandValid, SnapshotValid bool
	Command                     interface{}
	CommandIndex, SnapshotIndex int
	Snapshot                    []byte
}

type Log struct {
	Base     int // the last index in the snapshot
	Commands []interface{}
	Snapshot []byte
	Marker   interface{} // if set, an int, which must still be one after a call
}

type Raft struct {
	lock      sync.Mutex
	me        int
	persister *Persister
	log       Log
}

var mistake = os.Getenv("MISTAKE")

func (raft *Raft) persist() {
	var state bytes.Buffer
	labgob.NewEncoder(&state).Encode(raft.log)
	raft.persister.SaveStateAndSnapshot(state.Bytes(), raft.log.Snapshot)
}

func (raft *Raft) GetState() (int, bool) { return 1, raft.me == 0 || mistake == "two_leaders" }

func (raft *Raft) Start(command interface{}) (int, int, bool) {
	raft.lock.Lock()
	defer raft.lock.Unlock()
	if raft.me == 0 {
		raft.log.Commands = append(raft.log.Commands, command)
		if mistake != "no_persist" {
			raft.persist()
		}
	}
	return raft.log.Base + len(raft.log.Commands), 1, raft.me == 0
}

func (raft *Raft) Snapshot(index int, snapshot []byte) {
	raft.lock.Lock()
	defer raft.lock.Unlock()
	if raft.me == 0 {
		raft.log = Log{index, raft.log.Commands[index-raft.log.Base:], snapshot, index}
		raft.persist()
	}
}

func (raft *Raft) Fetch(_ *struct{}, log *Log) {
	raft.lock.Lock()
	defer raft.lock.Unlock()
	*log = raft.log
}

func Make(peers []*labrpc.ClientEnd, me int, persister *Persister, apply chan ApplyMsg) *Raft {
	fmt.Println("debugging output does not disturb the messages")
	raft := &Raft{me: me, persister: persister}
	labgob.NewDecoder(bytes.NewBuffer(persister.ReadRaftState())).Decode(&raft.log)
	apply <- ApplyMsg{} // Some solutions apply messages before Make returns.
	go func(applied int) {
		for ; ; time.Sleep(30 * time.Millisecond) {
			var log Log
			peers[0].Call("Raft.Fetch", &struct{}{}, &log)
			if applied < log.Base {
				applied = log.Marker.(int)
				if mistake != "no_snapshot" {
					apply <- ApplyMsg{SnapshotValid: true, SnapshotIndex: applied, Snapshot: log.Snapshot}
				}
			}
			for ; applied < log.Base+len(log.Commands); applied++ {
				command := log.Commands[applied-log.Base]
				apply <- ApplyMsg{CommandValid: true, CommandIndex: applied + 1, Command: command}
			}
		}
	}(raft.log.Base)
	return raft
}
