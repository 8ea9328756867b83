#!/usr/bin/env bash
# Bugs that only varied clients or a crash in the middle of a step reveal, the declarations that
# turn those off, and nodes that are busy for ever.
#
# usage: hostile_worlds.sh BIN [RULE]
# shellcheck source=tests/programs/common.sh
# shellcheck disable=SC2034,SC2317  # The table uses these variables and functions.
. "$(dirname "$0")/common.sh"
cp "$top"/tests/programs/maelstrom/register.py "$top"/tests/programs/classic/raft.py .

cat >careless.py <<'END'
"""A single Maelstrom node. Its argument selects a bug."""
import json, sys
from register import data, execute, reply

bug, replies = sys.argv[1], {}
for message in map(json.loads, sys.stdin):
    body = message["body"]
    if body["type"] == "init":
        assert bug != "even" or len(body["node_ids"]) % 2
        reply(message, type="init_ok")
        continue
    if bug == "zero" and data.get(str(body["key"])) == 0:
        del data[str(body["key"])]
    request = {"client": message["src"], "number": body["msg_id"]}.get(bug, json.dumps(message))
    if (request, body["type"]) not in replies:
        replies[request, body["type"]] = execute(body)
    reply(message, **replies[request, body["type"]])
END

sed 's/if self.restarted else 0/if False else 0/' primary_backup.py >forgets_lease.py
sed 's/+ 1, request.id]/+ 1, self.id]/' quorum_register.py >shares_tags.py
sed 's|LEASE \* 9 // 10|LEASE|' primary_backup.py >ignores_drift.py
sed 's|LEASE \* 9 // 10|LEASE * 3 // 2|' primary_backup.py >long_lease.py
cat >drift.json <<'END'
{"format": 3, "story": "Clocks drift apart in each partition.", "duration": "3s",
 "network": {"delay_mean": "200us"}, "disk": {"sync_mean": "200us"},
 "faults": {"partition_every": "500ms", "cut_mean": "400ms", "drifts_at_partition": true},
 "workload": {"clients": 6, "readers": 3, "keys": 1, "operations": 2000, "think_mean": "30ms",
   "timeout": "30ms", "write": "100%", "pinned_clients": "100%", "chases_stale_reads": true}}
END
forgets_later='self.count += 1; self.count == 1000 and self.stored.clear()'
swarm() { exits "$1" snowflk sim swarm --seeds "1..$2" --quiet --failures none "${@:3}"; }
raft() { echo "python3 raft_variants.py $1 '${2:-{\}}'"; }

finds_in_store() {  # CODE_FOR_EACH_REQUEST [DECLARATION_THAT_HIDES_IT]
  swarm 5 80 --nodes 1 --node "python3 odd_store.py '$1'"
  [ $# = 1 ] ||
    swarm 0 80 --nodes 1 --node "python3 odd_store.py '$1' 'Odd.survives[\"$2\"] = False'"
}

finds_late_store() {  # INPUT PROPERTY
  export LATE=$1
  exits 3 snowflk sim hunt --runs 500 --node "$(raft SendsFirst)"
  says "$2 does not hold"
  grep -q '"at": "before call"' ./*.min.json || fail "the shrunk scenario lacks the crash"
  exits 3 eval "$(offered 'to read its story')"
  green snowflk sim hunt --runs 60 --node "$(raft SendsFirst '{"partial_steps": false}')"
}

run_table "${2:-}" 3<<'END'
finds_in_store 'self.stored = {k: v for k, v in self.stored.items() if v}' repeated_values
finds_in_store 'request.value = request.value.strip()' any_text
finds_in_store 'request.value = request.value[:100]' any_text
finds_in_store 'request.key = request.key[:2]'
finds_in_store 'self.stored = dict(list(self.stored.items())[-16:])'
swarm 5 200 --nodes 1 --node "python3 odd_store.py '$forgets_later' 'Odd.count = 0'"

swarm 5 40 --nodes 1 --maelstrom 'python3 careless.py zero'
swarm 5 10 --nodes 1 --maelstrom 'python3 careless.py client'
swarm 5 10 --nodes 1 --maelstrom 'python3 careless.py number'
swarm 0 40 --nodes 1 --maelstrom 'python3 careless.py none'
red snowflk sim swarm --seeds 1..40 --maelstrom 'python3 careless.py even'; says AssertionError

finds_late_store request_vote vote_once
finds_late_store append_entries committed_is_stored
LATE=proposal swarm 0 60 --node "$(raft SendsFirst)"

exits 5 snowflk sim hunt --runs 1000 --failures none --node 'python3 forgets_lease.py'
exits 5 snowflk sim hunt --runs 1000 --failures none --node 'python3 shares_tags.py'
exits 5 snowflk sim hunt --runs 1000 --failures none --node 'python3 long_lease.py'
exits 5 snowflk sim run drift.json --seeds 1..100 --node 'python3 ignores_drift.py'
MISTAKE=figure8 exits 3 snowflk sim hunt --runs 500 --failures none --node 'python3 raft.py'
MISTAKE=figure8 exits 3 snowflk sim hunt --runs 500 --failures none --maelstrom classic_raft
swarm 0 20 --node 'python3 raft.py'
swarm 0 20 --maelstrom classic_raft

swarm 4 1 --node 'python3 flawed_stores.py SplitBrain 0.004'; says 'is a timer too short'
swarm 4 1 --nodes 3 --node "$(raft PingPong)"; says 'answer each other'
END
