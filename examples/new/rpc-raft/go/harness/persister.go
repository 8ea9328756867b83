//go:build go1.22

package harness

import (
	"bytes"
	"sync"
)

// Persister keeps a Raft's state and snapshot on the simulated disk.
//
// Saving does not block. Instead, all later messages wait until the data is durable, so no other
// node can tell the difference.
type Persister struct{ stored storedState }

type storedState struct{ State, Snapshot []byte }

var (
	diskKey  = encode("raft")
	diskLock sync.Mutex // guards the stored state and these variables:
	// The actions that wait for the write in flight, and those that wait for the next write.
	afterCurrentWrite, afterNextWrite []func()
	isWriting, needsWrite             bool
)

func loadPersister() *Persister {
	persister := &Persister{}
	if answer, _ := call("disk", body{Type: "read", Key: diskKey}, nil); answer.Type == "read_ok" {
		decode(answer.Value, &persister.stored)
	}
	return persister
}

// afterSaving runs action once everything saved so far is durable.
func afterSaving(action func()) {
	diskLock.Lock()
	defer diskLock.Unlock()
	switch {
	case needsWrite:
		afterNextWrite = append(afterNextWrite, action)
	case isWriting:
		afterCurrentWrite = append(afterCurrentWrite, action)
	default:
		action()
	}
}

func (persister *Persister) writeUntilDurable() {
	diskLock.Lock()
	defer diskLock.Unlock()
	for needsWrite {
		needsWrite, afterCurrentWrite, afterNextWrite = false, afterNextWrite, nil
		state := persister.stored
		diskLock.Unlock()
		call("disk", body{Type: "write", Key: diskKey, Value: encode(state)}, nil)
		diskLock.Lock()
		for _, action := range afterCurrentWrite {
			action()
		}
	}
	isWriting = false
}

// Save replaces the state and the snapshot atomically.
func (persister *Persister) Save(state, snapshot []byte) {
	diskLock.Lock()
	defer diskLock.Unlock()
	if bytes.Equal(state, persister.stored.State) && bytes.Equal(snapshot, persister.stored.Snapshot) {
		return
	}
	persister.stored = storedState{bytes.Clone(state), bytes.Clone(snapshot)}
	needsWrite = true
	if !isWriting {
		isWriting = true
		go persister.writeUntilDurable()
	}
}

func (persister *Persister) current() storedState {
	diskLock.Lock()
	defer diskLock.Unlock()
	return persister.stored
}

func (persister *Persister) SaveRaftState(state []byte) {
	persister.Save(state, persister.current().Snapshot)
}

func (persister *Persister) SaveStateAndSnapshot(state, snapshot []byte) {
	persister.Save(state, snapshot)
}

func (persister *Persister) ReadRaftState() []byte { return bytes.Clone(persister.current().State) }
func (persister *Persister) ReadSnapshot() []byte  { return bytes.Clone(persister.current().Snapshot) }
func (persister *Persister) RaftStateSize() int    { return len(persister.current().State) }
func (persister *Persister) SnapshotSize() int     { return len(persister.current().Snapshot) }
