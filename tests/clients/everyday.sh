#!/usr/bin/env bash
# Tests key expiry, transactions and scans on real nodes: against Redis, through two client
# libraries, in a backup, and under the faults of `snowflk demo --chaos`.
#
# usage: everyday.sh SNOWFLK [SEED [COMMANDS [SECONDS]]]
#
# Exit: 0 pass, 1 fail.
set -eu
snowflk=$(readlink -f "${1:?usage: everyday.sh SNOWFLK [SEED [COMMANDS [SECONDS]]]}")
seed=${2:-1} commands=${3:-6000} seconds=${4:-15}
here=$(dirname "$(readlink -f "$0")")
"$here/../../tools/setup" clients
scratch=$(mktemp -d)
pids=()
trap 'kill -9 "${pids[@]}" 2>/dev/null || true; wait; rm -rf "$scratch"' EXIT
cd "$scratch"
net=127.37.$(($$ % 250))  # Loopback addresses private to this run.

soon() {  # soon COMMAND...
  local end=$((SECONDS + 60))
  until "$@" >/dev/null 2>&1; do
    ((SECONDS < end)) || { tail -n 20 ./*.log; echo "FAILED: $*"; exit 1; }
    sleep 0.2
  done
}
says() { [ "$(redis-cli -h "$net.$1" -p 6301 "${@:3}")" = "$2" ]; }  # says NODE REPLY WORD...
start() {  # start NODE FLAG...: no election may disturb the comparison, also on a busy machine
  "$snowflk" serve --node-id "$1" --data-dir "data$1" --segment-size 1MiB --request-timeout 25s \
    --election-timeout-min 3s --election-timeout-max 5s --listen-clients "$net.$1:6301" \
    "${@:2}" 2>>"$1.log" &
  pids+=($!)
}

redis-server --bind "$net.9" --port 6301 --protected-mode no --save '' >redis.log &
pids+=($!)
for id in 1 2 3; do
  start $id --cluster-id 1 --peers "1=$net.1:7101,2=$net.2:7101,3=$net.3:7101" --bootstrap
done
soon "$snowflk" member transfer 1 --at "$net.1:6301"
for id in 1 2 3 9; do soon says $id OK flushall; done
/usr/bin/python3 "$here/like_redis.py" "$net.9:6301" "$net.2:6301" "$seed" "$commands"
node "$here/stores.mjs" "$net".{1,2,3}:6301

says 1 OK set late 1 exat 4000000000
says 1 OK set soon 1 px 1500
says 1 2 wait 2 0
says 1 2 wait 3 50
"$snowflk" merge --at "$net.1:6301"
"$snowflk" backup data1 backup
kill "${pids[@]}"
wait
pids=()
"$snowflk" restore backup data4 --cluster-id 2 --node-id 4 --members 4
start 4 --cluster-id 2 --peers "4=$net.4:7101"
soon says 4 4000000000 expiretime late
soon says 4 0 exists soon

"$snowflk" demo --chaos "$seed" --for "${seconds}s" --dir demo >demo.log 2>&1 &
pids+=($!)
soon test -s demo/node3.yml
mapfile -t nodes < <(grep -oP ' clients: \K\S+' demo/node1.yml)
/usr/bin/python3 "$here/transfers.py" "$seconds" "${nodes[@]}"
wait "${pids[-1]}" || { cat demo.log; exit 1; }
unset 'pids[-1]'
tail -n 3 demo.log
