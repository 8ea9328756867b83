#!/usr/bin/env bash
# A failure of a slow program shrinks with few inputs, and its report names the causes.
# shellcheck source=tests/programs/common.sh
. "$(dirname "$0")/common.sh"

echo '{"format": 3, "story": "Random.", "swarm": true}' >random.json
node=(--node 'MISTAKE=commit python3 my_raft.py')
steps() { grep -oP '^shrunk .* events=\K\d+' out; }

exits 3 snowflk sim run random.json --seeds 1..60 --failures none "${node[@]}"
seed=$(grep -m 1 -oP '^verdict=safety seed=\K\d+' out)
green snowflk sim shrink random.json --seed "$seed" --runs 150 --out short.json "${node[@]}"
[ "$(steps)" -le 100 ] || fail "150 runs leave $(steps) steps"

# A budget leaves a result from which shrinking continues.
green snowflk sim shrink short.json --budget 10s --out stopped.json \
  --node 'MISTAKE=commit python3 raft_variants.py Sluggish'
says 'stopped: by --budget (to resume: '
says minimal=no
green snowflk sim shrink stopped.json --out shortest.json "${node[@]}"
[ "$(steps)" -le 40 ] || fail "it leaves $(steps) steps"
exits 1 snowflk sim shrink short.json --budget soon "${node[@]}"
says 'expected a duration'

exits 3 snowflk sim run shortest.json "${node[@]}"
sed -i -n '/^the last step and its causes/,$p' out
says '=> append_entries_reply ('
says 'the rule in the paper: '

# The causes include an earlier crash, in which the node forgot its vote.
echo '{"story": "Two votes.", "heal": false, "manual": ["timers"], "waive": ["vote_once"],
  "script": [{"cut": ["1<->3"]}, {"campaign": 1}, {"run": "1s"}, {"crash": 2}, {"restart": 2},
  {"run": "1s"}, {"campaign": 3}, {"run": "1s"}]}' >forgetful.json
exits 3 snowflk sim run forgetful.json --node 'MISTAKE=vote python3 my_raft.py'
grep -qE 'n2  event [0-9]+: .*crash' out || fail "the crash is not among the causes"

echo '{"story": "No majority.", "heal": false, "script": [{"crash": [2, 3]},
  {"until": "leader", "within": "20s"}]}' >stuck.json
exits 4 snowflk sim run stuck.json "${node[@]}"
says 'similar lines, which --verbose prints'
says 'times) deadline reached: starts an election'
exits 1 snowflk sim gallery stuck.json
says 'stuck.json is a scenario'
exits 1 snowflk sim bisect stuck.json stuck.json
says 'a scenario, not a trace'
exits 4 snowflk sim run stuck.json "${node[@]}"
[ "$(wc -l <out)" -le 40 ] || fail "the story is not folded"
exits 4 snowflk sim run stuck.json --verbose "${node[@]}"
never_says 'similar lines'
says 'election in term 9,'
