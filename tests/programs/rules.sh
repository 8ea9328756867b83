#!/usr/bin/env bash
# The rules that all commands share. Each row of the table at the end applies one rule to one
# command, in a new directory. A rule is a function that takes its parameters, and then the words
# after `snowflk sim`. rules_evidence.sh and rules_fit.sh continue the table.
#
# usage: rules.sh BIN [RULE]
# shellcheck source=tests/programs/common.sh
# shellcheck disable=SC2016,SC2034,SC2317  # The table and eval use these.
. "$(dirname "$0")/common.sh"
unset PARALLEL_SEQ SNOWFLK_SHARD

# ---- Inputs ----

echo '{"story": "Fails.", "script": [{"until": "leader", "within": "1ms"}]}' >fails.json
echo '{"story": "Takes hours.", "duration": "9000h"}' >endless.json
echo '{"story": "Has clients.", "workload": {"clients": 2, "operations": 30}}' >clients.json
hanging_store='python3 odd_store.py "time.sleep(99)" "import time"'
hanging_raft='python3 odd_node.py "time.sleep(99)"'
wrong_raft='MISTAKE=vote python3 my_raft.py'
hunt=(hunt --without 'corpus,whole')
green snowflk sim "${hunt[@]}" --runs 5 --corpus worlds
green snowflk sim campaign run calm.json --count 2 --out results
green snowflk sim "${hunt[@]}" --runs 5 --seed 2 --corpus others
green snowflk sim campaign run calm.json --count 3 --out more
green snowflk sim run clients.json --history history

mkdir 'my node'
echo 'import sys; sys.path[1:1] = ["."]; import runpy' >'my node/main.py'
echo 'runpy.run_module("my_raft", run_name="__main__")' >>'my node/main.py'
export NODE_HOME='my node'
echo '{"story": "Fails unless n1 leads.", "nodes": 3, "script": [{"until": "leader"}],
  "expect": {"leader": 1}}' >sometimes.json

# ---- Helpers ----

exists() { compgen -G "$1" >/dev/null; }
has_no() { ! exists "$1" || fail "it has left $(compgen -G "$1")"; }
has_verdict() { snowflk sim "$@" >out 2>&1 || [ $? -gt 2 ] || fail "it has no verdict"; }
await() {  # await SECONDS COMMAND...
  local tries=$(($1 * 20))
  until "${@:2}"; do
    ((tries-- > 0)) || fail "timeout: ${*:2}"
    sleep 0.05
  done
}
start() {
  env --default-signal "$@" >out 2>&1 &
  pid=$!
  trap 'has_ended || kill -s KILL $pid' EXIT
}
has_ended() { ! kill -0 "$pid" 2>/dev/null; }
# CPU time of the command or of its workers, so that a busy machine does not matter.
has_worked() {
  local each
  for each in $pid $(<"/proc/$pid/task/$pid/children"); do
    cat "/proc/$each/stat" 2>/dev/null
  done | awk '{ ticks += $14 + $16 } END { exit ticks < 20 }'
}
stop() {  # stop SIGNAL CODE
  local code=0
  kill -s "$1" "$pid"
  await 5 has_ended
  wait "$pid" || code=$?
  [ $code = "$2" ] || fail "it has exited with $code after SIG$1"
}

# ---- Rules ----

no_run_is_inconclusive() {  # CODE
  exits "$1" snowflk sim "${@:2}"
  says 'inconclusive: no run was completed'
}

signal_saves() {  # SIGNAL FILE
  start snowflk sim "${@:3}"
  await 60 has_worked
  stop "$1" 8
  exists "$2" || fail "$2 is missing"
}

saves_while_running() {  # FILE
  start snowflk sim "${@:2}"
  await 60 exists "$1"
  ! has_ended || fail "it has ended"
}

respects_nohup() {
  start nohup snowflk sim "$@"
  await 60 has_worked
  kill -s HUP "$pid"
  sleep 0.5
  ! has_ended || fail "SIGHUP has stopped it"
  stop TERM 8
}

# Repeating the command loses nothing, so it makes no further backup.
backs_up() {  # FILE
  echo precious >"$1"
  echo older >"$1.~1~"
  has_verdict "${@:2}"
  says "$1.~2~"
  [ "$(cat "$1".~?~)" = $'older\nprecious' ] || fail "the backups are wrong"
  ! grep -q precious "$1" || fail "$1 was not written"
  has_verdict "${@:2}"
  has_no '*.~3~'
}

backs_up_only_losses() {  # BACKUPS FIRST_WORDS SECOND_WORDS
  eval "has_verdict ${*:4} $2; has_verdict ${*:4} $3"
  [ "$(find . -name '*.~*~' | wc -l)" = "$1" ] || fail "it has not made $1 backups"
}

# The write fails after 1 KiB. The file is a link, which must be followed.
writes_atomically() {  # FILE
  echo precious >target
  ln -s target "$1"
  (ulimit -f 1; trap '' XFSZ; snowflk sim "${@:2}" 2>&1) | cat >out
  says 'File too large'
  [ "$(<target)" = precious ] || fail "the file is damaged"
  has_no '*.tmp-*'
  has_verdict "${@:2}"
  [[ -L $1 && $(<target) != precious ]] || fail "the link was not followed"
}

none_writes_nothing() {
  red snowflk sim "$@" none
  says 'does not hold'
  has_no none
  has_no 'snowflk-*'
}

keeps_failing_worlds() {
  red snowflk sim "$@" --corpus worlds --distil few
  [ "$(grep -h ^p few)" = "$(grep -h ^p worlds/*)" ] || fail "worlds are missing"
}

parallel_jobs() {  # DISTINCT_RESULTS
  local job
  for job in 1 2; do PARALLEL_SEQ=$job snowflk sim "${@:2}" --json 2>out; done >both
  [ "$(sort -u both | wc -l)" = "$1" ] || fail "two jobs do not have $1 distinct results"
}

edit_restarts_campaign() {  # FILE
  green snowflk sim campaign run calm.json --count 1 "${@:2}"
  echo '# edited' >>unrelated.py
  green snowflk sim campaign run calm.json --count 1 "${@:2}"
  says 'reusing the results'
  echo '# edited' >>"$1"
  green snowflk sim campaign run calm.json --count 1 "${@:2}"
  never_says 'reusing the results'
}

changed_variable_stops_campaign() {  # PROGRAM MISTAKE
  green "$1" sim campaign run --count 5
  MISTAKE=$2 exits 1 "$1" sim campaign run --count 5
  says 'no longer give the recorded runs'
}

# The command does not name my_raft.py, so only rerunning seeds can reveal a change to it.
changed_import_stops_campaign() {  # CODE
  local results
  exits "$1" snowflk sim campaign run "${@:2}"
  results=$(cat campaigns/*/*/results.ndjson)
  echo '# edited' >>my_raft.py
  exits "$1" snowflk sim campaign run "${@:2}"
  says 'reusing the results'
  sed -i 's/{"term": self.term, /&"extra": 1, /' my_raft.py
  exits 1 snowflk sim campaign run "${@:2}"
  says 'no longer give the recorded runs'
  [ "$(cat campaigns/*/*/results.ndjson)" = "$results" ] || fail "it has changed the results"
}

# The first run of the search never ends, and all others fail. The node tells them apart by the
# random number of its first request, which a search of that run alone has recorded.
reports_failures_behind_a_slow_run() {  # CODE FIRST_RUN_WORDS WORDS
  local node=(--nodes 1 --time-scale 150ms --node-timeout 1m --node 'python3 odd_store.py "$ODD"')
  ODD='print(self.random, file=open("first", "a"))' eval 'has_verdict '"$2"' "${node[@]}"'
  ODD='assert str(self.random) in open("first").read(); __import__("time").sleep(99)' \
    eval 'exits "$1" snowflk sim '"$3"' --jobs 2 --budget 4s "${node[@]}"'
  says AssertionError
}

# ---- The table ----

run_table "${2:-}" 3<<'END'
no_run_is_inconclusive 8   hunt --budget 200ms --json --node "$hanging_store"
no_run_is_inconclusive 8   hunt --budget 200ms --node "$hanging_raft"
no_run_is_inconclusive 8   swarm --seeds 1..9 --budget 200ms --node "$hanging_store"
no_run_is_inconclusive 42  campaign run --budget 200ms --jobs 1 --node "$hanging_raft"
no_run_is_inconclusive 42  campaign run endless.json --budget 200ms --jobs 1

reports_failures_behind_a_slow_run 7   'swarm --seeds 1'         'swarm --seeds 1..4'
reports_failures_behind_a_slow_run 42  'campaign run --count 1'  'campaign run --count 4'
reports_failures_behind_a_slow_run 7   'hunt --runs 1'           'hunt --no-shrink'

signal_saves HUP  'new/*.corpus'    "${hunt[@]}" --budget 2m --corpus new
signal_saves QUIT 'new/*.corpus'    "${hunt[@]}" --budget 2m --corpus new
signal_saves XCPU 'new/*.corpus'    "${hunt[@]}" --budget 2m --corpus new
signal_saves HUP  ledger            swarm --seeds 1..999999 --budget 2m --ledger ledger
signal_saves HUP  '*/*/*/state.json'  campaign run endless.json --budget 2m --jobs 1
signal_saves USR1 '*/*/*/state.json'  campaign run --budget 2m --jobs 1
signal_saves HUP  '*.search'        explore --priorities --budget 2m
signal_saves USR2 '*.search'        explore --forks --budget 2m
signal_saves HUP  '*.search'        explore --exhaustive --terms 5 --entries 4 --budget 2m
saves_while_running 'new/*.corpus'  "${hunt[@]}" --budget 2m --corpus new
saves_while_running 'snowflk-*.json'  hunt --budget 2m --keep-going --node "$wrong_raft"
respects_nohup                      "${hunt[@]}" --budget 2m

backs_up file  run calm.json --trace file
backs_up file  run calm.json --tla file
backs_up file  run clients.json --history file
backs_up file  run calm.json --page file
backs_up file  run calm.json --chrome file
backs_up file  run calm.json --shiviz file
backs_up file  run calm.json --mermaid file
backs_up file  run calm.json --junit file
backs_up file  replay calm.json --chain file
backs_up file  check history --export ndjson --to file
backs_up file  swarm --seeds 1 --mode lite --ledger file
backs_up file  campaign merge results --into file
backs_up file  campaign report results --into file
backs_up index.html                           gallery . calm.json
backs_up snowflk-fails-seed1.trace            run fails.json
backs_up snowflk-fails-seed1.min.json         shrink fails.json
backs_up snowflk-fails-seed1.priorities.json  explore --priorities fails.json --budget-runs 1
backs_up_only_losses 0 1 2  run calm.json --trace trace --page page --seed
backs_up_only_losses 0 1 2  swarm --mode lite --ledger ledger --seeds
backs_up_only_losses 1 1 2  shrink fails.json --out small --seed
backs_up_only_losses 0 results 'results more'  campaign merge
backs_up_only_losses 1 results more            campaign merge
backs_up_only_losses 1 worlds others           "${hunt[@]}" --distil few --corpus

writes_atomically file  run calm.json --page file
writes_atomically file  run clients.json --history file
writes_atomically file  check history --page file
writes_atomically file  swarm --seeds 1 --mode lite --ledger file
writes_atomically file  campaign report results --into file

none_writes_nothing  run fails.json --failures
none_writes_nothing  run fails.json --seeds 1..2 --failures
none_writes_nothing  hunt --runs 3 --keep-going --node 'python3 odd_node.py 1/0' --failures
none_writes_nothing  explore --priorities fails.json --budget-runs 1 --found

keeps_failing_worlds  hunt --node 'python3 odd_node.py 1/0'
keeps_failing_worlds  hunt --node 'python3 odd_store.py 1/0'

parallel_jobs 2  "${hunt[@]}" --runs 5
parallel_jobs 2  "${hunt[@]}" --runs 5 --shards 2
parallel_jobs 1  "${hunt[@]}" --runs 5 --seed 7
parallel_jobs 1  "${hunt[@]}" --runs 5 --shard 1/2

edit_restarts_campaign 'my node/main.py'  --node 'python3 "my node/main.py"'
edit_restarts_campaign 'my node/main.py'  --node 'python3 "${NODE_HOME}"/main.py'
changed_variable_stops_campaign my_raft timer
changed_import_stops_campaign 0   calm.json --count 3 --node 'python3 "my node/main.py"'
changed_import_stops_campaign 0   --seeds 1..9 --shard 1/2 --node 'cd .&&python3 -m my_raft'
changed_import_stops_campaign 42  sometimes.json --count 9 --node 'python3 -m my_raft'
END
