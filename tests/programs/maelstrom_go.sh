#!/usr/bin/env bash
# Tests --maelstrom with Go programs.
# shellcheck source=tests/programs/common.sh
. "$(dirname "$0")/common.sh"

use_new_go
go vet "$top/tests/programs/maelstrom/node.go"
go build -o node "$top/tests/programs/maelstrom/node.go"
swarm() {  # These nodes have no failover.
  exits "$1" snowflk sim swarm --seeds "$2" --failures none --no-faults crashes --maelstrom "${@:3}"
}
swarm 0 1..3 ./node --twice 100% --faults drift
reports() { swarm "$1" 1 "MISTAKE=$2 ./node" --time-scale 150ms "${@:4}"; says "$3"; }
reports 0 busy verdict=pass
reports 7 panic 'exited with code 2'
reports 4 deadlock 'n1: 1 goroutine: sync.Mutex.Lock in main.execute (node.go:'
reports 4 spin 'spins without system calls, in main.misbehave' --node-timeout 1s
exits 5 snowflk sim hunt --runs 2000 --no-shrink --no-faults crashes \
  --maelstrom 'MISTAKE=race ./node'
