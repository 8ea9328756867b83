#!/usr/bin/env bash
# A data directory that one build has written opens in another, in both directions.
#
# usage: other_architecture.sh SNOWFLK OTHER
#   OTHER   the command for another architecture, or a script that runs it in an emulator
#
# Exit: 0 pass, 1 fail.
set -euo pipefail
builds=("$(readlink -f "${1:?usage: other_architecture.sh SNOWFLK OTHER}")" "$(readlink -f "$2")")
work=$(mktemp -d)
node=
trap '[ -z "$node" ] || kill -9 "$node"; rm -rf "$work"' EXIT
trap 'echo "line $LINENO fails: $BASH_COMMAND" >&2; tail "$work/log" >&2; exit 1' ERR
cd "$work"
host=127.$((RANDOM % 200 + 20)).$((RANDOM % 250)).1
cli() { redis-cli -h "$host" -p 6301 "$@"; }

start() {  # start PROGRAM OPTION...
  "$1" serve --data-dir data --cluster-id 1 --node-id 1 --peers "1=$host:7101" \
    --listen-clients "$host:6301" "${@:2}" >log 2>&1 &
  node=$!
  for _ in {1..300}; do
    [ "$(cli SET ready 1 2>&1)" != OK ] || return 0
    sleep 0.1
  done
  false
}
stop() { kill "$node"; wait "$node"; node=; }
# The values have many lengths, because checksums take different paths for short and long input.
pairs() { awk -v round="$1" 'BEGIN { for (i = 1; i <= 500; i++) {
  value = value "ab" i % 10; print "key" round "." i, value } }'; }

for first in 0 1; do
  rm -rf data
  options=(--bootstrap)
  for round in 0 1 2; do
    program=${builds[(first + round) % 2]}
    start "$program" "${options[@]}"
    options=()
    for ((earlier = 0; earlier < round; earlier++)); do
      diff <(pairs $earlier | awk '{ print "GET", $1 }' | cli) <(pairs $earlier | cut -d ' ' -f 2)
    done
    [ "$(pairs $round | sed 's/^/SET /' | cli | grep -cx OK)" = 500 ]
    "$program" merge --at "$host:6301" >/dev/null  # This writes a snapshot and hint files.
    [ "$(cli SET after "the merge")" = OK ]
    stop
  done
done
echo "each build opens the directories of the other"
