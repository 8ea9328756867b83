#!/usr/bin/env bash
# The properties for user code are checked at their minimum rates, and `sim hunt` finds a user's
# bug.
#
# usage: tests/examples/judged.sh DIRECTORY_OF_EXAMPLES
#
# Exit: 0 pass, 1 fail.
set -eu
bin=$(readlink -f "${1:?usage: judged.sh DIRECTORY_OF_EXAMPLES}")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
fail() { cat out; echo "judged.sh: $*" >&2; exit 1; }

floors() {  # floors EXAMPLE PROPERTY...
  "$bin/$1" sim swarm --seeds 1..40 --quiet --report >out || fail "$1 fails"
  for property in "${@:2}"; do
    awk -v name="$property" '$1 == name && $4 + 0 >= $5 + 0 { held = 1 } END { exit !held }' out ||
      fail "$property is below its floor in $1"
  done
}
floors my_raft stable_leader message_storm terms_rise interface no_exception committed_is_stored \
  elected_by_majority only_conflicts_removed election_restriction commit_restriction
floors stock equal_states rebuilt_state type_switch

hunted() {  # hunted EXAMPLE
  ! "$bin/$1" sim hunt --runs 500 --failures "$1" >out || fail "the hunt of $1 finds nothing"
  grep -q '<html' "$1"/*.html || fail "the hunt of $1 leaves no page"
  "$bin/$1" sim run "$1"/*.min.json --failures none >out || true
  grep -q 'does not hold' out || fail "the shrunk failure of $1 does not repeat"
}
hunted raffle
MISTAKE=vote hunted my_raft
