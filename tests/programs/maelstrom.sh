#!/usr/bin/env bash
# Tests --maelstrom with programs in several languages.
#
# usage: maelstrom.sh BIN [TEXT]   run only the rows that contain TEXT
# shellcheck source=tests/programs/common.sh
. "$(dirname "$0")/common.sh"

cp "$top"/tests/programs/maelstrom/*.{py,mjs} .
cat >wrapper.sh <<'END'
#!/bin/bash
how=$(echo plain | cat)
mkdir -p logs && sleep 0.1
python3 odd.py "$how"
END
chmod +x wrapper.sh
cat >values.json <<'END'
{"story": "Any JSON value is sent as it is.", "script": [
  {"propose": ["SET", "[1]", "{\"a\":[true,1.5]}"], "to": 2}, {"run": "1s"},
  {"propose": ["SET", "[1]", "text", "IFEQ", "{\"a\":[true,1.5]}"], "to": 3}, {"run": "1s"},
  {"propose": ["GET", "[1]"], "to": 1}, {"run": "1s"}]}
END

# These nodes have no failover.
stay_up=(--no-faults crashes)
swarm() {
  exits "$1" snowflk sim swarm --seeds "$2" --failures none "${stay_up[@]}" --maelstrom "${@:3}"
}
passes() { swarm 0 1..3 "$@" --twice 100%; }
reports() {  # reports EXIT HOW TEXT OPTION...
  exits "$1" snowflk sim run values.json --maelstrom "python3 odd.py $2" "${@:4}"
  says "$3"
}
refuses() { swarm 1 1 "$1" "${@:3}"; says "$2"; }
finds() {  # finds EXIT TEXT OPTION...: a hunt fails, and its shrunk scenario fails the same way.
  exits "$1" snowflk sim hunt --seed 1 --runs 1000 "${stay_up[@]}" --maelstrom "${@:3}"
  says "$2"
  exits "$1" eval "$(offered 'to read its story')"
  says "$2"
}
restarts_a_node_with_a_disk() {  # It replies too early. The saved failure keeps its faults.
  local node=("${stay_up[@]}" --maelstrom 'python3 odd.py early_disk')
  green snowflk sim swarm --seeds 1..5 "${node[@]}" --no-faults restarts
  says crashes=0
  exits 5 snowflk sim swarm --seeds 1..40 "${node[@]}"
  local traces=(./*.trace)
  exits 5 snowflk sim replay "${traces[0]}" "${node[@]}" --no-faults restarts
}
keeps_files() {  # The node forgets to sync its directory, which only a power cut shows.
  local crash
  for crash in '"crash": 1' '"power_cut": 1, "unsynced": "lost"'; do
    echo '{"story": "A restart.", "script": [{"propose": ["SET", "1", "7"], "to": 1}, {"run": "1s"},
      {'"$crash"'}, {"restart": 1}, {"run": "1s"}, {"propose": ["GET", "1"], "to": 1},
      {"run": "1s"}]}' >restart.json
    snowflk sim run restart.json --maelstrom 'python3 odd.py early_file' >out 2>&1 || true
    grep -o '^verdict=[a-z]*' out
  done >verdicts
  says 'the power cut has lost the renaming of'
  [ "$(paste -sd ' ' verdicts)" = 'verdict=pass verdict=linearizability' ] || fail "$(cat verdicts)"
  [ ! -e data ] || fail 'a real file has been created'
}
notices_a_changing_file() {
  while date +%N >changing.txt; do sleep 0.01; done &
  local writer=$!
  swarm 6 1..2 'python3 odd.py changing' --twice 100% || true
  kill $writer
  says 'does not control'
}
reports_undefined_behavior() {
  echo 'int main(int count, char**) { count += 0x7fffffff; }' >overflow.cc
  "${CXX:-g++}" -fsanitize=undefined overflow.cc -o overflow
  exits 1 snowflk sim run values.json --maelstrom './overflow && exec python3 odd.py plain'
  says 'signed integer overflow'
}
carries_any_message() {
  green snowflk sim run values.json --maelstrom 'python3 odd.py chatty' --page page.html --verbose
  says 'prints: <b>got</b> cas'
  says a__b____
  says 'answers request 11 with "text"'
}
calls_n0_by_its_name() {
  echo '{"story": "A request.", "script": [{"propose": ["GET", "1"], "to": "n0"}]}' >n0.json
  exits 7 snowflk sim run n0.json --maelstrom 'python3 odd.py abort' --node-count 3 --verbose
  says 'node 0 was killed'
  never_says ' n3'
}
explores() {
  green snowflk sim explore --priorities --budget-runs 5 --save none "${stay_up[@]}" \
    --maelstrom maelstrom_node
}
shrinks_to_its_faults() {  # The heartbeats need no steps.
  local stay_up=(--no-faults "crashes,pauses")
  finds 5 'not linearizable' 'python3 failover.py'
  grep -qE '"(cut|jam)":' ./*.min.json || fail "the script has no partition"
  ! grep -E '"(deliver|wake|network)":' ./*.min.json || fail "the script is not simplified"
  [ "$(grep -c '^    {' ./*.min.json)" -le 5 ] || fail "the script has more than five steps"
  green snowflk sim explain ./*.min.json --maelstrom 'python3 failover.py'
}
scripts_faults_exactly() {  # The shrinker needs no full schedule to repeat a run.
  local trace node=("${stay_up[@]}" --maelstrom 'python3 odd.py fingerprint')
  exits 7 snowflk sim swarm --seeds "$1" "${node[@]}"
  for trace in ./*.trace; do green snowflk sim shrink "$trace" --runs 1 "${node[@]}"; done
  ! grep -l '"manual"' ./*.min.json >out || fail "these have a full schedule"
}
replays_a_python_race() {  # A hunt needs up to a minute for it, so the requests are scripted.
  local key steps=
  for key in {1..8}; do
    steps+=', {"propose": ["SET", "'$key'", "1"], "to": 1}, {"run": "200ms"},
      {"propose": ["SET", "'$key'", "2", "IFEQ", "1"], "to": 1},
      {"propose": ["SET", "'$key'", "3", "IFEQ", "1"], "to": 1}, {"run": "100ms"}'
  done
  echo '{"story": "Two CAS at once.", "nodes": 1, "script": ['"${steps#,}"']}' >race.json
  exits 5 snowflk sim run race.json --seeds 1..250 --maelstrom 'python3 threads.py race'
  local traces=(./*.trace)
  exits 5 snowflk sim replay "${traces[0]}" --maelstrom 'python3 threads.py race'
}
replays() {  # A passing run replays, unless a variable that the program reads has changed.
  local node=(--maelstrom 'python3 odd.py variable')
  green snowflk sim run values.json --trace run.trace "${node[@]}"
  green snowflk sim replay run.trace "${node[@]}"
  green snowflk sim bisect run.trace "${node[@]}"
  SETTING=1 exits 9 snowflk sim replay run.trace "${node[@]}"
  says 'environment variables'
}
runs_a_campaign() {
  exits 42 snowflk sim campaign run --seeds 1..3 --out results "${stay_up[@]}" \
    --maelstrom 'python3 odd.py 11'
  says linearizability
}
has_no_process() { ! grep -qsa "$1" /proc/[0-9]*/cmdline; }
leaves_no_process() {  # leaves_no_process SIGNAL
  local name=marker$$ pattern="[m]arker$$"
  snowflk sim hunt --jobs 2 "${stay_up[@]}" --maelstrom "python3 threads.py $name" >out 2>&1 &
  sleep 2
  ! has_no_process "$pattern" || fail "no node is running"
  kill -"$1" $!
  wait $! || true
  for _ in {1..50}; do has_no_process "$pattern" && return; sleep 0.1; done
  fail "a node has outlived the command"
}

waits_for_its_processes() {  # The budget ends in the middle of a run. Python adopts any orphan.
  green python3 -c 'import ctypes, os, subprocess, sys
ctypes.CDLL(None).prctl(36, 1)  # PR_SET_CHILD_SUBREAPER
subprocess.run(sys.argv[1:], check=True)
sys.exit(open(f"/proc/self/task/{os.getpid()}/children").read() or 0)' \
    snowflk sim hunt --jobs 2 --budget 5s --no-strict "${stay_up[@]}" --maelstrom maelstrom_node
}

run_table "${2:-}" 3<<'END'
passes maelstrom_node
passes 'python3 threads.py' --faults drift
passes 'python3 tasks.py'
passes 'node node.mjs'
passes 'python3 odd.py busy'
passes ./wrapper.sh
passes 'python3 odd.py plain | cat'
passes maelstrom_node --process-per-start
passes 'python3 odd.py names' --node-count 3
passes 'python3 odd.py 13'

finds 5 'not linearizable' 'maelstrom_node race'
finds 5 'not linearizable' 'maelstrom_node data_race'
replays_a_python_race
shrinks_to_its_faults
scripts_faults_exactly 2..6
replays
runs_a_campaign
explores
finds 7 'for a mutex that thread' 'maelstrom_node deadlock'
swarm 5 1..5 'python3 odd.py 11'
swarm 3 1..30 maelstrom_node --faults duplicates --waive linearizability; says 'and later with'
stay_up=(); swarm 4 1..20 maelstrom_node; says 'waits in read() for input'

swarm 0 1..8 'python3 odd.py disk'; never_says crashes=0
restarts_a_node_with_a_disk
swarm 0 1..8 'python3 odd.py file'; never_says crashes=0
keeps_files
swarm 5 1..40 'python3 odd.py unsynced_file' --waive convergence
swarm 0 1..3 'python3 odd.py log'; says crashes=0
swarm 0 1..3 'echo >boot.log; sync boot.log; exec maelstrom_node'; says crashes=0

carries_any_message
reports_undefined_behavior
reports 0 system 'prints: alarm' --verbose; [ ! -e written.log ]
echo old >requests.log; reports 0 log verdict=pass; [ "$(cat requests.log)" = old ]
reports 0 buffers 'first second third' --verbose
reports 8 udp 'only TCP is simulated'
reports 7 spin 'runs without waiting' --node-timeout 1s; says 'in misbehave'
reports 7 idle_loop 'runs without waiting'; says 'in misbehave'
reports 7 stuck 'is deadlocked'; says 'a lock or a condition'
reports 7 abort 'was killed by SIGABRT'; says 'last words'
reports 1 exit 'exited with code 1'; says 'name it with -w'
reports 7 sanitizer use-after-free; never_says 'name it with -w'
reports 3 panic 'panicked at log.rs:7'
reports 4 flood 'floods the network with gossip'
swarm 4 2 'python3 odd.py flood' -w g-counter --node-count 2; says 'floods the network'
reports 0 busy 'answers request' --verbose; never_says 'timer sleep fires'
reports 3 thread 'an uncaught error ended a thread'
reports 0 ticks verdict=pass --time-scale 4s
reports 0 wordy verdict=pass --time-scale 4s
reports 3 text 'which is not a JSON object'
reports 3 joined 'two messages share the line'; says 'xxx"}}{"src"'
calls_n0_by_its_name
reports 3 names 'with --node-count, the names begin with n0'
reports 0 service 'seq-kv answers its read key 1 with error code 20' --verbose
reports 3 anonymous 'as "src", which must be a node'
reports 3 stranger 'a node from n1 to n3'
reports 1 broadcast 'name it with -w'
reports 3 wrong_id 'the msg_id of its request'
reports 3 disagree 'two steps disagree on `x`'
swarm 4 1 'python3 odd.py silent' --nodes 3; says 'hold: node 3 has not answered init'
swarm 4 1 'python3 odd.py no_newline'; says 'has printed no newline after'
swarm 4 1 'python3 odd.py 1000'; says 'text "try later"'
notices_a_changing_file

refuses ./missing 'was not found'
refuses 'python3 missing.py' 'No such file'
refuses node.wasm 'go build -o node'
refuses maelstrom_node 'contradicts --nodes' --node-count 3 --nodes 5
refuses maelstrom_node 'expected duplicates, pauses' --faults fire
refuses maelstrom_node '--no-faults: expected' --no-faults fire
waits_for_its_processes
leaves_no_process TERM
leaves_no_process KILL
END
