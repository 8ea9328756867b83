// Package raft is yours: copy raft.go into this folder.
package raft

import tester "6.5840/tester1"

type Persister = tester.Persister
