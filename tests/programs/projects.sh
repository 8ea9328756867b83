#!/usr/bin/env bash
# Runs the commands in docs/test/YOUR_SYSTEM.md and in the projects that `sim new` generates.
# shellcheck source=tests/programs/common.sh
. "$(dirname "$0")/common.sh"

page=$work/section.md
section "$top/docs/test/YOUR_SYSTEM.md" "A Raft in any language" >"$page"
for number in 1 2; do
  exits 3 eval "$(block "$page" sh $number)"
  [ -e out ] || mv ../out .
  while read -r line; do says "$line"; done < <(block "$page" text)
done
grep -q '<html' snowflk-hunt-????????.html
cd ..

for name in timer vote length truncate commit old_vote; do finds_mistake $name; done

starts_project python
starts_project go
(cd go && green go vet)
echo mine >python/my_raft.py
exits 1 snowflk sim new python python
[ "$(cat python/my_raft.py)" = mine ]
