#!/usr/bin/env bash
# Tests --maelstrom with -w: each workload passes a correct node, and finds its planted bugs.
#
# usage: maelstrom_workloads.sh BIN [TEXT]   run only the rows that contain TEXT
# shellcheck source=tests/programs/common.sh
. "$(dirname "$0")/common.sh"

declare -A options_of=(
  [echo]='--node-count 1 --time-limit 10'
  [unique-ids]='--node-count 3 --time-limit 3 --rate 1000 --availability total --nemesis partition'
  [broadcast]='--node-count 3 --time-limit 20 --rate 10 --nemesis partition'
  [g-set]='--node-count 3 --time-limit 20 --rate 10 --nemesis partition'
  [g-counter]='--node-count 3 --time-limit 5 --rate 100 --nemesis partition'
  [pn-counter]='--node-count 3 --time-limit 20 --rate 10 --nemesis partition'
  [kafka]='--node-count 2 --concurrency 2n --time-limit 2 --rate 200'
  [txn-rw-register]='--node-count 2 --concurrency 2n --time-limit 2 --rate 200 --availability total
    --consistency-models read-committed --nemesis partition'
  [txn-list-append]='--node-count 2 --time-limit 3 --rate 100'
)
# shellcheck disable=SC2034  # The table uses them.
dirty_reads=(--node-count 2 --nemesis partition --consistency-models read-uncommitted) \
  busy=(--node-count 2 --rate 2000 --time-limit 1) \
  short_lived_keys=(--node-count 1 --max-writes-per-key 2 --key-count 1)

hunt() {  # hunt EXIT 'WORKLOAD [BUG]' OPTION...
  local options workload=${2%% *}
  read -r -d '' -a options <<<"${options_of[$workload]}" || true
  [ $# = 2 ] || options=("${@:3}")
  exits "$1" snowflk sim hunt --runs "${runs:-300}" --maelstrom "workload_node $2" -w "$workload" \
    "${options[@]}"
}
passes() { runs=30 hunt 0 "$@"; says 'the whole test: operations='; }
finds() {  # finds EXIT 'WORKLOAD BUG' TEXT OPTION...: the shrunk failure has a short story.
  hunt "$1" "$2" "${@:4}"
  says "$3"
  exits "$1" eval "$(offered 'to read its story')"
  says "$3"
  [ "$(grep -cE '^ +[0-9]+\.[0-9]{6} ' out)" -le 40 ] || fail 'the story has more than 40 lines'
}
is_blind() { says 'Maelstrom does not check this'; }
refuses() {  # refuses TEXT OPTION...
  exits 1 snowflk sim swarm --seeds 2 --maelstrom 'workload_node broadcast' "${@:2}"
  says "$1"
}
# floods TOPOLOGY NODES MESSAGES HOPS: a flood takes MESSAGES, which is the sum of all degrees minus
# one for each node but the first. HOPS is the longest distance between two nodes.
floods() {
  green snowflk sim swarm --seeds 1 --maelstrom 'workload_node broadcast floods' -w broadcast \
    --topology "$1" --node-count "$2" --latency 100 --rate 200 --time-limit 3
  local broadcasts latency
  broadcasts=$(grep -o 'BROADCAST:[0-9]*' out | cut -d: -f2)
  says "server_messages=$((broadcasts * $3)) "
  latency=$(sed -n 's/.*stable_latency_max=\([0-9]*\)ms.*/\1/p' out)
  ((($4 - 1) * 100 < latency && latency <= $4 * 100)) || fail "the stable latency is $latency ms"
}
reports_as_other_systems_do() {
  local node=(--bin 'workload_node broadcast floods' -w broadcast --node-count 25 --time-limit 2
    --topology line --nemesis partition)
  exits 3 snowflk sim swarm --seeds 2..4 --junit report.xml "${node[@]}"
  grep -q set_contents report.xml
  local traces=(./*.trace)
  exits 3 snowflk sim replay "${traces[0]}" --page replay.html "${node[@]}"
  [ -s replay.html ]
  exits 1 snowflk sim replay "${traces[0]}" --bin 'workload_node broadcast floods'
  says 'needs the options'
  exits 42 snowflk sim campaign run --seeds 2..4 --out results "${node[@]}"
  says set_contents
}
repeats() {
  green snowflk sim swarm --seeds 1..6 --twice 100% --maelstrom "workload_node $1" -w "$1" \
    --node-count 3 --time-limit 2 --nemesis partition
}
write_scenario() {
  echo '{"format": 3, "story": "A request.", "script": [{"propose": ["broadcast", "7"], "to": 1},
    {"run": "1s"}]}' >one.json
}
shows_an_indefinite_error() {
  write_scenario
  snowflk sim run one.json --bin 'workload_node broadcast never_adds' -w broadcast >out 2>&1 || true
  says 'error: code 13'
  grep -qE '^ +0\.[0-9]+ .*does not learn' out || fail 'the client has waited for its timeout'
}
loses_an_element() {  # loses_an_element LINKS: while these are cut
  echo '{"format": 3, "story": "A cut.", "nodes": 2, "script": [{"cut": "'"$1"'"},
    {"propose": ["broadcast", "7"], "to": 1}, {"run": "1s"}]}' >cut.json
  exits 3 snowflk sim run cut.json --bin 'workload_node broadcast no_retry' -w broadcast
}
checks_its_export() {
  write_scenario
  exits 3 snowflk sim run one.json --bin 'workload_node broadcast no_gossip' -w broadcast \
    --history one.ndjson
  exits 3 snowflk sim check -w broadcast one.ndjson
  says 'in the end, n2 lacks 7'
}
checks_a_history() {
  printf '{:process 0, :type :%s, :f :add, :value 2}\n' invoke ok >add.edn
  exits 8 snowflk sim check -w g-counter add.edn
  printf '{:process 0, :type :%s, :f :read, :value %s, :final? true}\n' invoke nil ok 2 |
    cat add.edn - >good.edn
  green snowflk sim check -w g-counter good.edn
  sed '$s/2/1/' good.edn >lost.edn
  exits 3 snowflk sim check -w g-counter lost.edn --json
  json_holds 'property == "counter_bounds"'
  exits 1 snowflk sim check -w kafka good.edn
  says 'good.edn:1: expected an operation of kafka'
}
checks_the_client_of_a_server() {  # The server counts in memory, so an id repeats after a restart.
  cat >ids.py <<'PYTHON'
import itertools, json, os, select, socket, sys
if sys.argv[1] == "serve":
    listener = socket.create_server(("", 7000))
    for count in itertools.count():
        with listener.accept()[0] as connection:
            connection.send(b"%d" % count)
while not select.select([0], [], [], 0.2)[0]:
    event = {"process": 0, "f": "generate"}
    print(json.dumps({**event, "type": "invoke"}), flush=True)
    try:
        with socket.create_connection((os.environ["SIM_PEERS"].split(",")[0], 7000), 1) as server:
            event.update(type="ok", value=int(server.recv(20)))
    except (OSError, ValueError):
        event.update(type="fail")
    print(json.dumps(event), flush=True)
PYTHON
  exits 3 snowflk sim swarm --seeds 1..5 --nodes 1 --server "python3 $PWD/ids.py serve" \
    --client "python3 $PWD/ids.py ask" -w unique-ids
  says 'two requests get the id'
}

run_table "${2:-}" 3<<'END'
passes echo
finds 3 'echo truncates' 'the echo of "Please echo 1'
finds 4 'echo ignores_one' 'an echo is not answered'
finds 3 'echo panics' 'panicked at log.rs:7'; is_blind

passes unique-ids
passes unique-ids --node-count 2 --time-limit 5 --nemesis kill,pause
passes 'unique-ids forwards'
finds 3 'unique-ids no_node' 'two requests get the id'
finds 3 'unique-ids milliseconds' 'two requests get the id'
finds 3 'unique-ids no_start' 'two requests get the id' --node-count 2 --nemesis kill

passes broadcast
runs=4 hunt 0 'broadcast floods' --node-count 25 --time-limit 1 --latency 100 --latency-dist uniform
finds 3 'broadcast no_retry' 'although it was acknowledged'
finds 3 'broadcast skips_n0' 'in the end, n0 lacks'
finds 3 'broadcast invents' 'returns -1, which no client had sent'; is_blind
runs=3 hunt 4 'broadcast never_adds' --node-count 3 --time-limit 2; says 'none of'
shows_an_indefinite_error
checks_its_export
loses_an_element '1<->2'; never_says 'both directions'
loses_an_element '1->2'; says 'its partitions cut both directions'

passes g-set
green snowflk sim swarm --seeds 1 --bin 'workload_node g-set resends' -w g-set "${busy[@]}"
finds 3 'g-set replaces' 'although it was acknowledged'
finds 3 'g-set trusts_one_way' 'although it was acknowledged'
finds 3 'g-set invents' 'which no client had sent'; is_blind

passes g-counter
finds 3 'g-counter no_cas' 'but the acknowledged additions sum to'
finds 3 'g-counter stale_reads' 'but the acknowledged additions sum to'; says '(stale: the key has'
finds 3 'g-counter counts_twice' 'the additions until then allow only'; is_blind

passes pn-counter
finds 3 'pn-counter one_sum' 'in the end'
finds 3 'pn-counter no_decrements' 'but the acknowledged additions sum to'
finds 3 'pn-counter counts_twice' 'the additions until then allow only'; is_blind

passes kafka
finds 3 'kafka no_cas' 'has both'
finds 3 'kafka polls_after' 'a poll skips offset'
finds 3 'kafka local_commits' 'was committed'; is_blind

passes txn-rw-register
finds 3 'txn-rw-register no_gossip' 'lacks the acknowledged'; is_blind
finds 3 'txn-rw-register version_per_key' 'forbids G0' "${dirty_reads[@]}"; is_blind
finds 3 'txn-rw-register first_write_wins' 'forbids G1b'
finds 3 'txn-rw-register aborts_late' 'forbids G1a'
finds 3 txn-rw-register 'serializable forbids' --node-count 2 --consistency-models serializable

passes txn-list-append
finds 3 'txn-list-append no_cas' 'strict-serializable forbids'
finds 3 'txn-list-append stale_reads' 'G-single-realtime'; says 'returns before T'
finds 3 'txn-list-append aborts_late' 'forbids G1a'
finds 3 'txn-list-append drops_old_keys' 'G-single-realtime' "${short_lived_keys[@]}"; is_blind

floods line 5 4 4
floods grid 25 56 8
floods tree4 21 20 4
reports_as_other_systems_do
repeats broadcast
repeats kafka
checks_a_history
checks_the_client_of_a_server
green snowflk sim swarm --seeds 1..4 --bin maelstrom_node -w lin-kv --time-limit 5; says crashes=0

refuses 'name it with -w'
refuses 'expected one of lin-kv, echo' -w gossip
refuses '--rate: expected a number' -w broadcast --rate fast
refuses 'more than 1000000 requests' -w broadcast --rate 100000
refuses 'at most 64 clients' -w broadcast --node-count 25 --concurrency 3n
refuses 'expected some of partition, kill, pause' -w broadcast --nemesis fire
END
