#!/usr/bin/env bash
# A crashing class still produces a story and an HTML report. A non-copyable one supports forks.
# shellcheck source=tests/programs/common.sh
. "$(dirname "$0")/common.sh"

echo '{"story": "One server.", "nodes": 1, "duration": "500ms",
  "workload": {"clients": 1, "operations": 9, "think_mean": "80ms"}}' >one.json
export ODD
for ODD in crash assert; do
  exits 7 odd_class sim run one.json --page run.html
  says 'is elected'
  says 'in on_proposal() (at'
  grep -q '<html' run.html
  exits 7 odd_class sim replay snowflk-one-seed1.trace
done
says 'fails an assertion'
green odd_class sim replay one.json --at "$(grep -oP 'events=\K\d+' out)"
exits 7 odd_class sim swarm --seeds 1..2 --nodes 1
says 'assertion does not hold: node 1 fails an assertion or aborts in on_proposal()'
green eval "$(offered 'to shrink it') --out small.json --page small.html"
exits 7 odd_class sim run small.json
exits 7 odd_class sim hunt --nodes 1
says 'does not hold: Odd crashed in on_proposal()'
[ "$(grep -c Assertion out)" -lt 10 ] || fail "each try of the shrinker prints the assertion"
ODD=loop exits 7 odd_class sim hunt --nodes 1 --runs 1
says 'does not hold: Odd has spent 10 seconds of processor time in on_proposal()'

ODD=none
green odd_class sim explore --crash-points one.json --seed 1
ODD=rand
exits 6 odd_class sim explore --crash-points one.json --seed 1
says 'different outputs for the same input'
exits 6 odd_class sim run one.json --seeds 1 --twice 100%
says 'rand()'
says 'second: entries from 1 on: 1; timer at'
never_says bisect
