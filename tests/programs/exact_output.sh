#!/usr/bin/env bash
# An external program's output is either parsed losslessly or rejected.
# shellcheck source=tests/programs/common.sh
. "$(dirname "$0")/common.sh"

store() {  # store CODE FOR_EACH_REQUEST FOR_THE_CLASS [OPTION...]
  exits "$1" snowflk sim swarm --seeds 1..3 --nodes 3..3 --failures none \
    --node "python3 odd_store.py '$2' '$3'" "${@:4}"
}
store 3 'self.agree("id", [10**30 + self.id])' ''
says '[1000000000000000000000000000001]'
store 7 'self.send(self.id, "ping", {"id": -10**30 - 1})' \
  'Odd.on_message = lambda n, *given: n.fail(repr(given))'
says '-1000000000000000000000000000001'
store 7 'self.write("id", 10**30 + 1)' \
  'Odd.on_start = lambda n: "id" in n.stored and n.fail(repr(n.stored["id"]))'
says 1000000000000000000000000000001
store 3 'self.set_timer("t", 10**30 + 1)' ''
says 'writes 1000000000000000000000000000001 as a time'
store 3 'self.write("x", 10**400)' ''
says 'which is too large'
store 3 'self.agree("x", {1: self.id, "1": 0})' ''
says 'two different values for the key "1"'
store 3 '' 'import os; Odd.states = [str(os.getpid())]' --process-per-start
says 'must be the same in every process'
exits 0 snowflk sim run calm.json --process-per-start --node \
  "python3 odd_store.py '' 'import random; Odd.messages = random.sample(\"abcdef\", 6)'"
