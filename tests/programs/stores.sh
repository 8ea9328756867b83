#!/usr/bin/env bash
# Runs the commands in docs/test/YOUR_SYSTEM.md, and tests stores that misbehave.
# shellcheck source=tests/programs/common.sh
. "$(dirname "$0")/common.sh"

page=$work/section.md
section "$top/docs/test/YOUR_SYSTEM.md" "Any replicated store" >"$page"
(
  exits 5 eval "$(block "$page" sh 1)"
  grep -q '<html' snowflk-hunt-????????.html
  sed -i 's/ and request.operation == "write"//' my_store.py
  exits 5 snowflk sim hunt --node 'python3 my_store.py'
  exits 5 eval "$(offered 'to read its story')"
  says 'is up again, and its disk has'
  sed -i 's/self.reply(/self.when_durable(self.reply, /' my_store.py
  green snowflk sim hunt --runs 100 --node 'python3 my_store.py'
)
(exits 5 eval "$(block "$page" sh 2)")
starts_store go

for name in quorum_register paxos primary_backup; do
  [ "$(wc -l <$name.py)" -lt 200 ]
  green snowflk sim swarm --seeds 1..20 --twice 25% --node "python3 $name.py"
done
# Each example scenario must fail with the bug that it illustrates.
spoils() { exits 3 snowflk sim run "examples/$1.json" --node "MISTAKE=$2 python3 $1.py"; }
spoils quorum_register no_write_back
spoils paxos ignores_accepted
spoils primary_backup read_after_pause
green env PATH=/nowhere "$(command -v snowflk)" sim gallery pages
says 'left out, because they need python3'

green chain sim hunt --runs 1000
red env MISTAKE=no_resend chain sim hunt --runs 5000
shrunk=$(offered 'the smallest scenario with the same failure')
red env MISTAKE=no_resend chain sim run "$shrunk"
never_says 'outside the declared fault model'
green chain sim run "$shrunk"
# One more crash would leave no node.
echo '{"story": "Two crashes.", "script": [{"crash": [1, 2]}, {"run": "500ms"},
  {"propose": ["SET", "x", "1"], "to": 3}, {"run": "10ms"}]}' >last.json
green chain sim explore --crash-points last.json

odd() {  # odd CODE WORDS FOR_EACH_REQUEST [FOR_THE_CLASS]
  exits "$1" snowflk sim swarm --seeds 1..2 --nodes 3..3 --twice 100% --failures none --no-strict \
    --node "python3 odd_store.py '$3' '${4:-}'"
  says "$2"
}
odd 0 'never reached: rare' 'self.reached("asked")' 'Odd.states = ["asked", "rare"]'
says 'reached: asked ('
odd 3 'one_answer' 'request.value and self.random % 2 and self.not_done(request.id)'
odd 4 'no node has served a read of' 'self.id = 2'
odd 3 'two steps disagree on' 'self.agree("leader", self.id)'
odd 7 'too \x1b[2Jlate' 'self.fail("too \x1b[2Jlate")'
odd 3 'but the result must be a value or null' 'request.value or self.reply(request.id, True)'
odd 3 'which no client has sent to this node' 'self.reply(request.id + 1, None)'
odd 3 'names node 4' 'self.not_done(request.id, 4)'
odd 3 'pong, which is not in its greeting' 'self.send(self.id, "pong", 0)'
odd 3 'more than 1000 timers' 'for n in range(1001): self.set_timer(str(n), 5)'
odd 3 'more than 200 different states' 'for n in range(201): self.reached(str(n))'
odd 3 'a name of more than 200 bytes' 'self.write("x" * 201, 0)'
odd 3 'more than 10 fields' 'self.show("x", **dict.fromkeys("abcdefghijk"))'
odd 3 'a time' 'self.set_timer("x", -1)'
odd 6 'produces different outputs for the same input' 'import time; self.write("x", time.time())'
odd 4 'spinning_node' 'self.on_timer("x")' 'Odd.on_timer = lambda n, name: n.set_timer(name, 0)'
odd 3 'sends itself more than' 'self.on_message()' \
  'Odd.on_message = lambda n, *_: n.send(n.id, "ping", 0)'
odd 4 'is still recovering' 'self.recovering(True)'
odd 1 'restart' '' 'Odd.survives = {"restart": False}'
odd 1 '"minority" or "all"' '' 'Odd.survives = {"down": "some"}'
odd 1 'between 5 ms and 10 s' '' 'Odd.survives = {"delay": 20}'
odd 1 '"operations"' '' 'Odd.operations = ["read"]'

echo '{"story": "A cas.", "script": [{"propose": ["SET", "x", "1", "IFEQ", "0"]}]}' >cas.json
exits 1 snowflk sim run cas.json --node 'python3 quorum_register.py'
says 'takes only GET key and SET key value'
green snowflk sim run cas.json --node 'tee -a inputs | python3 primary_backup.py | tee -a answers'
green python3 check_lines.py "$top/docs/node.schema.json" < <(cat inputs answers)
red python3 check_lines.py "$top/docs/node.schema.json" < <(sed 's/"set_timer"/"timer"/' answers)
