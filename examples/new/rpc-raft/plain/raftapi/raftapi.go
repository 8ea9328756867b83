// Package raftapi has the types that newer Rafts import instead of defining them.
package raftapi

import "6.5840/harness"

type (
	Raft     = harness.Raft
	ApplyMsg = harness.ApplyMessage
)
