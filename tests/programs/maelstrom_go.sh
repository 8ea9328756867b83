#!/usr/bin/env bash
# Tests --maelstrom with Go programs under WASI, and the harness of `sim new --kind rpc-raft`.
# shellcheck source=tests/programs/common.sh
. "$(dirname "$0")/common.sh"

use_go_for_wasi
go vet "$top/tests/programs/maelstrom/node.go"
go build -o node.wasm "$top/tests/programs/maelstrom/node.go"
swarm() {  # These nodes have no failover.
  exits "$1" snowflk sim swarm --seeds "$2" --failures none --no-faults crashes --maelstrom "${@:3}"
}
swarm 0 1..3 node.wasm --twice 100% --faults drift
reports() { swarm "$1" 1 "MISTAKE=$2 node.wasm" --time-scale 150ms "${@:4}"; says "$3"; }
reports 7 panic 'exited with code 2'
reports 4 deadlock 'n1: 1 goroutine: sync.Mutex.Lock in main.execute (node.go:'
reports 3 file 'changes the file written.log'
reports 3 yield 'spins without reading its input'
reports 7 spin 'without waiting' --node-timeout 3s

green snowflk sim new --kind rpc-raft go harness
cd harness
cp "$top/tests/programs/maelstrom/fixed_leader.go" raft/raft.go
go vet ./...
go mod edit -go=1.15  # as in most years of the course
eval "$(sed -n 's/^    \(GOOS=.*\)/\1/p' README.md)"
swarm 0 1..8 raft.wasm --time-scale 150ms
never_says crashes=0
finds() {
  red snowflk sim swarm --seeds 1..8 --failures none --time-scale 150ms \
    --faults restarts --no-faults crashes --maelstrom "$1"
  says "$2"
}
finds 'MISTAKE=two_leaders raft.wasm' 'the leader of term 1'
finds 'MISTAKE=no_persist raft.wasm' 'the command at index'
finds 'MISTAKE=no_snapshot raft.wasm' 'the Raft applies index'
