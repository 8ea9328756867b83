#!/usr/bin/env bash
# A waiver disables one property, and hides no other.
# shellcheck source=tests/programs/common.sh
. "$(dirname "$0")/common.sh"

cat >lost.json <<'END'
{"story": "Two keys are written before a power cut.", "nodes": 1, "script": [{"run": "5ms"},
  {"propose": ["SET", "a", "1"], "to": 1}, {"propose": ["SET", "b", "2"], "to": 1, "as": "b"},
  {"run": "1s"}, {"power_cut": 1}]}
END
forgets='Odd.write = lambda *_: None'
# Each of these stores breaks the property after its restart, with or without a lost write.
while IFS='|' read -r -u 3 property code condition action; do
  store="python3 odd_store.py 'if self.restarted and $condition: $action'"
  exits "$code" snowflk sim run lost.json --node "$store"
  says "$property does not hold"
  green snowflk sim run lost.json --waive "$property" --node "$store"
  exits 5 snowflk sim run lost.json --waive "$property" --node "$store '$forgets'"
done 3<<'END'
convergence|4|True|self.id = 1 + (request.operation == "write")
convergence|4|True|self.id = 1 + (request.key == "a")
interface|3|request.operation == "write"|self.send(9, "ping", 0)
END

# The scenario's own expectations still count.
sed 's/"script"/"expect": {"reply": {"b": "OK"}}, &/' lost.json >expects.json
exits 3 snowflk sim run expects.json --waive convergence --node "python3 odd_store.py 'self.id = 2'"
says 'expectation does not hold'

# A Raft that stores no entries loses writes, whichever of the earlier symptoms are waived.
symptoms=election_safety,elected_by_majority,vote_once,election_restriction,leader_append_only
symptoms+=,log_matching,only_conflicts_removed,committed_is_stored,commit_restriction
symptoms+=,leader_completeness,state_machine_safety,convergence,stable_leader
sed 's/5ms/2s/' lost.json >raft.json
raft=(raft.json --node "python3 odd_node.py 1 'Odd.store_log = lambda *_: None'")
exits 3 snowflk sim run "${raft[@]}" --waive "$symptoms,linearizability"
says 'acknowledged_survives does not hold'
green snowflk sim run "${raft[@]}" --waive "$symptoms,linearizability,acknowledged_survives"

# The checkers cope with the states that follow a waived violation.
for mistake in vote length truncate commit old_vote old_reply match; do
  MISTAKE=$mistake green my_raft sim swarm --seeds 1..40 --quiet --no-strict \
    --waive "$symptoms,linearizability,acknowledged_survives,client_order,terms_rise,interface"
done
