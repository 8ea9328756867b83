#!/usr/bin/env bash
# Continues the table of rules.sh: runs fit the time scale, the fault model and the reports of a
# user's nodes, and saved files and printed commands pin what was run.
#
# usage: rules_fit.sh BIN [RULE]
# shellcheck source=tests/programs/common.sh
# shellcheck disable=SC2034,SC2317  # The table uses these variables and functions.
. "$(dirname "$0")/common.sh"
unset PARALLEL_SEQ SNOWFLK_SHARD

# ---- Inputs ----

fails='"script": [{"until": "leader", "within": "1ms"}]'
echo '{"story": "Random.", "swarm": true}' >random.json
echo '{"story": "Short.", "swarm": true, "duration": "2s", "nodes": 3}' >short.json
echo '{"story": "Fails.", "swarm": true, '"$fails}" >fails.json
echo '{"story": "Fails.", "release": "current", '"$fails}" >old.json
echo '{"story": "A jump.", "script": [{"run": "9ms"}, {"jump": 1, "ms": 50}]}' >jump.json
flawed='python3 flawed_stores.py'
variant='python3 raft_variants.py'
split_brain=(--node "$flawed SplitBrain 5000")
slow_store=(--node "$flawed Late 5000")
tcp='{"reordering": false, "duplicates": false}'

# ---- Rules ----

prints() {  # CODE PATTERN
  exits "$1" snowflk sim "${@:3}"
  grep -qE -- "$2" out || fail "it does not print $2"
}

# The bounds keep these rates within a factor of three. A shorter timeout fails more often.
finds_split_brain() {  # CLASS TIMEOUT_MS
  exits 5 snowflk sim swarm --seeds 1..60 --nodes 3 --twice 0 --failures none --node "$flawed $*"
  local failed
  failed=$(grep -oP ' failed=\K\d+' out)
  ((12 <= failed && failed <= 36)) || fail "$failed seeds fail"
}

is_unscaled() {  # CODE
  local default
  exits "$1" snowflk sim "${@:2}" --time-scale 150ms
  default=$(digest)
  exits "$1" snowflk sim "${@:2}"
  never_says time_scale
  [ "$(digest)" = "$default" ] || fail "the run is scaled"
}

# Both the printed command and the trace repeat the first failure.
repeats() {  # CODE PATTERN_OF_THE_COMMAND
  local first trace node=()
  [ "${*: -2:1}" != --node ] || node=("${@: -2}")
  prints "$1" "^to repeat it: .*$2" "${@:3}"
  first=$(grep -m 1 '^verdict=.* property=' out)
  trace=$(grep -oP '\S+\.trace' out | head -n 1)
  exits "$1" eval "$(offered 'to repeat it')"
  says "$first"
  exits "$1" snowflk sim replay "$trace" "${node[@]}"
  says "$first"
}

saves() {  # CODE FILES PATTERN
  local file
  exits "$1" snowflk sim "${@:4}"
  for file in $2; do grep -qE -- "$3" "$file" || fail "$file lacks $3"; done
}

hunt_saves_scale() {
  saves 5 'snowflk-*.json' '"time_scale": "5s"' hunt --runs 50 --nodes 2 "$@"
  exits 5 snowflk sim run ./*.min.json "$@"
}

# A corpus entry keeps its own scale, whatever that of the hunt is.
corpus_keeps_scale() {
  saves 0 'worlds/*.corpus' ' t5000' hunt --runs 1 --corpus worlds --no-strict --time-scale 5s "$@"
  rerun() {
    cp -r worlds "$1"
    green snowflk sim hunt --runs 1 --no-strict --corpus "$1" --time-scale "$@" --json
    grep -oP '"digest":"?\w+' out
  }
  local scaled unscaled
  scaled=$(rerun 5s "$@")
  [ "$(rerun 1s "$@")" = "$scaled" ] || fail "the entry has lost its scale"
  sed -i 's/ t5000//' worlds/*.corpus
  unscaled=$(rerun 200ms "$@")
  [[ $unscaled != "$scaled" && $(rerun 9s "$@") = "$unscaled" ]] || fail "an old entry is scaled"
}

idle_swarm() {  # SURVIVES
  exits 4 snowflk sim swarm --seeds 1..30 --nodes 3 --twice 0 --failures none --json \
    --node "$variant Idle '$1'"
}
idle_swarm '{"loss": true}'
mv out all_faults
excludes() {  # SURVIVES KEY...: these counts and options of a run become 0.
  local key
  idle_swarm "$1"
  for key in "${@:2}"; do
    grep -q "\"$key\":[1-9]" all_faults || fail "the control has no $key"
    ! grep -q "\"$key\":[1-9]" out || fail "$key remains"
  done
}

with_survives() {  # CODE PATTERN CLASS SURVIVES
  prints "$1" "$2" "${@:5}" --failures none --node "$variant $3 '$4'"
}

rejects_progress() {  # PROPERTY TEXT ROWS
  exits 3 snowflk sim run calm.json --failures none \
    --node "python3 odd_node.py 1 'Odd.replication_progress = lambda n: $3'"
  says "$1 does not hold"
  says "$2"
}

fits_schema() {
  green snowflk sim run calm.json --node "$1 | tee -a answers"
  grep -q '"progress"' answers || fail "it reports no progress"
  green python3 check_lines.py "$top/docs/node.schema.json" <answers
}

# The advice is only for a trace of another build, and its first command works.
advises_on_divergence() {
  green snowflk sim run calm.json --trace FILE "$@"
  sed -i '9s/"t":/"t":1/' FILE
  exits 9 snowflk sim replay FILE "$@"
  never_says 'You can:'
  sed -i '1s/"build":"/&other-/' FILE
  exits 9 snowflk sim replay FILE "$@"
  says 'search for the failure again: snowflk sim hunt'
  green eval "$(offered '  run its scenario and seed on this build')"
}

# ---- The table ----

run_table "${2:-}" 3<<'END'
finds_split_brain SplitBrain 200
finds_split_brain SplitBrain 5000
finds_split_brain SplitBrain 60000
finds_split_brain TickingSplitBrain 5000
prints 5 linearizability      hunt --runs 20 --failures none --node "$flawed SplitBrain 20"
prints 0 ' time_scale=[3-6]'  swarm --seeds 1..3 --nodes 3 --strict --node "$variant Slow"
prints 3 vote_once            hunt --runs 50 --failures none --node "MISTAKE=vote $variant Slow"
prints 0 ' time_scale=7s '    swarm --seeds 1 --time-scale 7s --no-strict "${slow_store[@]}"
prints 42 ' --time-scale 5s'  campaign run --count 6 --nodes 3 "${split_brain[@]}"
prints 1 'from 10ms to 10m'   swarm --seeds 1 --time-scale 9ms "${slow_store[@]}"
prints 1 'from 10ms to 10m'   hunt --time-scale 11m "${slow_store[@]}"
prints 1 'for your own'       swarm --seeds 1 --time-scale 1s
is_unscaled 5  run random.json --seeds 1..3 "${split_brain[@]}"
is_unscaled 0  swarm --seeds 1..3 --node 'python3 my_raft.py'
hunt_saves_scale    "${split_brain[@]}"
corpus_keeps_scale  --node "$flawed Volatile"

excludes '{"down": 0}'             process_crash machine_crash power_cut permanent_fault
excludes '{"down": "minority"}'    power_cut
excludes '{"down_for_good": 0}'    permanent_fault
excludes '{"restarts": false}'     power_cut crash_loop_every_ns
excludes '{"loss": false}'         loss_ppm partition one_way leader_change_every_ns
excludes '{"reordering": false}'   reorder_ppm tail_ppm jam swizzle
excludes '{"duplicates": false}'   duplicate_ppm straggler_ppm
excludes '{"pauses": false}'       pause stall
excludes '{"drift_ppm": 0}'        drift_ppm_max drift_change
excludes '{"delay": 50000}'        tail_ppm jam pause
with_survives 4 'model: "clock' Idle '{"clock_jumps": false}'      run jump.json
with_survives 4 convergence     Slow '{"served_within": 1000000}'  run calm.json
with_survives 0 verdict=pass    Slow '{}'                          run calm.json
with_survives 1 '0 or "minor'   Idle '{"down_for_good": "all"}'    run calm.json
with_survives 1 '"reorder"'     Idle '{"reorder": false}'          run calm.json
with_survives 7 'out of order'  Fifo '{}'                          run short.json --seeds 1..8
with_survives 0 passed=8        Fifo "$tcp"                        run short.json --seeds 1..8

prints 0 passed=8  run short.json --seeds 1..8 --strict --node "$variant Reporting"
rejects_progress replication_progress 'begin at 1'       '[(p, 0, 0) for p in n.peers]'
rejects_progress replication_progress 'log ends at 0'    '[(p, 2, 0) for p in n.peers]'
rejects_progress replication_progress 'log ends at 0'    '[(p, 1, 1) for p in n.peers]'
rejects_progress replication_progress 'that node lacks'  '[(p, 1, len(n.log)) for p in n.peers]'
rejects_progress interface '[FOLLOWER, NEXT, MATCH]'     '[(1, 1)]'
rejects_progress interface 'as a follower'               '[(4, 1, 0)]'
rejects_progress interface 'one item for each follower'  '[(1, 1, 0)] * 2'
fits_schema "$variant Reporting '$tcp'"

repeats 5 ' --time-scale 5s'     swarm --seeds 1..6 --nodes 3 "${split_brain[@]}"
repeats 4 'fails.json --seed 1'  run fails.json
saves 0 '*.min.json' '"format": 3'            shrink old.json
saves 4 'snowflk-*.json' '"format": 3'        explore --priorities old.json --budget-runs 1
saves 4 'snowflk-*.json' '"workload"'         explore --priorities fails.json --budget-runs 1
advises_on_divergence
advises_on_divergence --node 'python3 my_raft.py'
END
