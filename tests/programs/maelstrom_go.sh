#!/usr/bin/env bash
# Tests --maelstrom with Go programs, and the harness of `sim new --kind rpc-raft`.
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

green snowflk sim new --kind rpc-raft go harness
cd harness
cp "$top/tests/programs/maelstrom/fixed_leader.go" raft/raft.go
go vet ./...
go mod edit -go=1.15  # as in most years of the course
eval "$(sed -n 's/^    \(go build.*\)/\1/p' README.md)"
swarm 0 1..8 ./node --time-scale 150ms
never_says crashes=0
finds() {
  red snowflk sim swarm --seeds 1..8 --failures none --time-scale 150ms \
    --faults restarts --no-faults crashes --maelstrom "$1"
  says "$2"
}
finds 'MISTAKE=two_leaders ./node' 'the leader of term 1'
finds 'MISTAKE=no_persist ./node' 'the command at index'
finds 'MISTAKE=no_snapshot ./node' 'the Raft applies index'
