#!/usr/bin/env bash
# A program with a user type lists and renders the scenarios that pass with that type, and reports
# the others.
#
# usage: gallery.sh COUNTER
#
# Exit: 0 pass, 1 fail.
set -eux
counter=$(readlink -f "${1:?usage: gallery.sh COUNTER}")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

"$counter" sim list --json >listed 2>left_out
grep -q '^{"name":"election",' listed
grep -q 'left out, because they need the key-value store.*[:,] write,' left_out
cut -d '"' -f 4 listed | while read -r name; do
  "$counter" sim run "$name" --failures none >story
done
"$counter" sim run figure8 2>refused || [ $? = 1 ]
grep -q 'figure8: this scenario needs the key-value store' refused

"$counter" sim gallery pages >out
grep -q "^$(wc -l <listed) pages" out
grep -q 'href="election-election.html"' pages/index.html
grep -q 'left out.*[:,] write,' pages/index.html
