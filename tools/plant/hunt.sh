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
declare -A worlds subject  # by PROGRAM.SEARCH; the program of each mutant

# Leaves the output in $hunted/NAME.SEARCH, and the CPU seconds beside it.
search() {  # search NAME SEARCH [ARGUMENT...]
  local count=${worlds[${subject[$1]}.$2]:-}
  local out=$hunted/$1.$2 TIMEFORMAT='%U %S' words=(sim hunt ${count:+--runs "$count"})
  [ "$2" = hunt ] || words=(sim swarm --generator "$against" --seeds "1..${count:-9999999}")
  ulimit -v "$memory_kib"
  { time timeout $((12 * budget)) "$work/bin/$1" "${words[@]}" "${@:3}" --json --failures none \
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
  elif [ "$(digests_of "$1.$2")" = "$(digests_of "${subject[$1]}.$2")" ]; then
    echo 'survived: no digest changed'
  else
    echo 'survived: digests changed'
  fi
}

measure_unbroken() {  # measure_unbroken PROGRAM
  wait
  subject[$1]=$1
  : >"$built/tests/mutant.cpp"
  tools/build "mutant_$1"
  cp --remove-destination "$built/tests/mutant_$1" "$work/bin/$1"
  for one in "${searches[@]}"; do start_search "$1" "$one" --budget "${budget}s"; done
  wait
  ! grep -l '"property":"[a-z]' "$hunted/$1".* || fail "the unbroken core fails"
  worlds[$1.hunt]=$(grep -oP '"runs":\K\d+' "$hunted/$1.hunt")
  [ -z "$against" ] || worlds[$1.swarm]=$(wc -l <"$hunted/$1.swarm")
  for one in "${searches[@]}"; do  # A busy machine has given the search less than its budget.
    worlds[$1.$one]=$(awk -v work=$((worlds[$1.$one] * budget)) \
      'END { printf "%d", work / ($1 + $2) }' "$hunted/$1.$one.time")
    start_search "$1" "$one"
  done
}

measure_unbroken snowflk
tried=()
for name in $names; do
  [ "${#tried[@]}" != "$sample" ] || break
  source=$("$plant" where . "$folder/$name.mutant" | grep -o ' core/.*') || continue
  # Only a program with a user's type runs the code for such types.
  program=snowflk
  [[ "$source $(field "$name" killed_by)" != */type* ]] || program=stock
  [ -n "${subject[$program]:-}" ] || measure_unbroken $program
  subject[$name]=$program
  if ! build "$name" $program 2>"$work/err"; then
    [ -n "$sample" ] || fail "$name does not build"
    continue
  fi
  [ $program = snowflk ] || cp "$built/tests/mutant_$program" "$work/bin/$name"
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
summary="mutants=${#tried[@]} worlds=${worlds[snowflk.hunt]} killed_by_hunt=$(killed_in 3)"
[ -z "$against" ] || summary+=" seeds=${worlds[snowflk.swarm]} killed_by_swarm=$(killed_in 4)"
tee "$sizes/HUNTED.md" <<TEXT
# Which mutants a hunt finds

\`tools/mutants --hunt --budget $budget\` wrote this page at commit $(git rev-parse --short=8 HEAD).
If no digest changed, no world has reached the mutant. Otherwise no check has seen it.
Mutants of the code for users' types run in examples/stock.cpp.

| mutant | hunt: check, CPU s |${against:+ generator $against |}
| --- | --- |${against:+ --- |}
$table

$summary
TEXT
