// Package raft is yours: copy raft.go into this folder.
package raft

import "6.5840/harness"

type Persister = harness.Persister
