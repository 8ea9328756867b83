// This file makes etcd's library deterministic and quiet.
package main

import (
	"io"
	"log"
	"math/rand"
	"runtime"
	"sync"
	"unsafe"

	"go.etcd.io/etcd/raft"
)

// The library draws its timeouts from a private generator seeded by the real clock. This variable
// aliases that generator so that it can be replaced with one seeded by the simulator.
//
//go:linkname libraryRand go.etcd.io/etcd/raft.globalRand
var libraryRand unsafe.Pointer

// lockedRand mirrors the type of the library's globalRand.
type lockedRand struct {
	mu   sync.Mutex
	rand *rand.Rand
}

// chance is a random number generator that is cheap to reseed for every input.
type chance uint64

func (c *chance) Seed(seed int64) { *c = chance(seed) }
func (c *chance) Int63() int64 {
	*c = *c*6364136223846793005 + 1
	return int64(*c >> 1)
}

var generator = rand.New(new(chance))

func init() {
	runtime.GOMAXPROCS(1)
	(*lockedRand)(libraryRand).rand = generator
	// Pass os.Stderr instead to see the library's log in the story (the run's event log).
	raft.SetLogger(&raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)})
}
