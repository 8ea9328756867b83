#!/usr/bin/env bash
# Runs the code of docs/CLIENTS.md while the leader is paused, partitioned, killed and replaced.
# Each client library must keep working, apply each write exactly once, and lose no WATCH.
# Prints the longest pauses and the errors.
#
# usage: sentinel.sh SNOWFLK
#
# Exit: 0 pass, 1 fail.
set -eu
snowflk=$(readlink -f "${1:?usage: sentinel.sh SNOWFLK}")
here=$(dirname "$(readlink -f "$0")")
"$here/../../tools/setup" clients
scratch=$(mktemp -d)
declare -A pids
trap 'kill -9 "${pids[@]}" 2>/dev/null || true; wait; rm -rf "$scratch"' EXIT
cd "$scratch"
net=127.36.$(($$ % 250))  # Loopback addresses private to this run.
libraries=(redis-py ioredis node-redis)

soon() {  # soon COMMAND...
  local end=$((SECONDS + 60))
  until "$@" >/dev/null 2>&1; do
    ((SECONDS < end)) || { tail -n 20 ./*.log ./*.out; echo "FAILED: $*"; exit 1; }
    sleep 0.2
  done
}
run() { "$snowflk" "$@" --at "$net.2:6301" --user shop <<<sesame; }
start() {  # start NODE FLAG...
  "$snowflk" serve --node-id "$1" --data-dir "data$1" --users-file users --segment-size 1MiB \
    --listen-peers "$net.$1:7101" --listen-clients "$net.$1:6301" --close-without-leader on \
    --cut-signals on "${@:2}" 2>>"$1.log" &
  pids[$1]=$!
}
code() {  # code LANGUAGE HEADING...: the blocks below these headings
  local heading
  for heading in "${@:2}"; do
    sed -n "/^#* $heading\$/,/^#/p" "$here/../../docs/CLIENTS.md" |
      sed -n "/^\`\`\`$1/,/^\`\`\`/{/^\`/!p}"
  done | sed -E "s/\"n([123])\"/\"$net.\1\"/g; s/6379/6301/g"
}
has_counted() { [ "$(grep -c ^took "$1.out")" -gt "$2" ]; }  # has_counted LIBRARY COUNT
has_aborted() { [ "$(grep -c ^aborted "$1.out")" -gt "$2" ]; }
go_on() {  # go_on WHAT: waits until every library makes progress
  local name
  for name in "${libraries[@]}"; do
    soon has_counted "$name" $(($(grep -c ^took "$name.out") + 30))
    soon has_aborted "$name" "$(grep -c ^aborted "$name.out")"
    echo "$1, $name: at most $(sed -n 's/^took //p' "$name.out" | sort -n | tail -n 1) ms"
    grep ^error "$name.out" | cut -c 1-100 | sort | uniq -c
    : >"$name.out"
  done
}

"$snowflk" password shop --rights admin <<<sesame >users
peers=$(for id in 1 2 3; do echo "$id=$net.$id:7101@$net.$id:6301"; done | paste -sd ,)
for id in 1 2 3; do start $id --cluster-id 1 --peers "$peers" --bootstrap; done
soon run member transfer 1

ln -s "$here/node_modules" .
for name in "${libraries[@]}"; do
  if [ "$name" = redis-py ]; then
    set -- python py 'password = "sesame"' /usr/bin/python3
  else
    set -- js mjs 'const password = "sesame";' node
  fi
  { echo "$3"; code "$1" "$name" 'Retry safely' 'Watch keys' 'Take a lock'; } |
    cat - "$here/count.$2" >"$name.$2"
  : >"$name.out"
  "$4" "$name.$2" "$name" >>"$name.out" 2>"$name.log" &
  pids[$name]=$!
done
go_on start

lead_again() {
  soon run member transfer 1
  # redis-py sticks to any node that serves it. Disconnect it so that it finds the leader.
  for id in 2 3; do
    REDISCLI_AUTH=sesame redis-cli -h "$net.$id" -p 6301 --user shop client kill user shop
  done
  go_on transfer
}
kill -STOP "${pids[1]}"
go_on paused
kill -CONT "${pids[1]}"
lead_again
kill -USR1 "${pids[1]}"
go_on "cut off"
kill -USR2 "${pids[1]}"
lead_again
kill -9 "${pids[1]}"
go_on killed

start 4 --join "$net.2:6301" --join-user shop --join-password-file <(echo sesame)
soon run member swap --add 4 --remove 1,3
soon run member transfer 4
go_on "new members"
