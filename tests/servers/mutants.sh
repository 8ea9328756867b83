#!/usr/bin/env bash
# Builds `snowflk serve` with each mutant of real/, in a copy of the tree, and hunts it under the
# supervisor. All hunts have the same options. The unchanged server must survive, and at most two
# mutants may.
#
# usage: mutants.sh BIN [NAME...]
# shellcheck source=tests/servers/common.sh
. "$(dirname "$(readlink -f "$0")")/common.sh"
simulator=$(command -v snowflk)
cp "$top/tests/servers/serve.sh" .
mkdir tree
git -C "$top" ls-files -z | tar -c -C "$top" --null -T - | tar -x -C tree
tree/tools/build snowflk snowflk_plant

hunt() {
  PATH=$work/tree/build/release/bin:$PATH "$simulator" sim hunt --runs 100 --failures none \
    --disk strict --faults disk-errors,disk-full --server './serve.sh maintenance' \
    --client resp:6379
}
green hunt

names=("${@:2}")
[ $# -gt 1 ] || mapfile -t names < <(basename -s .mutant tree/tests/servers/mutants/*)
plant=$work/tree/build/release/tools/plant/snowflk_plant
survivors=0
for name in "${names[@]}"; do
  mutant=tree/tests/servers/mutants/$name.mutant
  source=$("$plant" where tree "$mutant" | cut -d ' ' -f 2)
  "$plant" edit tree "$mutant" >/dev/null
  tree/tools/build snowflk
  cp "$top/$source" "tree/$source"
  code=0
  hunt >out 2>&1 || code=$?
  case $code in
    0) echo "$name survives: $(tail -n 1 out)"; survivors=$((survivors + 1)) ;;
    3|4|5) echo "$name dies: $(grep -m 1 '^run ' out | cut -c 1-200)" ;;
    *) fail "the hunt of $name has exited with $code" ;;
  esac
done
[ $survivors -le 2 ]
