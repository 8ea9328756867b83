#!/usr/bin/env bash
# Continues the table of rules.sh: evidence, warnings, --no-strict, --junit and terminal output.
# tests/tools/run/verdict_test.cpp has the threshold of each warning.
#
# usage: rules_evidence.sh BIN [RULE]
# shellcheck source=tests/programs/common.sh
# shellcheck disable=SC2034,SC2317  # The table uses these variables and functions.
. "$(dirname "$0")/common.sh"
unset PARALLEL_SEQ SNOWFLK_SHARD

# ---- Inputs ----

scenario() { echo "{\"story\": \"A test.\", $2}" >"$1.json"; }
workload='"workload": {"clients": 2, "operations": 30}'
scenario clients "$workload"', "duration": "1s", "network": {"duplicate": "20%"}'
scenario crashes "$workload"', "duration": "1s", "faults": {"machine_crash_every": "200ms"}'
scenario restart '"nodes": 1, "script": [{"run": "5ms"}, {"propose": ["SET", "x", "1"], "to": 1},
  {"run": "1s"}, {"power_cut": 1}]'
scenario busy '"duration": "900ms", "workload": {"operations": 500, "think_mean": "1ms"}'
scenario rare_crashes '"duration": "1s", "faults": {"process_crash_every": "1h"}'
scenario unanswered "$workload"', "duration": "50ms", "heal": false'
scenario all_down '"format": 3, "heal": false, "script": [{"power_cut": "all"}],
  "expect": {"value": {"x": 1}}'
scenario brief '"format": 3, "swarm": true, "duration": "2s"'
scenario no_time '"format": 3, "script": [{"isolate": 1}, {"propose": ["GET", "x"], "to": 1},
  {"heal": "all"}]'
scenario fails '"script": [{"until": "leader", "within": "1ms"}]'
scenario missed '"duration": "1s", "forks": [{"event": 1000000, "seed": 1}]'
scenario stale '"format": 3, "recorded": true, "manual": ["messages"], "heal": false,
  "script": [{"run": "1ms"}, {"deliver": "append_entries", "link": "1->2"}]'
sed 's/"link"/"optional": true, &/' stale.json >optional.json
sed 's/append_entries/beat/' stale.json >stale_store.json
green snowflk sim run clients.json --trace clients.trace
sed 's/"heal"/"lenient": true, &/' stale.json >lenient.json
scenario old '"script": [{"until": "leader", "within": "450ms"}]'
scenario no_effect '"script": [{"crash": 2}, {"crash": 2}, {"restart": 2}]'
scenario no_upgrades '"format": 3, "duration": "1s", "faults": {"upgrade_every": "100ms"}'
scenario no_flips '"format": 3, "duration": "1s", "faults": {"bit_flip_every": "100ms"}'
exits 8 snowflk sim run stale.json --trace stale.trace
exits 8 snowflk sim run unanswered.json --trace unanswered.trace
exits 4 snowflk sim run fails.json --trace fails.trace

printf '0 :invoke :write 1\n0 :ok :write 1\n' >unread.log
printf '0 :invoke :read nil\n0 :ok :read 1\n' | cat unread.log - >good.log
sed '$s/1/nil/' good.log >wrong.log
printf '0 :invoke :write %s\n0 :fail :write %s\n' {2..20}{,} >refused.log
cat good.log refused.log >thin.log
for _ in {1..12}; do cat good.log; done >same.log
{
  printf '%s :invoke :read nil\n' {1..20}
  cat unread.log
  printf '%s :ok :read 1\n' {1..20}
} >concurrent.log
printf '1 :invoke :cas [1 2]\n1 :fail :cas [1 2] [:%s "no"]\n' precondition-failed |
  cat good.log - >mismatch.log
sed s/precondition-failed/temporarily-unavailable/ mismatch.log >unavailable.log
printf '1 :invoke :read nil\n1 :fail :read nil [:key-does-not-exist "no"]\n' |
  cat good.log - >absent.log
echo '0 :invoke :write' | cat good.log - >no_value.log

printf '0 :invoke :cas [1 %s]\n0 :info :cas [1 %s]\n' {2..21}{,} |
  awk '{ $1 = int((NR + 1) / 2) } 1' | cat good.log - >timeouts.log
for _ in {1..5}; do tail -n 2 good.log; done >>timeouts.log
cat same.log refused.log refused.log >ends_early.log
for _ in {1..20}; do cat unread.log; done >only_writes.log
for key in {1..21}; do
  printf '{:process 0 :type :%s :f :write :value [%s 1]}\n' invoke "$key" ok "$key"
done >keys.edn
printf '{:process 0 :type :%s :f :read :value [1 %s]}\n' invoke nil ok 1 >>keys.edn

raft=(--node 'python3 my_raft.py')
store=(--node 'python3 odd_store.py 1')
flawed='python3 flawed_stores.py'
variant='python3 raft_variants.py'
no_restarts='{"restarts": false}'
no_failover='{"down_for_good": 0}'
no_cas=(--waive convergence --node "$flawed CasNeverMatches")
refusing=(--waive convergence --node "$flawed Refusing")
forgetful=(--waive linearizability --process-per-start --node "$flawed Global")
late=(--time-scale 150ms --node "$flawed Late 8000")
awkward=(--node "python3 odd_store.py 'self.fail(\"<a b=\\\"&\\\">]]> größer \\x01\\uffff\")'")
delay='time.sleep(0.4 * (self.id < 2 and request.id < 20))'
slow=(--node "python3 odd_store.py '$delay' 'import time'")
hunt=(hunt --without 'corpus,whole')
sim() { "${program:-snowflk}" sim "$@"; }

# ---- Rules ----

has_evidence() {
  green sim "$@"
  grep -qE ' answered=[1-9][0-9]* by_kind=\S+:[1-9]\S* in_faults=[1-9][0-9]* faults=[1-9]' out ||
    fail "the evidence is missing"
  never_says warning
}

# The text and the JSON have the same counts.
has_json_evidence() {
  has_evidence "$@"
  local counts
  counts=$(grep ' by_kind=' out | grep -oP ' (answered|in_faults|faults)=\K\d+' | paste -sd,)
  green sim "$@" --json
  json_holds "[$counts] == [sum(kind[key] for kind in evidence['operations'].values())
    for key in ('answered', 'answered_in_faults')] + [sum(evidence['faults'].values())]"
}

prints() {  # CODE TEXT
  exits "$1" sim "${@:3}"
  says "$2"
}

prints_json() {  # CODE EXPRESSION
  exits "$1" sim "${@:3}" --json
  json_holds "$2"
}

never_passes() { ! grep -qE 'passed=[1-9]' out || fail "it counts seeds as passed"; }

# Every form of the result has the same verdict.
says_inconclusive_everywhere() {
  exits 8 sim run "$@" --page page.html --trace run.trace --chrome chrome.json
  ! grep -aE 'verdict("?: ?"|=)pass' out run.trace chrome.json || fail "one of them says pass"
  says verdict=inconclusive
  exits 8 sim run "$@" --seeds 1..2
  [ "$(grep -c '^verdict=inconclusive' out)" = 2 ] || fail "a seed has another verdict"
  exits 8 sim run "$@" --seeds 1..2 --json
  json_holds 'verdict == "inconclusive"'
  exits 42 sim campaign run "$@" --count 2
  green sim campaign report campaigns --into campaign.html
  grep -q '<h1>.*inconclusive' campaign.html || fail "the campaign's report has another heading"
}

is_inconclusive() {  # CODE
  exits "$1" sim "${@:2}" --junit report.xml
  says "${program:-snowflk}: inconclusive: "
  says inconclusive=yes
  never_passes
  green python3 check_junit.py report.xml 0 1
  says inconclusive
}

warns() {  # STRICT_CODE TEXT
  green sim "${@:3}" --no-strict
  grep 'warning: ' out | grep -qF -- "$2" || fail "it does not warn: $2"
  says ' warnings='
  exits "$1" sim "${@:3}" --junit report.xml
  never_passes
  green python3 check_junit.py report.xml 0 1
  says "$2"
}

never_warns() {
  green sim "$@"
  never_says warning
}

# The rule holds for a new campaign, for a resumed one, and for the merged results.
in_campaigns() {  # RULE_WITH_PARAMETERS
  eval "$1"' campaign run --count 2 "${@:2}"'
  eval "$1"' campaign run --count 2 "${@:2}"'
  eval "$1 campaign merge campaigns"
}

writes_junit() {  # CODE FAILURES TEXT
  exits "$1" sim "${@:4}" --junit report.xml
  green python3 check_junit.py report.xml "$2" 0
  says "$3"
}

error_replaces_junit() {
  writes_junit 0 0 verdict=pass run calm.json
  exits 1 sim "$@" --junit report.xml
  green python3 check_junit.py report.xml 0 1
}

on_terminal() {
  python3 -c 'import os, pty, sys; sys.exit(os.waitstatus_to_exitcode(pty.spawn(sys.argv[1:])))' \
    snowflk "$@" </dev/null
}
seed_lines() { grep -oE '(faults|verdict=[a-z]+) seed=[0-9]+' out; }
is_brief_on_terminal() {  # CODE
  local piped
  exits "$1" sim "${@:2}"
  piped=$(seed_lines)
  ! grep -q $'[\r\e]' out || fail "piped output has control characters"
  exits "$1" on_terminal sim "${@:2}" --verbose
  [ "$(seed_lines)" = "$piped" ] || fail "--verbose differs from piped output"
  exits "$1" on_terminal sim "${@:2}"
  [ "$(seed_lines)" = "$(grep -vE 'faults|=pass' <<<"$piped")" ] || fail "it is not brief"
  says ' passed='
}
hunts_on_all_cores() {  # Besides the workers, the hunt and Python have the seed as an argument.
  local processes most=0
  on_terminal sim hunt --budget 2s --seed "77$$" >out &
  while [ -e "/proc/$!" ]; do
    processes=$({ grep -lsa "[s]eed.77$$" /proc/[0-9]*/cmdline || true; } | wc -l)
    ((processes <= most)) || most=$processes
    sleep 0.1
  done
  wait $!
  ((most >= $(nproc) + 2)) || fail "the hunt had only $((most - 2)) workers"
}

# ---- The table ----

run_table "${2:-}" 3<<'END'
has_json_evidence  run clients.json
has_json_evidence  run clients.json "${raft[@]}"
has_json_evidence  run crashes.json "${store[@]}"
has_json_evidence  replay clients.trace
has_json_evidence  swarm --seeds 1 --mode lite
has_json_evidence  "${hunt[@]}" --runs 5
has_json_evidence  hunt --runs 10 --nodes 1 "${store[@]}"
has_json_evidence  explore --priorities clients.json --budget-runs 2 --save none
has_evidence       explore --forks clients.json --budget-runs 2 --save none
program=counter has_evidence  run clients.json --seeds 1..2
program=my_raft has_evidence  swarm --seeds 1..30
program=chain has_evidence    swarm --seeds 1..30
in_campaigns has_evidence     clients.json
prints 0 'answered=2 by_kind=GET:1,SET:1'                           check good.log --strict
prints_json 0 'by_kind == {"GET": 1, "SET": 1} and warnings == []'  check good.log
prints_json 8 'len(warnings) == 1 and inconclusive'                 check thin.log
prints_json 8 'answered == 0 and inconclusive'                      check refused.log
prints_json 8 'inconclusive'                                        hunt --runs 2 "${refusing[@]}"
prints_json 8 'list(evidence["warnings"]) == ["stale_schedule"]'    run stale.json
prints 8 skipped_steps=2                                            run stale.json --seeds 1..2

is_inconclusive 8  run unanswered.json
is_inconclusive 8  run unanswered.json --seeds 1..2 "${raft[@]}"
prints 8 verdict=inconclusive  run unanswered.json
prints_json 8 'verdict == "inconclusive" and inconclusive'  run unanswered.json
is_inconclusive 8  replay unanswered.trace
is_inconclusive 8  swarm --seeds 1..2 "${refusing[@]}"
is_inconclusive 8  hunt --runs 2 "${refusing[@]}"
is_inconclusive 8  explore --priorities unanswered.json --budget-runs 2
is_inconclusive 8  check refused.log
program=counter is_inconclusive 8  run unanswered.json
in_campaigns 'is_inconclusive 42'  unanswered.json
says_inconclusive_everywhere  unanswered.json
says_inconclusive_everywhere  stale.json

warns 8 'operations were answered before'  run brief.json --seeds 1..20 "${late[@]}"
warns 8 'GET operations were answered'     run busy.json --seeds 1..3 --node "$flawed LateReads 999"
warns 8 'a node crashed in only'           run rare_crashes.json --seeds 1..20
warns 8 'no node may crash'                swarm --seeds 1 --node "$flawed Volatile"
warns 8 'no node may crash'                hunt --runs 1 --node "$flawed Volatile"
warns 8 'the budget ended after only'  hunt --budget 4s --nodes 1 --time-scale 150ms "${slow[@]}"
warns 8 'has no "format"'                  run old.json
warns 8 'has no "format"'                  run no_effect.json "${raft[@]}"
warns 8 'upgrade_every injects nothing'    run no_upgrades.json
warns 8 'bit_flip_every injects nothing'   run no_flips.json
warns 8 'was not tested: compacted'        swarm --seeds 1..500 --nodes 1 --node "$flawed Unreached"
warns 8 'CAS operations changed'           hunt --runs 30 --nodes 1 "${no_cas[@]}"
warns 8 'never restart'                    run clients.json --node "$flawed NoRestarts"
warns 8 'never restart'                    run calm.json --node "$variant MyRaft '$no_restarts'"
warns 8 'a majority can elect'             run calm.json --node "$variant MyRaft '$no_failover'"
warns 8 'replication was not tested'       swarm --seeds 1..5 --nodes 3 "${store[@]}"
prints 4 'no node has served a CAS'        run calm.json --node "$flawed CasNeverMatches"
prints 3 'true and later with "not done"'  run clients.json --node "$flawed AnswersTwice"
warns 8 'only because a property is waived' run calm.json --seeds 1..20 "${refusing[@]}"
warns 8 'the scenario no longer applies'   run missed.json
warns 8 'recorded steps no longer apply'   run stale.json
warns 8 'recorded steps no longer apply'   run stale.json --seeds 1..2 "${raft[@]}"
warns 8 'recorded steps no longer apply'   run stale_store.json --node "$flawed Volatile"
warns 8 'recorded steps no longer apply'   replay stale.trace
prints 3 'without a restart'               run clients.json --node "$variant FallingCommit"
warns 8 'a node sets a timer of'           swarm --seeds 1 --node "$flawed RareTimer 300000"
warns 8 'only 2 of 21 operations'          check thin.log
warns 8 'no key is read after a write'     check only_writes.log
warns 8 'no key is read after a write'     check concurrent.log
warns 8 'none of the 20 CAS operations'    check timeouts.log
warns 8 'only 1 of 21 writes'              check keys.edn
warns 8 'none of the last 38'              check ends_early.log
never_warns                                check unread.log
never_warns                                check unavailable.log
prints 5 'not linearizable'                check mismatch.log
prints 5 'not linearizable'                check absent.log
warns 8 'no time passes'                   run no_time.json
prints 3 'no member is running'            run all_down.json
warns 8 'write unique values'              check same.log
warns 8 'without ever calling write'  run restart.json --seeds 1 --twice 0 --node "$flawed Global"
warns 8 'a waived property hides wrong answers'     run restart.json "${forgetful[@]}"
warns 8 'this write has no value'          check no_value.log
in_campaigns 'warns 42 "steps no longer apply"'  stale.json
never_warns  run calm.json --seeds 1..20
never_warns  run optional.json
never_warns  run lenient.json
program=my_raft never_warns  swarm --seeds 1..30 --stage elections

warns 8 'global variables'   run clients.json --seeds 1 --twice 100% --node "$flawed SharedCounter"
prints 6 'global variables'  run restart.json --seeds 1 --twice 100% --node "$flawed Global"
prints 6 'global variables'  run restart.json --node "$flawed Global"
prints 6 'global variables'  swarm --seeds 1..8 --nodes 1 --node "$flawed Global"
prints 6 'global variables'  hunt --runs 10 --nodes 1 --failures none --node "$flawed Global"
prints 5 linearizability     run restart.json --process-per-start --node "$flawed Global"
never_warns                  run restart.json --seeds 1 --twice 100% "${store[@]}"

writes_junit 0 0 'passed=2'         swarm --seeds 1..2 --mode lite
writes_junit 0 0 'answered=2'       check good.log
writes_junit 5 1 linearizability    check wrong.log
writes_junit 4 1 'to repeat it'     run fails.json
writes_junit 4 3 'seed 3'           run fails.json --seeds 1..3 --json
writes_junit 4 1 'no node leads'    replay fails.trace
writes_junit 4 1 'no node leads'    explore --priorities fails.json --budget-runs 1
writes_junit 42 2 'no node leads'   campaign run fails.json --count 2
writes_junit 7 1 ']]> größer \x01'  run clients.json "${awkward[@]}"
writes_junit 7 1 ']]> größer \x01'  hunt --runs 1 --failures none "${awkward[@]}"
cp calm.json $'"<&\xff'; writes_junit 0 0 '"<&'  run $'"<&\xff'
error_replaces_junit  run absent.json
prints 1 'would be overwritten'  run calm.json --junit ./calm.json
prints 1 'expected a file name'  run calm.json --junit -
prints 2 'No such file'          run calm.json --junit absent/report.xml

hunts_on_all_cores
is_brief_on_terminal 0  swarm --seeds 1..3 --mode lite
is_brief_on_terminal 0  run calm.json --seeds 1..3
is_brief_on_terminal 4  run fails.json --seeds 1..2 --failures none
END
