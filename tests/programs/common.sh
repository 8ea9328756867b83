#!/usr/bin/env bash
# Each script of this folder sources this file. Its argument is the folder of the built programs.
set -eu
PATH=$(readlink -f "${1:?usage: ${0##*/} BIN}"):/usr/bin:$PATH
top=$(cd "$(dirname "$(readlink -f "$0")")/../.." && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
# shellcheck source=tests/examples/pages.sh
. "$top/tests/examples/pages.sh"
cp "$top"/examples/{,stores/}*.py "$top"/tests/programs/*.py .
unset MISTAKE
echo '{"story": "Nothing fails."}' >calm.json

exits() {  # exits CODE COMMAND...
  local code=0
  "${@:2}" >out 2>&1 || code=$?
  [ $code = "$1" ] || fail "${*:2} has exited with $code, not $1"
}
never_says() { ! grep -qF -- "$1" out || fail "it says: $1"; }
# Prints the command that the last output suggested after the label $1.
offered() { sed -n "s/^$1: //p" out | head -n 1 | grep .; }
digest() { grep -o 'digest=.*' out; }

repeats_ten_times() {  # repeats_ten_times OPTION...
  for _ in {1..10}; do
    green snowflk sim swarm --seeds 3 "$@"
    digest
  done >digests
  [ "$(sort -u digests | wc -l)" = 1 ] || fail "$* gives several digests"
}

finds_mistake() {  # `sim hunt` must report the property that the manual lists for the bug.
  local property
  property=$(sed -n "s/^| .$1. |.* .\([a-z_]*\). |$/\1/p" "$top/docs/test/YOUR_SYSTEM.md")
  red snowflk sim hunt --runs 5000 --failures none --node "MISTAKE=$1 python3 my_raft.py"
  says "${property:-stable_leader} does not hold"
}

starts_project() (  # starts_project LANGUAGE: the first commands of its README find no leader.
  green snowflk sim new "$1" "$1"
  cd "$1"
  [ "$(find . -name 'snowflk_node.*' -exec cat {} + | wc -l)" -le 100 ]
  exits 4 eval "$(sed -n 's/^    //p; /sim hunt/q' README.md)"
  says 'there is no leader'
  exits 4 eval "$(offered 'to repeat it')"
  says 'prints: the timer has fired'
)

starts_store() (  # starts_store LANGUAGE: the commands of its README find a wrong read.
  green snowflk sim new --kind store "$1" "$1_store"
  cd "$1_store"
  exits 5 eval "$(sed -n 's/^    //p' README.md)"
)

use_debian_crates() {
  mkdir .cargo
  printf '%s\n' 'source.crates-io.replace-with = "debian"' \
    'source.debian.directory = "/usr/share/cargo/registry"' >.cargo/config.toml
}

use_new_go() {  # Skips the test if tools/setup could not install a new Go.
  [ -x "$top/build/go/bin/go" ] || { echo "tools/setup needs micromamba to install Go"; exit 77; }
  export PATH=$top/build/go/bin:$PATH
}

# run_table FILTER: evaluates each row of descriptor 3 that contains FILTER, in a new directory with
# a copy of the files that exist by now.
run_table() {
  local row inputs=("$work"/*)
  while read -r -u 3 row; do
    [[ -n $row && $row == *"$1"* ]] || continue
    echo "$row"
    (cd "$(mktemp -d -p "$work")"; cp -r "${inputs[@]}" .; eval "$row" >/dev/null)
  done
}
json_holds() {  # json_holds EXPRESSION: in Python, with the members of the last object in `out`
  grep '^{' out | tail -n 1 |
    python3 -c 'import json, sys; assert eval(sys.argv[1], json.load(sys.stdin))' "($1)" ||
    fail "this does not hold: $1"
}
