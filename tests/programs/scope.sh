#!/usr/bin/env bash
# Stages, cluster sizes and waivers limit what is required of a Raft implementation as documented.
# shellcheck source=tests/programs/common.sh
. "$(dirname "$0")/common.sh"

swarm() { snowflk sim swarm --seeds 1..8 --failures none "$@"; }
only_elects=(--node "python3 odd_node.py 1 'Odd.advance_commit = lambda _: None'")
forgets=(--node "python3 odd_node.py 1 'Odd.store_vote = Odd.store_log = lambda *_: None'")
green swarm "${only_elects[@]}" --stage elections
says stage=elections
exits 4 snowflk sim run calm.json "${only_elects[@]}" --stage replication
says 'the rule in the paper: Figure 2'
says 'appends entry 1'
never_says 'appends entry 2'  # The story omits retries.
green snowflk sim hunt --runs 150 "${forgets[@]}" --stage replication \
  --without fork,redraw,borrow,settings,calm
exits 3 swarm "${forgets[@]}" --stage crashes

for stage in elections replication crashes; do
  green my_raft sim hunt --runs 500 --stage $stage
done
MISTAKE=timer exits 4 my_raft sim hunt --stage elections --nodes 4..5
says 'stable_leader does not hold'
MISTAKE=timer exits 4 my_raft sim run ./*.min.json
never_says appends
grep -q '"nodes": [45]' ./*.min.json

# The built-in copy of the example replays a playground file exactly as the example does.
echo '{"format": 3, "story": "Saved.", "program": "MISTAKE=vote my_raft"}' >saved.json
MISTAKE=vote exits 3 my_raft sim run saved.json --json
digest=$(grep -oP '"digest":"\K\w+' out)
MISTAKE=vote exits 3 snowflk sim run saved.json --json --example-raft
says "$digest"
says ' --example-raft=vote'
MISTAKE=vote exits 3 snowflk sim run saved.json --example-raft
exits 3 eval "$(offered 'to repeat it')"
says "$digest"
exits 1 snowflk sim run saved.json
says 'use --example-raft'
exits 1 my_raft sim run saved.json --example-raft
says 'use snowflk itself'

green my_raft sim swarm --seeds 1..60 --nodes 3..5 --json
[ "$(grep -oP '"nodes":\K\d' out | sort -u | tr -d '\n')" = 345 ] || fail "other sizes are drawn"

export MISTAKE=timer
green my_raft sim swarm --seeds 1..5 --nodes 3 --waive stable_leader --waive convergence
says 'waived=convergence,stable_leader waived_runs='
never_says waived_runs=0
MISTAKE=truncate
exits 3 my_raft sim hunt --waive only_conflicts_removed,committed_is_stored --failures waived
exits 3 my_raft sim run waived/*.min.json
says 'state_machine_safety does not hold'
says 'truncates its log'
never_says 'it conflicts with the leader'

for words in '--nodes 0..3' '--nodes 5..3' '--nodes 5' '--stage last' '--waive all'; do
  exits 1 eval "my_raft sim run calm.json $words"
  says "${words% *}:"
done
exits 1 snowflk sim swarm --seeds 1 --waive vote_once
says 'needs a user-supplied Raft'
