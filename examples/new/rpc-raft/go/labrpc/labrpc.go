// Package labrpc provides the RPC endpoint under the name that a Raft imports.
package labrpc

import "6.5840/harness"

type ClientEnd = harness.Peer
