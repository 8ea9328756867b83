// Runs a Raft as a Maelstrom node.
package main

import (
	"6.5840/harness"
	raft "6.5840/raft"
)

func main() { harness.Run(raft.Make) }
