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

// The library draws its timeouts from a private generator that the real clock seeds. This variable
// is that generator, so that the simulator's numbers can take its place.
//
//go:linkname libraryRand go.etcd.io/etcd/raft.globalRand
var libraryRand unsafe.Pointer

// lockedRand repeats the type of that variable.
type lockedRand struct {
	mu   sync.Mutex
	rand *rand.Rand
}

// chance is a generator that is cheap to seed at each input.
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
	// With os.Stderr here, the library's log appears in the story.
	raft.SetLogger(&raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)})
}
