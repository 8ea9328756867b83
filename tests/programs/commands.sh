#!/usr/bin/env bash
# An external program works with every simulator command, and its JSON lines match the schema.
# shellcheck source=tests/programs/common.sh
. "$(dirname "$0")/common.sh"

right=(--node 'python3 my_raft.py')
wrong=(--node 'MISTAKE=vote python3 my_raft.py')
green snowflk sim swarm --seeds 1..20 "${right[@]}"
repeats_ten_times "${right[@]}"

exits 3 snowflk sim swarm --seeds 1 --nodes 3 "${wrong[@]}"
trace=snowflk-swarm-seed1.trace
shrink=$(offered 'to shrink it')
exits 3 eval "$(offered 'to repeat it')"
green eval "$shrink --out small.json"
says 'shrunk nodes=3'
exits 3 snowflk sim replay $trace "${wrong[@]}"
green snowflk sim replay $trace --at 6 --at 4 "${wrong[@]}"
green snowflk sim explain small.json "${wrong[@]}"
green snowflk sim bisect $trace "${wrong[@]}"
says verdict=equal
green snowflk sim run small.json "${right[@]}"
exits 42 snowflk sim campaign run --count 3 "${wrong[@]}"
green snowflk sim campaign run --count 3 "${right[@]}"
sed -i 's/^MISTAKE = .*/MISTAKE = "vote"/' my_raft.py
exits 42 snowflk sim campaign run --count 3 "${right[@]}"  # The earlier results do not count.
cp "$top/examples/my_raft.py" .

# A scenario or trace file must never launch the program that it names.
sed -i 's/"program": .*/"program": "touch started",/' small.json
for words in 'run small.json' "replay $trace" "shrink $trace"; do
  exits 1 eval "snowflk sim $words"
  says 'give the command with --node'
done
[ ! -e started ]

talks=(--node "python3 odd_node.py 'print(\"<b>größer\\x07\")'")
green snowflk sim run calm.json "${talks[@]}"
says 'prints: <b>größer\x07'
says 'gets request_vote from n1: last_index 0, last_term 0, term 1'
green snowflk sim replay calm.json --find prints "${talks[@]}"  # The HTML report has the same text.
says 'prints: <b>größer'

cat >crash.json <<'END'
{"story": "A leader crashes.", "script": [{"campaign": 1}, {"run": "50ms"},
  {"propose": ["SET", "a=%41 \"", "ä\n"], "to": 1}, {"run": "60ms"}, {"crash": 1}, {"restart": 1}]}
END
# This node keeps its log in a global variable.
shared="python3 odd_node.py 1 'G = {}' \
  'Odd.log = property(lambda _: G[0], lambda _, log: G.update({0: log}))'"
red snowflk sim run crash.json --node "$shared"
green snowflk sim run crash.json --node "$shared" --process-per-start

green snowflk sim explore --crash-points crash.json --seed 1 "${right[@]}"
exits 6 snowflk sim explore --crash-points crash.json --seed 1 \
  --node "python3 odd_node.py 'self.wake_in(time.time_ns() % 49999)'"
[ "$(grep -cE '^  (first|second): .* timer at' out)" = 2 ] || fail "it lacks an answer"

late='python3 odd_node.py 1 Odd=Late'
green snowflk sim swarm --seeds 1..20 --node "$late"
exits 3 snowflk sim swarm --seeds 1..5 --failures none --node "$late Late.waits=False"
green snowflk sim run crash.json --node "tee -a inputs | $late | tee -a answers"
[ "$(grep -o '"type":"[a-z]*' inputs | sort -u | wc -l)" = 6 ] || fail "a type of input is missing"
block "$top/docs/test/NODE_PROTOCOL.md" json >shown
green python3 check_lines.py "$top/docs/node.schema.json" < <(cat shown inputs answers)
red python3 check_lines.py "$top/docs/node.schema.json" < <(sed 's/"commit"/"comit"/' shown)
