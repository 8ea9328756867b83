#!/usr/bin/env bash
# Upgrades a cluster of three nodes from one version to another while clients write: node by node,
# with one step back, then to the end. Whatever was acknowledged must still be there.
#
# usage: rolling_upgrade.sh OLD NEW
#   OLD   the earlier version's snowflk
#   NEW   this version's
#
# Exit: 0 it works, 1 it does not.
set -u
[ $# = 2 ] || { echo "usage: rolling_upgrade.sh OLD NEW" >&2; exit 1; }
old=$(readlink -f "$1")
new=$(readlink -f "$2")
work=$(mktemp -d)
declare -A nodes
writers=()
base=$((20000 + RANDOM % 12000))  # below the ports that the kernel gives to clients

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
  local first=--bootstrap
  [ ! -e "$work/n$1" ] || first=
  mkdir -p "$work/n$1"
  "$2" serve --cluster-id 1 --node-id "$1" --peers "${peers#,}" --data-dir "$work/n$1" \
    --segment-size 64KiB $first >>"$work/n$1.log" 2>&1 &
  nodes[$1]=$!
}

change() {  # change NODE SNOWFLK: stop it, and start this version
  kill "${nodes[$1]}"
  wait "${nodes[$1]}" || fail "node $1 did not stop cleanly"
  start "$1" "$2"
  wait_for 20 says PONG "$1" PING || fail "node $1 does not come up"
  wait_for 20 says raft_peers_up:2 "$1" INFO raft || fail "node $1 does not find the others"
  sleep 1
  echo "node $1 runs $("$2" version): $(sort -u "$work"/written.* | wc -l) writes acknowledged"
}

# Writes new keys for ever, each through the next node. Notes those that were acknowledged, and each
# other answer with the versions that ran when it was asked.
write() {
  local i=0
  while [ ! -e "$work/stop" ]; do
    i=$((i + 1))
    running=$(cat "$work/running")
    answer=$(ask $((i % 3 + 1)) SET "w$1.$i" "$i")
    if [ "$answer" = OK ]; then
      echo "w$1.$i $i" >>"$work/written.$1"
    else
      echo "$running: $answer" >>"$work/failed.$1"
    fi
  done
}

echo "old and new" >"$work/running"
for i in 1 2 3; do start "$i" "$old"; done
wait_for 20 says OK 1 SET first 1 || fail "the old cluster does not begin"
for i in 1 2; do
  write "$i" &
  writers+=($!)
done

change 1 "$new"
change 2 "$new"
says 'ERR not all members know this command: upgrade member 3 first' 1 MSETNX a 1 b 2 ||
  fail "a new command is not refused in a cluster of two versions: $(ask 1 MSETNX a 1 b 2)"
change 2 "$old"
change 2 "$new"
change 3 "$new"
wait_for 20 says 1 1 MSETNX a 1 b 2 || fail "the new version is not used: $(ask 1 MSETNX a 1 b 2)"
for i in 1 2 3; do
  wait_for 30 says 'bitcask_merged_files:[1-9]' "$i" INFO bitcask || fail "node $i does not merge"
done
echo "all nodes have merged files"
echo "new" >"$work/running"
sleep 1
for i in 1 2 3; do change "$i" "$new"; done

touch "$work/stop"
wait "${writers[@]}"
writers=()
count=0
for i in 1 2 3; do
  while read -r key value; do
    [ "$value" = "$(redis-cli -p "$(port "$i")" GET "$key")" ] || fail "$key is lost at node $i"
    count=$((count + 1))
  done < <(cat "$work"/written.* | awk -v i="$i" 'NR % 3 == i % 3')
done
# A node that stops closes its clients' connections, and for a moment nobody answers at its port.
# The first versions also refused what clients asked while they stopped, and left forwarded writes
# without an answer.
cat "$work"/failed.* >"$work/failed" 2>/dev/null
others=$(grep -vE -e ': (LOADING|Could not connect|Error: )' \
  -e '^old and new: (CLUSTERDOWN|TIMEOUT outcome)' "$work/failed")
[ -z "$others" ] || fail "clients saw more than a reconnect: $others"
of_old=$(grep -cE ': (CLUSTERDOWN|TIMEOUT)' "$work/failed")
echo "rolling_upgrade: holds; $count writes acknowledged, none lost;" \
  "$(wc -l <"$work/failed") others met a node that stopped or started," \
  "$of_old of them with an error of the old version"
