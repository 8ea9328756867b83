#!/usr/bin/env bash
# The part of tools/mutants that judges `sim hunt`. It runs within that script, and uses its
# functions and variables.
#
# The unbroken program first shows how many worlds the budget allows. Each mutant gets as many, so
# equal digests show that no world has reached it.
# shellcheck disable=SC2154

hunted=$work/hunted
rm -rf "$hunted"
mkdir "$hunted"
searches=(hunt ${against:+swarm})
declare -A worlds

# Leaves the output in $hunted/NAME.SEARCH, and the CPU seconds beside it.
search() {  # search NAME SEARCH [ARGUMENT...]
  local out=$hunted/$1.$2 TIMEFORMAT='%U %S' words=(sim hunt --runs "${worlds[$2]:-}")
  [ -n "${worlds[$2]:-}" ] || words=(sim hunt)
  [ "$2" = hunt ] || words=(sim swarm --generator "$against" --seeds "1..${worlds[$2]:-9999999}")
  ulimit -v "$memory_kib"
  { time timeout $((4 * budget)) "$work/bin/$1" "${words[@]}" "${@:3}" --json --failures none \
    2>/dev/null | sed '/"property":"[a-z]/q' >"$out"; } 2>"$out.time"
}

start_search() {  # It waits for a free core.
  while [ "$(jobs -rp | wc -l)" -ge "$(nproc)" ]; do wait -n || true; done
  search "$@" &
}

digests_of() { grep -o '"digest":"[0-9a-f]*' "$hunted/$1" | cksum; }

result_of() {  # result_of NAME SEARCH
  local check seconds
  check=$(grep -oP -m 1 '"property":"\K\w+' "$hunted/$1.$2" || true)
  seconds=$(awk 'END { printf "%d", $1 + $2 + 0.5 }' "$hunted/$1.$2.time")
  if [ -n "$check" ] && [ "$seconds" -le "$budget" ]; then
    echo "$check, $seconds"
  elif [ -n "$check" ]; then
    echo 'survived: too late'
  elif [ "$(digests_of "$1.$2")" = "$(digests_of "unbroken.$2")" ]; then
    echo 'survived: no digest changed'
  else
    echo 'survived: digests changed'
  fi
}

: >"$built/tests/mutant.cpp"
tools/build mutant_snowflk
cp --remove-destination "$built/tests/mutant_snowflk" "$work/bin/unbroken"
for one in "${searches[@]}"; do start_search unbroken "$one" --budget "${budget}s"; done
wait
! grep -l '"property":"[a-z]' "$hunted"/* || fail "the unbroken core fails"
worlds[hunt]=$(grep -oP '"runs":\K\d+' "$hunted/unbroken.hunt")
[ -z "$against" ] || worlds[swarm]=$(wc -l <"$hunted/unbroken.swarm")
start_search unbroken hunt

tried=()
for name in $names; do
  [ "${#tried[@]}" != "$sample" ] || break
  "$plant" where . "$folder/$name.mutant" | grep -q ' core/' || continue
  if ! build "$name" snowflk 2>"$work/err"; then
    [ -n "$sample" ] || fail "$name does not build"
    continue
  fi
  tried+=("$name")
  for one in "${searches[@]}"; do start_search "$name" "$one"; done
done
wait

table=$(for name in "${tried[@]}"; do
  printf '| %s' "$name${sample:+ $(field "$name" place)}"
  for one in "${searches[@]}"; do printf ' | %s' "$(result_of "$name" "$one")"; done
  echo ' |'
  rm "$work/bin/$name"
done)
killed_in() { cut -d '|' -f "$1" <<<"$table" | grep -vc '^ survived\|^$' || true; }
summary="mutants=${#tried[@]} worlds=${worlds[hunt]} killed_by_hunt=$(killed_in 3)"
[ -z "$against" ] || summary+=" seeds=${worlds[swarm]} killed_by_swarm=$(killed_in 4)"
tee "$sizes/HUNTED.md" <<TEXT
# Which mutants a hunt finds

\`tools/mutants --hunt --budget $budget\` wrote this page at commit $(git rev-parse --short=8 HEAD).
If no digest changed, no world has reached the mutant. Otherwise no check has seen it.

| mutant | hunt: check, CPU s |${against:+ generator $against |}
| --- | --- |${against:+ --- |}
$table

$summary
TEXT
