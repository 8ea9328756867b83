#!/usr/bin/env bash
# The part of tools/mutants that judges `sim shrink`. It runs within that script, and uses its
# functions and variables.
# shellcheck disable=SC2154

steps_max=40
seconds_max=60
shrunk=$work/shrunk
mkdir -p "$shrunk"

# Waits for a process, and stops it once it and its workers have used $seconds_max CPU seconds. So
# the result does not depend on what else the machine does.
wait_within_cpu_time() {  # wait_within_cpu_time PROCESS
  local ticks=0 process workers fields
  while [ -e "/proc/$1" ] && [ "$ticks" -lt $((seconds_max * 100)) ]; do
    sleep 0.3
    ticks=0 workers=
    read -r workers <"/proc/$1/task/$1/children" || true
    for process in "$1" $workers; do
      read -r -a fields <"/proc/$process/stat" || continue
      ticks=$((ticks + fields[13] + fields[14] + fields[15] + fields[16]))
    done
  done 2>/dev/null
  kill "$1" 2>/dev/null || true
  wait "$1"
}

# Gives the results of swarm, and builds the mutant if it fails. If --matrix has run the swarm with
# the same budget, its results are used.
find_failure() {  # find_failure NAME
  said=
  if is_kept "$rows/$1.swarm" "$key"; then
    said=$(tail -n 1 "$rows/$1.swarm" | cut -d '|' -f 2)
    cp "$rows/$1.swarm.failing" "$work/failing"
  fi
  [[ $said = survived* ]] || build "$1" snowflk || fail "$1 does not build"
  [ -n "$said" ] || swarm "$1"
}

# Prints the exit code of a scenario with its own seed. Some failures show only in a second run.
run_twice() {  # run_twice PROGRAM FILE
  local seed
  seed=$(sed -n 's/^  "seed": \([0-9]*\).*/\1/p' "$2")
  run "$1" sim run "$2" --seeds "${seed:-1}..${seed:-1}" --twice 1 --quiet --failures none
}

# Sets $said to "CHECK|SEED|STEPS|CPU SECONDS|RESULT". It is empty if the swarm finds no failure.
shrink_first_failure() {  # shrink_first_failure NAME
  local name=$1 file=$shrunk/$1.json check seed begun code=0 steps result=small
  find_failure "$name"
  [[ $said != survived* ]] || { said=; return; }
  check=${said%%[,:]*}
  seed=$(head -n 1 "$work/failing")
  rm -f "$file"
  begun=$(cpu_seconds)
  (ulimit -v "$memory_kib" && exec "$work/bin/$name" sim shrink scenarios/swarm/everything.json \
    --seed "$seed" --out "$file" --json) >"$work/out" 2>"$work/err" &
  wait_within_cpu_time $! || code=$?
  steps=$(number_of steps)
  [ "$steps" -le "$steps_max" ] || result=large
  grep -q '"schedule":true' "$work/out" || result='no schedule' steps=-
  said="$check|$seed|$steps|$(($(cpu_seconds) - begun))"
  if [[ $code != [08] ]]; then
    result="ERROR: exit code $code"
  elif [ ! -e "$file" ]; then
    result='no result in time'
  elif ! is_kill "$(run_twice "$name" "$file")"; then
    result='ERROR: it passes with the mutant'
  elif [ "$(run_twice unbroken "$file")" != 0 ]; then
    result='ERROR: it fails without the mutant'
  fi
  said+="|$result"
}

table=
for name in $names; do
  # shellcheck disable=SC2034  # key_of reads it.
  killer=$(field "$name" killed_by)
  kept=$rows/$name.shrunk
  key=$(key_of "$name" "$budget")
  if is_kept "$kept" "$key"; then
    said=$(tail -n 1 "$kept")
  else
    shrink_first_failure "$name"
    keep "$kept" "$key" "$said"
  fi
  [ -n "$said" ] || continue
  row="| $name | ${said//|/ | } |"
  echo "$row"
  table+=$row$'\n'
done

rows_with() { grep -c "$1" <<<"$table" || true; }
summary="mutants=$(wc -w <<<"$names") failures=$(rows_with .) small=$(rows_with '| small |')"
summary+=" errors=$(rows_with ERROR)"
cat >"$sizes/SHRUNK.md" <<TEXT
# How small the failures of the mutants become

\`tools/mutants --shrink --budget $budget\` wrote this page at commit $commit, with generator
$generator. It shrinks the first seed that fails for at most $seconds_max CPU seconds.
The result must fail with the mutant, and pass without it. A small result is a schedule of at most
$steps_max steps.

    $summary

| mutant | check | seed | steps | CPU s | result |
| --- | --- | --- | --- | --- | --- |
${table%$'\n'}
TEXT
echo "$summary"
[ "$(rows_with ERROR)" = 0 ] || exit 1
# The share is asked only of the whole table.
[[ $sizes != docs/* ]] || [ $(($(rows_with '| small |') * 100)) -ge $(($(rows_with .) * 95)) ]
