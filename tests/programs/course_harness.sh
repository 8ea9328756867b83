#!/usr/bin/env bash
# Tests the harness of `sim new --kind rpc-raft`, with and without --from.
# shellcheck source=tests/programs/common.sh
. "$(dirname "$0")/common.sh"

use_new_go
passes() {  # The test program has no failover.
  green snowflk sim swarm --seeds "$1" --failures none --time-scale 150ms --no-faults crashes \
    --maelstrom ./node
  never_says crashes=0
}
finds() {
  red snowflk sim swarm --seeds 1..8 --failures none --time-scale 150ms \
    --faults restarts --no-faults crashes --maelstrom "$1"
  says "$2"
}

green snowflk sim new --kind rpc-raft go plain
(
  cd plain
  cp "$top/tests/programs/maelstrom/fixed_leader.go" raft/raft.go
  cp "$top/tests/programs/maelstrom/gob_test.go" harness
  go vet ./...
  green go test ./harness
  go mod edit -go=1.15  # as in most years of the course
  eval "$(sed -n 's/^    \(go build.*\)/\1/p' README.md)"
  passes 1..8
  finds 'MISTAKE=two_leaders ./node' 'the leader of term 1'
  finds 'MISTAKE=no_persist ./node' 'the command at index'
  finds 'MISTAKE=no_snapshot ./node' 'the Raft applies index'

  echo '{"story": "A write.", "script": [{"run": "100ms"}, {"propose": ["SET", "1", "7"], "to": 1},
    {"run": "100ms"}]}' >write.json
  green snowflk sim run write.json --verbose --maelstrom ./node
  says '"Decoded":[{"Commands":['
  never_says _gob
)

# write_solution DIR PREFIX: a solution whose imports begin with PREFIX. Its persister keeps the old
# snapshot if it gets none, which its Raft relies on.
write_solution() {
  mkdir -p "$1"/{labrpc,raft}
  cp -r plain/labgob "$1"
  sed "s|\"6.824/|\"$2|; s/state.Bytes(), raft.log.Snapshot)/state.Bytes(), raft.newSnapshot())/" \
    "$top/tests/programs/maelstrom/fixed_leader.go" >"$1/raft/raft.go"
  sed 's/^package tester/package raft/
    /persister.snapshot = /i if snapshot == nil { snapshot = persister.snapshot }' \
    plain/tester1/persister.go >"$1/raft/persister.go"
  echo 'package raft
    func (raft *Raft) newSnapshot() []byte {
      if string(raft.log.Snapshot) == string(raft.persister.ReadSnapshot()) { return nil }
      return raft.log.Snapshot
    }' >"$1/raft/util.go"
  echo 'package labrpc
type ClientEnd struct{ endname interface{} }
func (e *ClientEnd) Call(string, interface{}, interface{}) bool { panic("not replaced") }' \
    >"$1/labrpc/labrpc.go"
}
tests_solution() {
  local before
  before=$(find "$1" -type f -exec cksum {} +)
  green snowflk sim new --kind rpc-raft --from "$1" "test of $1"
  (cd "test of $1" && go vet ./assemble && green go run ./assemble && passes 1..8)
  [ "$(find "$1" -type f -exec cksum {} +)" = "$before" ] || fail "$1 has been changed"
}
write_solution 2018/src ''
write_solution 2020/src ../
write_solution '2024 labs/src' 6.5840/
printf 'module 6.5840\ngo 1.15\n' >'2024 labs/src/go.mod'

# Its ApplyMsg has no SnapshotValid, so Snapshot must not be called. It has only SaveRaftState.
sed -i 's/, SnapshotValid bool/ bool/; /SnapshotValid: true/d
  /^func (raft \*Raft) Snapshot/a panic("this Raft cannot apply a snapshot")
  s/SaveStateAndSnapshot(.*/SaveRaftState(state.Bytes())/' 2020/src/raft/raft.go
sed -i 's/Save\((\|StateAndSnapshot\)/save\1/' 2020/src/raft/persister.go

# Its ApplyMsg has Index and UseSnapshot in the place of CommandIndex and CommandValid.
cp -r 2020 2017
sed -i 's/CommandValid: true, //; s/CommandValid/UseSnapshot/; s/CommandIndex/Index/
  s/ApplyMsg{}/ApplyMsg{UseSnapshot: true}/' 2017/src/raft/raft.go

# It follows each snapshot with an older one, which CondInstallSnapshot refuses, and an old command.
write_solution 2021/src 6.824/
printf 'module 6.824\ngo 1.15\n' >2021/src/go.mod
sed -i '/SnapshotValid: true/a apply <- ApplyMsg{SnapshotValid: true}
  /SnapshotValid: true/a apply <- ApplyMsg{CommandValid: true, CommandIndex: applied}
  $a func (*Raft) CondInstallSnapshot(_, index int, _ []byte) bool { return index > 0 }' \
  2021/src/raft/raft.go
sed -i 's/Save(/save(/' 2021/src/raft/persister.go

for solution in 2017 2018 2020 2021 '2024 labs'; do tests_solution "$solution"; done

exits 1 snowflk sim new --kind rpc-raft --from missing other
exits 1 snowflk sim new --from 2018 go other
says '--from needs --kind rpc-raft'
cd 'test of 2018'
echo 'var broken int = "text"' >>../2018/src/raft/util.go
red go run ./assemble
says 'raft/util.go:6'
[ ! -e node ] || fail 'a failed build has left the old program'
ln -sfn .. solution
red go run ./assemble
says 'there are several Rafts'
