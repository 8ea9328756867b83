#!/usr/bin/env bash
# Upgrades the cluster of release 0.4's runbook by the steps in CHANGELOG.md, under load, with a
# rollback in the middle. Each machine is a network namespace, and none has a route out. The first
# two map their own names to 127.0.1.1, as Debian does. No acknowledged write may be lost.
#
# usage: runbook_upgrade.sh OLD NEW open|secure
#
# Exit: 0 pass, 1 fail.
set -u
[ $# -ge 3 ] || { echo "usage: runbook_upgrade.sh OLD NEW open|secure" >&2; exit 1; }
old=$(readlink -f "$1")
new=$(readlink -f "$2")
form=$3
[ "${4:-}" = inside ] || exec unshare --mount --net "$0" "$old" "$new" "$form" inside
work=$(mktemp -d)
declare -A machines nodes variables
writers=()
end() {
  touch "$work/stop"
  kill -9 "${nodes[@]}" "${machines[@]}"
  wait
  rm -rf "$work"
}
trap 'end 2>/dev/null' EXIT
cd "$work" || exit 1

fail() { echo "runbook_upgrade: $*" >&2; tail -n 10 ./*.log >&2; exit 1; }
soon() {  # soon COMMAND...: it must succeed within 30 s
  local until=$((SECONDS + 30))
  until "$@" >/dev/null 2>&1; do
    ((SECONDS < until)) || fail "this keeps failing: $*"
    sleep 0.1
  done
}
on() { nsenter -t "${machines[$1]}" --net --mount --wd="$work" "${@:2}"; }  # on NODE COMMAND...
login=()
ask() { timeout 20 redis-cli -h "n$1" "${login[@]}" "${@:2}"; }
says() { ask "${@:2}" | grep -q -- "$1"; }  # says TEXT NODE COMMAND...

make_machine() {
  sed "/ n[12]$/s/192.0.2.$1 /127.0.1.1 /" hosts >"hosts$1"
  unshare --net --mount sh -c "mount --bind hosts$1 /etc/hosts && touch up$1 && exec sleep 600" &
  machines[$1]=$!
  soon test -e "up$1"
  ip link add "port$1" type veth peer name wire netns $!
  ip link set "port$1" master switch up
  on "$1" ip -batch - <<<"link set lo up
    address add 192.0.2.$1/24 dev wire
    link set wire up"
  cat >"node$1.yml" <<END
cluster_id: 1
node_id: $1
peers:
  - { id: 1, address: n1:7101, clients: n1:6379 }
  - { id: 2, address: n2:7101, clients: n2:6379 }
  - { id: 3, address: n3:7101, clients: n3:6379 }
data_dir: $work/data$1
cut_signals: off
END
}

secure() {
  local node
  "$old" certs certs --config node1.yml >/dev/null
  "$old" password admin --rights admin <<<sesame >users
  for node in 1 2 3; do
    printf '%s\n' "users_file: $work/users" "tls_ca: $work/certs/ca.crt" \
      "tls_cert: $work/certs/node$node.crt" "tls_key: $work/certs/node$node.key" >>"node$node.yml"
  done
  login=(--tls --cacert certs/ca.crt --user admin --pass sesame --no-auth-warning)
}

start() {  # start NODE SNOWFLK [FLAG]
  nsenter -t "${machines[$1]}" --net --mount --wd="$work" env "${variables[$1]:-LC_ALL=C}" \
    "$2" serve --config "$work/node$1.yml" "${@:3}" 2>>"n$1.log" &
  nodes[$1]=$!
}

restart() {  # restart NODE SNOWFLK
  kill "${nodes[$1]}"
  wait "${nodes[$1]}" || fail "node $1 did not stop cleanly"
  start "$1" "$2"
  soon says raft_peers_up:2 "$1" INFO raft
  echo "node $1 runs $("$2" version): $(cat acknowledged.* | wc -l) writes acknowledged"
  sleep 2
}

upgrade() {  # Steps 2 to 5. No start script has --bootstrap, so step 1 does not apply.
  [ "$form" = secure ] || variables[$1]=SNOWFLK_ALLOW_UNPROTECTED=all
  if on "$1" getent hosts "n$1" | grep -q '^127\.' && ! grep -q ^listen_ "node$1.yml"; then
    printf '%s\n' 'listen_peers: 0.0.0.0:7101' 'listen_clients: 0.0.0.0:6379' >>"node$1.yml"
  fi
  on "$1" env "${variables[$1]:-LC_ALL=C}" "$new" config check "node$1.yml" >>"n$1.log" 2>&1 ||
    fail "config check rejects the configuration of node $1"
  restart "$1" "$new"
}

# The reply to INCRBY on a new key is the key's number, so it names the acknowledged write.
write() {  # write NODE
  local first=1
  while [ ! -e stop ]; do
    seq "$first" $((first + 199)) | sed "s/.*/INCRBY w$1.& &/" | ask "$1" 2>/dev/null |
      grep -x '[0-9]\+' || sleep 0.1
    first=$((first + 200))
  done >"acknowledged.$1"
}

echo 'hosts: files' >nsswitch.conf
printf '%s\n' '127.0.0.1 localhost' '192.0.2.1 n1' '192.0.2.2 n2' '192.0.2.3 n3' >hosts
mount --bind nsswitch.conf /etc/nsswitch.conf && mount --bind hosts /etc/hosts || exit 1
ip -batch - <<<"link add switch type bridge
  address add 192.0.2.9/24 dev switch
  link set switch up"
for node in 1 2 3; do make_machine "$node"; done
[ "$form" = open ] || secure
for node in 1 2 3; do start "$node" "$old" --bootstrap; done
soon says OK 1 SET first 1
for node in 1 2 3; do
  write "$node" &
  writers+=($!)
done
sleep 2

upgrade 1
upgrade 2
restart 2 "$old"
restart 1 "$old"
for node in 1 2 3; do upgrade "$node"; done
for node in 1 2 3; do soon says raft_version:7 "$node" INFO raft; done
touch stop
wait "${writers[@]}"

for writer in 1 2 3; do
  [ -s "acknowledged.$writer" ] || fail "node $writer has acknowledged nothing"
  for node in 1 2 3; do
    sed "s/^/w$writer./" "acknowledged.$writer" | xargs -n 500 echo MGET | ask "$node" |
      cmp - "acknowledged.$writer" || fail "node $node has lost a write of node $writer"
  done
done
echo "runbook_upgrade: holds; each node has all $(cat acknowledged.* | wc -l) acknowledged writes"
