#!/usr/bin/env bash
# The default hunt finds ten classic Raft bugs in two black boxes: a store in Python, and a
# Maelstrom node in C++. Each must take at most 30 CPU seconds for at least four of five seeds.
#
# usage: classic_bugs.sh BIN [MISTAKE]
# shellcheck source=tests/programs/common.sh
. "$(dirname "$0")/common.sh"
cp "$top/tests/programs/classic/raft.py" .
TIMEFORMAT='%U %S'

# Prints the CPU seconds of a hunt, or "missed". The hunt and its nodes never run at the same time.
seconds_to_find() {  # seconds_to_find SEED OPTION...
  local code=0
  { time snowflk sim hunt --jobs 1 --budget 40s --failures none --seed "$@" >out 2>&1; } 2>cpu ||
    code=$?
  [[ $code = [03457] ]] || fail "the hunt has exited with $code"
  awk -v code=$code '{ print (code && $1 + $2 <= 30 ? sprintf("%.1f", $1 + $2) : "missed") }' cpu
}

missed=
for node in '--node=python3 raft.py' --maelstrom=classic_raft; do
  [ $# -gt 1 ] || green snowflk sim swarm --seeds 1..2000 --jobs 2 --quiet "$node"
  while read -r -u 3 mistake _; do
    [[ $mistake = "${2:-$mistake}" ]] || continue
    times=$(for seed in {1..5}; do MISTAKE=$mistake seconds_to_find "$seed" "$node"; done)
    echo "$node $mistake: $(paste -sd' ' <<<"$times")"
    [ "$(grep -c '[0-9]' <<<"$times")" -ge 4 ] || missed+=" $mistake"
  done 3<"$top/tests/programs/classic/mistakes.txt"
done
[ -z "$missed" ] || fail "these were not found often enough:$missed"
