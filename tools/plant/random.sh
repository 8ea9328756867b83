#!/usr/bin/env bash
# The part of tools/mutants that tries random mutants. It runs within that script, and uses its
# functions and variables.
# shellcheck disable=SC2154

: >"$built/tests/mutant.cpp"
tools/build mutant_snowflk

# Whether a unit test of the mutant's own folder fails, or does not end.
dies_by_unit_test() {  # dies_by_unit_test NAME
  local program
  program=$(program_of "tests/$(field "$1" place)")
  build "$1" "$program" || fail "$program does not build with $1"
  ! (ulimit -v "$memory_kib" && timeout 300 "$built/tests/mutant_$program" --abort) &>"$work/out"
}

tried=0
by_swarm=0
by_units=0
for ((number = 1; tried < sample; number++)); do
  name=R$number
  [ -e "$folder/$name.mutant" ] || fail "only $tried of the drawn mutants compile"
  build "$name" snowflk 2>/dev/null || { rm "$folder/$name.mutant"; continue; }
  tried=$((tried + 1))
  swarm "$name"
  rm "$work/bin/$name"
  if [[ $said != survived* ]]; then
    by_swarm=$((by_swarm + 1))
  elif dies_by_unit_test "$name"; then
    by_units=$((by_units + 1))
    said+='; a unit test kills it'
  fi
  printf '%-4s %-46s %-23s %s\n' "$name" "$(field "$name" place)" "$(field "$name" rule)" "$said"
done
for ((; number <= 2 * sample + 20; number++)); do rm -f "$folder/R$number.mutant"; done
echo "seed=$drawn_by places=$population mutants=$tried killed_by_swarm=$by_swarm" \
  "killed_by_unit_tests=$by_units survived_both=$((tried - by_swarm - by_units))"
