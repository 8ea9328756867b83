#!/bin/sh
# three_nodes.sh PROGRAM...: checks that docs/build-on/NODE.md quotes the example exactly, then runs
# each build of the example on the same data directory.
set -eu
top=$(dirname "$(readlink -f "$0")")/../..
place=$(mktemp -d)
trap 'rm -rf "$place"' EXIT

shown=$(awk '$0 == "```" { inside = 0 } inside { print } $0 == "```cpp" { inside = 1 }' \
  "$top/docs/build-on/NODE.md")
[ -n "$shown" ]
case $(sed 's/^  //' "$top/examples/three_nodes.cpp") in
  *"$shown"*) ;;
  *) echo "NODE.md shows lines that the example lacks" && exit 1 ;;
esac

total=0
for program; do
  total=$((total + 7))
  "$program" "$place/data" >"$place/out" 2>"$place/errors" || { cat "$place/errors" && exit 1; }
  cat "$place/out" "$place/errors"
  grep -qx "node [123] leads" "$place/out"
  grep -qx "the total is $total" "$place/out"
  [ ! -s "$place/errors" ]
  [ "$(grep -cv "^node [123] leads$" "$place/out")" = 1 ]  # A node prints nothing.
done

# Exceeding the file size limit must cause an error, not a fatal signal.
status=0
(ulimit -f 64 && exec "$1" "$place/limited" >/dev/null 2>&1) || status=$?
[ "$status" = 1 ]
