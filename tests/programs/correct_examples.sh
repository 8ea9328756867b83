#!/usr/bin/env bash
# No correct example may fail or be inconclusive by chance, in a long test or in a short one.
#
# usage: correct_examples.sh BIN [EXAMPLE]
# shellcheck source=tests/programs/common.sh
. "$(dirname "$0")/common.sh"
only=${2:-}
missed=

export GO111MODULE=off GOPATH=/usr/share/gocode
(cd "$top/examples/etcd_raft" && go build -o "$work/etcd_raft" .)
(cd "$top/examples/stores/etcd" && go build -o "$work/etcd_store" .)

check() {  # check EXAMPLE COMMAND...
  [[ $1 = "${only:-$1}" ]] || return 0
  local ranges=(1..2000) range passed=0
  for range in {0..99}; do ranges+=("$((2001 + 20 * range))..$((2020 + 20 * range))"); done
  for range in "${ranges[@]}"; do
    if "${@:2}" --seeds "$range" --jobs 2 --quiet --failures none >out 2>&1; then
      passed=$((passed + 1))
    else
      echo "$1, seeds $range: $(cat out)"
      missed+=" $1:$range"
    fi
  done
  echo "$1: $passed of ${#ranges[@]} ranges exit with 0"
}

for name in my_raft chain counter locks profiles stock; do check $name $name sim swarm; done
for name in etcd_raft etcd_store; do check $name snowflk sim swarm --node ./$name; done
for name in {my_raft,quorum_register,paxos,primary_backup}.py; do
  check "$name" snowflk sim swarm --node "python3 $name"
done
[ -z "$missed" ] || fail "these did not exit with 0:$missed"
