//go:build go1.22

// Runs the Raft in ./raft as a Maelstrom node.
package main

import (
	"6.5840/harness"
	"6.5840/raft"
)

func main() { harness.Run(raft.Make) }
