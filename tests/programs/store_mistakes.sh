#!/usr/bin/env bash
# Slow store tests: each injected bug is found and shrunk, and the correct stores pass many seeds.
# shellcheck source=tests/programs/common.sh
. "$(dirname "$0")/common.sh"

while read -r -u 3 file mistake; do
  time red snowflk sim hunt --runs 3000 --jobs 2 --node "MISTAKE=$mistake python3 $file"
  shrunk=$(offered 'the smallest scenario with the same failure')
  steps=$(grep -c '^    {' "$shrunk")
  echo "$mistake: $steps steps, $(tail -n 1 out)"
  [ "$steps" -le 15 ]
  green snowflk sim run "$shrunk" --node "python3 $file"
done 3<"$top/examples/stores/mistakes.txt"

export GO111MODULE=off GOPATH=/usr/share/gocode
(cd "$top/examples/stores/etcd" && go vet . && go build -o "$work/etcd_store" .)
for choice in MISTAKE={short_snapshot,early_read,early_send} READS=lease; do
  red snowflk sim hunt --runs 3000 --jobs 2 --failures none --node "$choice ./etcd_store"
  grep 'does not hold' out
done

for node in 'python3 '{quorum_register,paxos,primary_backup}.py ./etcd_store; do
  green snowflk sim swarm --seeds 1..2000 --jobs 2 --quiet --node "$node"
  cat out
  never_says 'never reached'
done
