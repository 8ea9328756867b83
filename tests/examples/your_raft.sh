#!/usr/bin/env bash
# Runs the C++ commands in docs/test/YOUR_SYSTEM.md and checks their output. Each bug in that
# document's table must then violate the listed property.
#
# usage: your_raft.sh BUILD
#   BUILD   where snowflk was built
#
# Exit: 0 pass, 1 fail.
set -eu
build=$(readlink -f "${1:?usage: your_raft.sh BUILD}")
top=$(cd "$(dirname "$(readlink -f "$0")")/../.." && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
# shellcheck source=tests/examples/pages.sh
. "$top/tests/examples/pages.sh"
page=$work/section.md
section "$top/docs/test/YOUR_SYSTEM.md" "A Raft in C++" >"$page"

# The commands of a block, joined so that the first failure ends them.
commands() { block "$page" sh "$1" | sed '/^tools\/build/d; $!s/$/ \&\&/'; }
shows() {
  local line
  while read -r line; do says "$line"; done < <(block "$page" text "$1")
}

export HOME=$work  # The page installs to ~/snowflk.
cd "$top"
install=$(commands 1)
eval "${install/build\/release/\"$build\"}" >"$work/install.log"

red eval "$(commands 2)"
shows 1
red eval "$(commands 3)"
shows 2
grep -q '<html' fight.html
red ./my_raft sim campaign run --count 5
green eval "$(commands 4)"
shows 3
green ./my_raft sim campaign run --count 5  # The results of the earlier program do not count.

for MISTAKE in vote length truncate commit old_vote old_reply match; do
  property=$(sed -n "s/^| .$MISTAKE. |.* .\([a-z_]*\). |$/\1/p" "$page")
  red ./my_raft sim hunt --runs 5000 --failures none
  says "${property:?} does not hold"
done

block "$page" cpp >outline.cpp
green g++ -std=c++20 -fsyntax-only -I "$work/snowflk/include" outline.cpp
