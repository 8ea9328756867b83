package tester

import (
	"bytes"
	"sync"
)

// Persister holds a Raft's state and snapshot. The harness copies them to the simulated disk.
type Persister struct {
	lock            sync.Mutex
	state, snapshot []byte
}

// Save replaces the state and the snapshot atomically.
func (persister *Persister) Save(state, snapshot []byte) {
	persister.lock.Lock()
	defer persister.lock.Unlock()
	persister.state, persister.snapshot = bytes.Clone(state), bytes.Clone(snapshot)
}

func (persister *Persister) SaveRaftState(state []byte) {
	persister.lock.Lock()
	defer persister.lock.Unlock()
	persister.state = bytes.Clone(state)
}

func (persister *Persister) SaveStateAndSnapshot(state, snapshot []byte) {
	persister.Save(state, snapshot)
}

func (persister *Persister) read(data *[]byte) []byte {
	persister.lock.Lock()
	defer persister.lock.Unlock()
	return bytes.Clone(*data)
}

func (persister *Persister) ReadRaftState() []byte { return persister.read(&persister.state) }
func (persister *Persister) ReadSnapshot() []byte  { return persister.read(&persister.snapshot) }
func (persister *Persister) RaftStateSize() int    { return len(persister.ReadRaftState()) }
func (persister *Persister) SnapshotSize() int     { return len(persister.ReadSnapshot()) }
