//go:build go1.22

package harness

import (
	"bytes"
	"log"
	"sync"
)

// A Raft keeps its own persister. Before each message, the harness copies what has changed in it to
// the simulated disk, and the message waits until that is durable. So saving does not block, and no
// other node can tell the difference.
type persister interface {
	ReadRaftState() []byte
	ReadSnapshot() []byte
}

type storedState struct {
	Decoded         []any `json:",omitempty"` // only for the story
	State, Snapshot []byte
}

var (
	diskKey  = encode("raft")
	diskLock sync.Mutex // guards these variables:
	watched  persister
	stored   storedState
	// The actions that wait for the write in flight, and those that wait for the next write.
	afterCurrentWrite, afterNextWrite []func()
	isWriting, needsWrite             bool
)

// loadAndWatch fills an empty persister from the disk.
func loadAndWatch(empty persister) {
	var loaded storedState
	if answer, _ := call("disk", body{Type: "read", Key: diskKey}, nil); answer.Type == "read_ok" {
		decode(answer.Value, &loaded)
		switch saver := empty.(type) {
		case interface{ Save(_, _ []byte) }:
			saver.Save(loaded.State, loaded.Snapshot)
		case interface{ SaveStateAndSnapshot(_, _ []byte) }:
			saver.SaveStateAndSnapshot(loaded.State, loaded.Snapshot)
		case interface{ SaveRaftState([]byte) }:
			saver.SaveRaftState(loaded.State)
		default:
			log.Fatalf("%T has none of the methods Save, SaveStateAndSnapshot and SaveRaftState", empty)
		}
	}
	diskLock.Lock()
	defer diskLock.Unlock()
	watched, stored = empty, loaded
}

// readWatched returns a state and a snapshot that belong together, although the Raft may save
// between the two reads.
func readWatched() storedState {
	for {
		state, snapshot := watched.ReadRaftState(), watched.ReadSnapshot()
		if bytes.Equal(state, watched.ReadRaftState()) {
			return storedState{State: bytes.Clone(state), Snapshot: bytes.Clone(snapshot)}
		}
	}
}

// afterSaving runs action once everything saved so far is durable.
func afterSaving(action func()) {
	diskLock.Lock()
	defer diskLock.Unlock()
	current := readWatched()
	if !bytes.Equal(current.State, stored.State) || !bytes.Equal(current.Snapshot, stored.Snapshot) {
		stored, needsWrite = current, true
	}
	switch {
	case needsWrite:
		afterNextWrite = append(afterNextWrite, action)
	case isWriting:
		afterCurrentWrite = append(afterCurrentWrite, action)
	default:
		action()
	}
	if needsWrite && !isWriting {
		isWriting = true
		go writeUntilDurable()
	}
}

func writeUntilDurable() {
	diskLock.Lock()
	defer diskLock.Unlock()
	for needsWrite {
		needsWrite, afterCurrentWrite, afterNextWrite = false, afterNextWrite, nil
		value := stored
		diskLock.Unlock()
		value.Decoded = describeGob(value.State)
		call("disk", body{Type: "write", Key: diskKey, Value: encode(value)}, nil)
		diskLock.Lock()
		for _, action := range afterCurrentWrite {
			action()
		}
	}
	isWriting = false
}
