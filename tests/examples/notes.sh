#!/bin/sh
# notes.sh PROGRAM: checks that notes persist across runs.
set -eu
place=$(mktemp -d)
trap 'rm -rf "$place"' EXIT
cd "$place"
"$1" milk 'two bottles' >/dev/null
"$1" bread 'a loaf' >/dev/null
"$1" bread >/dev/null
[ "$("$1")" = 'milk: two bottles' ]
