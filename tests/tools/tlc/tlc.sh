#!/usr/bin/env bash
# `snowflk sim tlc` with the real TLC: it must accept simulator traces, and reject each tampered
# trace at or soon after the modified line.
#
# usage: SNOWFLK_TLA2TOOLS=tla2tools.jar SNOWFLK_RAFT_TLA=raft.tla tlc.sh SNOWFLK
#   SNOWFLK   the command to run
#
# Exit: 0 pass, 1 fail, 77 the variables name no files, or there is no Java here.
set -u
snowflk=$(readlink -f "${1:?usage: tlc.sh SNOWFLK}")
top=$(cd "$(dirname "$(readlink -f "$0")")/../../.." && pwd)
for name in SNOWFLK_TLA2TOOLS SNOWFLK_RAFT_TLA; do
  [ -f "${!name:-}" ] || { echo "$name names no file" >&2; exit 77; }
done
command -v java >/dev/null || { echo "no java here" >&2; exit 77; }
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
failures=0

tlc() {  # tlc TRACE: prints the last line of the verdict
  "$snowflk" sim tlc "$1" --raft "$SNOWFLK_RAFT_TLA" --tlc "$SNOWFLK_TLA2TOOLS" 2>&1 | tail -n 1
}

expect() {  # expect WHAT PATTERN FOUND
  # shellcheck disable=SC2053  # The right side is a pattern.
  if [[ $3 == $2 ]]; then
    echo "ok: $1: $3"
  else
    echo "wrong: $1: expected $2, found $3" >&2
    failures=$((failures + 1))
  fi
}

accepts() {  # accepts SCENARIO SEED: keeps its trace as $trace
  trace=$work/trace
  "$snowflk" sim run "$top/scenarios/$1.json" --seed "$2" --tla "$trace" >/dev/null
  expect "$1 $2" "verdict=accepted lines=$(wc -l < "$trace")" "$(tlc "$trace")"
}

refuses() {  # refuses VARIABLE LINE CHANGE: applies sed's CHANGE to the first line matching LINE
  local line
  line=$(grep -n -m 1 -E "$2" "$trace" | cut -d: -f1)
  sed -E "${line:-0}$3" "$trace" > "$work/changed"
  cmp -s "$trace" "$work/changed" && echo "not changed: $2 $3" >&2
  expect "$2 $3" "verdict=refused line=* variable=$1" "$(tlc "$work/changed")"
}

accepts election/new_cluster 7
refuses votedFor '"Restart"' 's/"votedFor":[0-9]+/"votedFor":0/'
refuses currentTerm '"Restart"' 's/"currentTerm":[0-9]+/"currentTerm":0/'
refuses 'log*' '"Restart"' 's/\}$/,"logKept":0,"logAdded":[]}/'

accepts replication/figure7 7
accepts election/isolated_leader 7
refuses currentTerm '"UpdateTerm"' 's/"currentTerm":1/"currentTerm":2/'
refuses votedFor '"HandleRequestVoteRequest"' 's/"votedFor":1/"votedFor":3/'
refuses commitIndex '"AdvanceCommitIndex"' 's/"commitIndex":1/"commitIndex":2/'
refuses 'log*' '"HandleAppendEntriesRequest".*"logAdded"' 's/"logAdded":\[1/"logAdded":[2/'
refuses votesGranted '"HandleRequestVoteResponse"' d
refuses state '"BecomeLeader"' d
refuses messages '"Send".*"RequestVoteResponse"' d
refuses mmatchIndex '"Send".*"mmatchIndex"' 's/"mmatchIndex":1/"mmatchIndex":2/'
refuses mcommitIndex '"Send".*"mcommitIndex"' 's/"mcommitIndex":0/"mcommitIndex":9/'
refuses mlastLogIndex '"Send".*"mlastLogIndex"' 's/"mlastLogIndex":0/"mlastLogIndex":3/'
exit $((failures > 0))
