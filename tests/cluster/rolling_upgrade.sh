#!/usr/bin/env bash
# A rolling upgrade of three voters and a learner under writes and merges, with one rollback before
# the last node. Acknowledged writes must survive with their expiry times, and sessions must apply
# each call exactly once. In every mix of versions, each voter must reclaim files, and nodes must
# agree on SCAN cursors and on their state, which includes keys with colliding hashes.
#
# usage: rolling_upgrade.sh OLD NEW
#   OLD   the earlier version's snowflk
#   NEW   this version's, with the same or the next minor version of the wire format
#
# Exit: 0 pass, 1 fail.
set -u
export LC_ALL=C  # Some keys are not UTF-8.
[ $# = 2 ] || { echo "usage: rolling_upgrade.sh OLD NEW" >&2; exit 1; }
old=$(readlink -f "$1")
new=$(readlink -f "$2")
work=$(mktemp -d)
declare -A nodes
writers=()
base=$((20000 + RANDOM % 12000))  # below the ephemeral port range

end() {
  touch "$work/stop"
  for process in "${writers[@]}" "${nodes[@]}"; do kill "$process" 2>/dev/null; done
  wait 2>/dev/null
  rm -rf "$work"
}
trap end EXIT

fail() {
  echo "rolling_upgrade: $*" >&2
  tail -n 15 "$work"/*.log >&2
  exit 1
}

port() { echo $((base + $1)); }
ask() { redis-cli -p "$(port "$1")" "${@:2}" 2>&1; }
says() { ask "${@:2}" | grep -q -- "$1"; }  # says TEXT NODE COMMAND...
field() { ask "$2" INFO | tr -d '\r' | sed -n "s/^$1://p"; }  # field NAME NODE: of INFO
exceeds() { [ "$(field "$2" "$3")" -gt "$1" ] 2>/dev/null; }  # exceeds NUMBER NAME NODE
wait_for() {  # wait_for SECONDS COMMAND...: until it succeeds
  local until=$((SECONDS + $1))
  shift
  until "$@"; do
    [ "$SECONDS" -lt "$until" ] || return 1
    sleep 0.1
  done
}

peers=
for i in 1 2 3; do peers+=,$i=127.0.0.1:$((base + 10 + i))@127.0.0.1:$(port "$i"); done

start() {  # start NODE SNOWFLK
  local flags=(--cluster-id 1 --peers "${peers#,}")
  [ -e "$work/n$1" ] || flags+=(--bootstrap)
  [ "$1" != 4 ] || flags=(--join "127.0.0.1:$(port 1)" --listen-peers "127.0.0.1:$((base + 14))"
    --listen-clients "127.0.0.1:$(port 4)")
  # A leader keeps eight segments for a lagging member. Smaller ones last only 50 ms on a fast disk.
  "$2" serve --node-id "$1" --data-dir "$work/n$1" --segment-size 1MiB "${flags[@]}" \
    >>"$work/n$1.log" 2>&1 &
  nodes[$1]=$!
}

all_merge() {
  local node before=()
  for node in 1 2 3; do before[node]=$(field bitcask_files_emptied "$node"); done
  for node in 1 2 3; do
    wait_for 60 exceeds "${before[node]}" bitcask_files_emptied "$node" ||
      fail "node $node does not merge"
  done
}

# Prints keys with the same hash (sim/workload/commands/colliding_keys.hpp), just enough to split a
# table. In release 0.3, each further key would double the hash directory.
colliding_keys() {
  local number bit key parts=(kkkkkkkkkkkckkkk $'kkkkkkk\xebkkkskkkk')
  for ((number = 0; number < 3073; number++)); do
    key=
    for bit in {0..11}; do key+=${parts[number >> bit & 1]}; done
    echo "$key"
  done
}

# Sends each cursor to the next node.
scan_is_complete() {
  local cursor=0 calls=0
  : >"$work/scanned"
  while [ "$calls" = 0 ] || [ "$cursor" != 0 ]; do
    calls=$((calls + 1))
    ask $((calls % 4 + 1)) SCAN "$cursor" MATCH 'k*' COUNT 200 >"$work/page"
    { read -r cursor && sed '/^$/d'; } <"$work/page" >>"$work/scanned"
    [[ $cursor =~ ^[0-9]+$ ]] || fail "SCAN answers: $cursor"
  done
  sort "$work/scanned" | cmp - "$work/keys" || fail "SCAN does not list each key once"
}

states_agree() {
  local node before
  before=$(field raft_commit_index 1)
  for node in 1 2 3 4; do
    wait_for 60 exceeds "$before" raft_compared_index "$node" ||
      fail "no comparison confirms the state of node $node"
  done
  ! grep -E 'states? .*differ' "$work"/*.log || fail "the states of the nodes have differed"
}

change() {  # change NODE SNOWFLK: stop it, and start this version
  kill "${nodes[$1]}"
  wait "${nodes[$1]}" || fail "node $1 did not stop cleanly"
  start "$1" "$2"
  wait_for 20 says PONG "$1" PING || fail "node $1 does not come up"
  wait_for 20 says raft_peers_up:3 "$1" INFO raft || fail "node $1 does not find the others"
  # The others may have compacted their logs meanwhile, so that the node needs a snapshot.
  wait_for 60 says '^1$' "$1" GET first || fail "node $1 does not catch up"
  all_merge
  scan_is_complete
  states_agree
  echo "node $1 runs $("$2" version): $(sort -u "$work"/written.* | wc -l) writes acknowledged"
}

# Writes new keys to the nodes round-robin. Records acknowledged writes, and logs any other reply
# with the versions that were running.
write() {
  local i=0
  while [ ! -e "$work/stop" ]; do
    i=$((i + 1))
    running=$(cat "$work/running")
    answer=$(ask $((i % 3 + 1)) SET "w$1.$i" "$i" EX 9999)
    if [ "$answer" = OK ]; then
      echo "w$1.$i $i" >>"$work/written.$1"
    else
      echo "$running: $answer" >>"$work/failed.$1"
    fi
  done
}

# Increments a counter with conditional transactions in one session, sending duplicate calls.
count_once() {
  local i=0 session token call
  session=$(ask 1 SNOWFLK.SESSION OPEN)
  while [ ! -e "$work/stop" ]; do
    token=$(ask $((RANDOM % 4 + 1)) SNOWFLK.WATCH count)
    [[ $token =~ ^[0-9]+$ ]] || continue
    i=$((i + 1))
    call=(SNOWFLK.CALL "$session" "$i" SNOWFLK.EXEC 3 UNCHANGED count "$token" 2 INCR count)
    ask $((RANDOM % 4 + 1)) "${call[@]}" >/dev/null
    until answer=$(ask $((RANDOM % 4 + 1)) "${call[@]}") && [[ $answer =~ ^[0-9]*$ ]]; do
      [ ! -e "$work/stop" ] || return
    done
    [ -z "$answer" ] || echo "$answer" >>"$work/counted"
  done
}

# Overwrites a few large values and requests merges, so there is always something to compact.
churn() {
  local i=0 value
  value=$(printf '%08000d' 0)
  while [ ! -e "$work/stop" ]; do
    i=$((i + 1))
    ask $((i % 3 + 1)) -r 4 SET "large.$((i % 5))" "$value"
    ask $((i % 3 + 1)) BGREWRITEAOF
    sleep 0.05
  done >/dev/null
}

# Increments a counter in long pipelines. No value may be returned twice.
count_fast() {
  while [ ! -e "$work/stop" ]; do
    (exec 3<>"/dev/tcp/127.0.0.1/$(port $((RANDOM % 3 + 1)))" &&
      printf 'INCR fast\r\n%.0s' {1..500} >&3 && timeout 10 head -n 500 <&3) 2>/dev/null |
      sed -n 's/^:\([0-9]*\)\r$/\1/p'
  done >"$work/fast"
}

echo "old and new" >"$work/running"
for i in 1 2 3; do start "$i" "$old"; done
wait_for 20 says OK 1 SET first 1 || fail "the old cluster does not begin"
{ colliding_keys && seq -f 'key%g' 500; } | sort >"$work/keys"
[ "$(echo "MSET $(sed 's/$/ 1/' "$work/keys" | paste -sd ' ')" | ask 1)" = OK ] ||
  fail "the old cluster does not store the colliding keys"
start 4 "$old"
wait_for 20 "$old" member add 4 --learner --at "127.0.0.1:$(port 1)" || fail "no learner is added"
count_once &
writers+=($!)
for i in 1 2; do
  write "$i" &
  writers+=($!)
done
count_fast &
writers+=($!)
churn &
writers+=($!)
all_merge
old_minor=$(field raft_version 1)

change 4 "$new"
change 1 "$new"
change 2 "$new"
change 2 "$old"
change 2 "$new"
for i in 1 2 3; do
  ! exceeds "$old_minor" raft_version "$i" || fail "node $i uses the new version too early"
done
change 3 "$new"
new_minor=$(sed -n 's/.*kProtocolVersion = \([0-9]*\);/\1/p' \
  "$(dirname "$0")/../../core/wire/frame.hpp")
for i in 1 2 3; do
  wait_for 20 exceeds $((${new_minor:?} - 1)) raft_version "$i" ||
    fail "node $i does not use the new version"
done
echo "the cluster has gone from minor version $old_minor to $(field raft_version 1)"
all_merge
echo "new" >"$work/running"
sleep 1
for i in 1 2 3; do change "$i" "$new"; done

touch "$work/stop"
wait "${writers[@]}"
writers=()
count=0
for i in 1 2 3 4; do
  while read -r key value; do
    [ "$value" = "$(ask "$i" GET "$key")" ] || fail "$key is lost at node $i"
    [ "$(ask "$i" TTL "$key")" -gt 8000 ] || fail "$key has lost its deadline at node $i"
    count=$((count + 1))
  done < <(cat "$work"/written.* | awk -v i="$i" 'NR % 4 == i % 4')
done
ask 4 INCR fast >>"$work/fast"
sort -cnu "$work/fast" || fail "a count was lost"
count=$((count + $(wc -l <"$work/fast")))
calls=$(ask 4 GET count)
seq "$calls" | cmp - "$work/counted" || fail "the session has not counted each call once"
wait_for 20 "$new" status --at "127.0.0.1:$(port 1)" || fail "the cluster is not healthy"
# A node that stops closes its clients' connections, and for a moment nobody answers at its port.
cat "$work"/failed.* >"$work/failed" 2>/dev/null
others=$(grep -vE ': (LOADING|Could not connect|Error: )' "$work/failed")
[ -z "$others" ] || fail "clients saw more than a reconnect: $others"
echo "rolling_upgrade: holds; $count writes and $calls calls acknowledged, none lost;" \
  "$(wc -l <"$work/failed") others met a node that stopped or started"
