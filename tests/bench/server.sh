#!/usr/bin/env bash
# Compares one node and three nodes with one Redis that syncs each write, and with three of etcd.
#
# usage: server.sh PLOT SNOWFLK [OTHER]
#   PLOT    an SVG file, for the throughput of writes against their p99
#   OTHER   another build of snowflk, which is measured in the same run
#
# All servers run on the loopback, with their data in TMPDIR, and take turns for ROUNDS rounds [5].
# Each figure is a median. Each ratio is the median of the rounds' ratios, with the least and the
# most. cpu_us is the leader's processor time for a command. Values have 64 bytes. There are one or
# CLIENTS clients [50]. Every server first gets KEYS keys [100000], and each command then draws one
# of them uniformly. ETCD is the etcd program or "none", and ETCD_LOAD is etcd_load.cc, compiled.
# LOADS replaces the eight loads, as in "set 50 1 24000,get 1 1 8000": each has a command, the
# clients, the pipeline depth and the number of commands. A command is set, get, get_after_set
# (each round first writes half as many values) or get_1kb (all keys first get values of 1 KiB).
set -euo pipefail
export LC_ALL=C
plot=$(realpath "${1:?usage: server.sh PLOT SNOWFLK [OTHER]}")
here=$(dirname "$(readlink -f "$0")")
snowflk=$(realpath "${2:?}")
other=${3:+$(realpath "$3")}
etcd=${ETCD:-none}
if [ "$etcd" != none ]; then
  etcd=$(command -v "$etcd") ||
    { echo "bench: $ETCD is missing: set ETCD to an etcd program, or to none" >&2; exit 2; }
  etcd=$(realpath "$etcd")
  etcd_load=$(realpath "${ETCD_LOAD:?}")
fi
unset ETCD_LOAD  # etcd reads variables with this prefix.
clients=${CLIENTS:-50}
keys=${KEYS:-100000}
scratch=$(mktemp -d)
pids=()
trap '{ kill -9 "${pids[@]}" || true; wait; } 2>/dev/null; rm -rf "$scratch"' EXIT
cd "$scratch"
host=127.37.$(($$ / 250 % 250)).$(($$ % 250 + 1))
servers=()
declare -A port leader

start() { "$@" >>log 2>&1 & pids+=($!); }
soon() {
  local end=$((SECONDS + 30))
  until "$@" >/dev/null 2>&1; do
    ((SECONDS < end)) || { tail log >&2; echo "bench: this keeps failing: $*" >&2; exit 2; }
    sleep 0.2
  done
}
enter() { servers+=("$1"); port[$1]=$2; leader[$1]=$3; }  # enter NAME PORT PID

start_redis() {
  start redis-server --bind "$host" --port 6300 --appendonly yes --appendfsync always --save '' \
    --protected-mode no
  soon redis-cli -h "$host" -p 6300 ping
  enter redis 6300 $!
}

start_snowflk() {  # start_snowflk NAME PROGRAM NODES
  local id peers=() tens=$((630 + ${#servers[@]}))
  for id in $(seq "$3"); do peers+=("$id=$host:1$tens$id@$host:$tens$id"); done
  for id in $(seq "$3" -1 1); do
    start "$2" serve --bootstrap --cluster-id 1 --node-id "$id" --data-dir "$1/$id" \
      --peers "$(IFS=,; echo "${peers[*]}")"
  done
  soon "$snowflk" member transfer 1 --at "$host:${tens}1"
  enter "$1" "${tens}1" $!
}

etcd_metric() {  # etcd_metric PORT NAME
  curl -s --noproxy '*' "http://$host:$1/metrics" |
    awk -v name="$2" '$1 == name { printf "%d", $2 }'
}
find_etcd_leader() {
  local id
  for id in 1 2 3; do
    [ "$(etcd_metric 640$id etcd_server_is_leader)" = 1 ] || continue
    enter etcd_3 640$id "${pids[id - 4]}"
    return 0
  done
  return 1
}
start_etcd() {
  local id url=http://$host
  for id in 1 2 3; do
    start "$etcd" --name "e$id" --initial-cluster "e1=$url:6411,e2=$url:6412,e3=$url:6413" \
      --{listen,advertise}-client-urls="$url:640$id" \
      --{listen,initial-advertise}-peer-urls="$url:641$id"
  done
  soon find_etcd_leader
  load_etcd etcd_3 set 50 16 "$keys" sequential >/dev/null
  "$etcd" --version | sed -n 's/^etcd Version: /etcd=/p'
}

# These two take SERVER COMMAND CLIENTS PIPELINE COUNT, and print the rate and the p99 in ms.
load_redis() {
  redis-benchmark -h "$host" -p "${port[$1]}" -t "${2%%_*}" -c "$3" -P "$4" -n "$5" -r "$keys" \
    -d 64 --csv | awk -F '"' 'NR == 2 { print $4, $14 }'
}
load_etcd() {
  # etcd refuses writes once 5,000 wait to be applied.
  local before pipeline=$(($3 * $4 > 4000 ? (4000 + $3 - 1) / $3 : $4))
  before=$(etcd_metric "${port[$1]}" etcd_mvcc_put_total)
  "$etcd_load" "$host" "${port[$1]}" "$3" "$pipeline" "$5" "$keys" "${6:-random}" || exit 2
  (($(etcd_metric "${port[$1]}" etcd_mvcc_put_total) == before + $5)) ||
    { echo "bench: etcd has refused writes" >&2; exit 2; }
}

fill() {  # fill SERVER BYTES: sets each key that redis-benchmark may draw
  awk -v keys="$keys" -v value="$(printf "%0$2d" 0)" 'BEGIN { for (key = 0; key < keys; ++key) {
    printf "*3\r\n$3\r\nSET\r\n$16\r\nkey:%012d\r\n$%d\r\n%s\r\n", key, length(value), value } }' |
    redis-cli -h "$host" -p "${port[$1]}" --pipe >/dev/null
}

ticks() { awk '{ print $14 + $15 }' "/proc/${leader[$1]}/stat"; }
measure() {  # measure SERVER COMMAND CLIENTS PIPELINE COUNT
  local before load=load_redis count=$5 figures
  if [ "$1" = etcd_3 ]; then
    [ "$2" = set ] || return 0
    load=load_etcd count=$((count / 8 / ($4 > 1 ? 4 : 1)))
  fi
  sleep 0.5  # The previous server may still work in the background.
  [ "$2" != get_after_set ] || load_redis "$1" set "$3" "$4" $((count / 2)) >/dev/null
  before=$(ticks "$1")
  figures=$($load "${@:1:4}" "$count")
  echo "${*:1:4} $figures $((($(ticks "$1") - before) * 10 ** 9 / $(getconf CLK_TCK) / count))"
}

start_redis
for nodes in 1 3; do
  start_snowflk snowflk_$nodes "$snowflk" $nodes
  [ -z "$other" ] || start_snowflk other_$nodes "$other" $nodes
done
for server in "${servers[@]}"; do
  fill "$server" 64
  load_redis "$server" set 50 16 400000 >/dev/null
done
[ "$etcd" = none ] || start_etcd
loads="set 1 1 2000,set $clients 1 24000,set $clients 16 768000"
loads+=",get 1 1 8000,get $clients 1 40000,get $clients 16 1200000"
loads+=",get_after_set $clients 16 400000,get_1kb $clients 16 600000"
IFS=, read -ra shapes <<<"${LOADS:-$loads}"
for shape in "${shapes[@]}"; do
  for server in "${servers[@]}"; do
    [[ $shape != get_1kb* || $server = etcd_3 ]] || fill "$server" 1024
  done
  for round in $(seq "${ROUNDS:-5}"); do
    order=("${servers[@]}")
    # A server's background work can slow down the next one, so the two builds trade places.
    if [ -n "$other" ] && ((round % 2 == 0)); then
      order=(redis other_1 snowflk_1 other_3 snowflk_3 "${servers[@]:5}")
    fi
    # shellcheck disable=SC2086  # four words
    for server in "${order[@]}"; do measure "$server" $shape; done
  done
done >figures
awk -v plot="$plot" -v clients="$clients" -f "$here/server.awk" figures
