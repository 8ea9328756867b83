#!/usr/bin/env bash
# Where a node listens, and when it refuses to. Runs in a network of its own, which has no route out
# and resolves only the names in its own hosts file.
#
# usage: open_ports.sh SNOWFLK
#
# Exit: 0 pass, 1 fail, 77 namespaces cannot be made here.
set -eu
snowflk=$(readlink -f "${1:?usage: open_ports.sh SNOWFLK}")
if [ "${2:-}" != inside ]; then
  hash ip && unshare --mount --net true || exit 77
  exec unshare --mount --net "$0" "$snowflk" inside
fi
scratch=$(mktemp -d)
node=
trap 'kill -9 $node 2>/dev/null || true; wait; rm -rf "$scratch"' EXIT
cd "$scratch"
printf '%s\n' '127.0.0.1 localhost' '127.0.1.1 debian' '192.0.2.1 public' >hosts
echo 'hosts: files' >nsswitch.conf
mount --bind hosts /etc/hosts
mount --bind nsswitch.conf /etc/nsswitch.conf
ip link set lo up
ip address add 192.0.2.1/32 dev lo

fail() { cat log; echo "FAILED: $*"; exit 1; }
soon() {  # soon COMMAND...: it must succeed within 20 s
  local until=$((SECONDS + 20))
  until "$@" >/dev/null 2>&1; do
    ((SECONDS < until)) || fail "$*"
    sleep 0.1
  done
}
logs() { soon grep -q -- "$1" log; }
answers() { redis-cli "${@:2}" | grep -q "$1"; }  # answers TEXT WORD...
ports() { ss -Hltn | awk '{ print $4 }' | sort | xargs; }
has_ended() { ! kill -0 "$node"; }
ends_with() {  # ends_with CODE
  local code=0
  soon has_ended
  wait "$node" || code=$?
  node=
  ((code == $1)) || fail "the node has exited with $code, not $1"
}
stop() { kill "$node"; ends_with 0; }
start() {  # start PEERS FLAG...: on a new directory
  rm -rf data
  : >log
  SNOWFLK_NODE_ID=1 "$snowflk" serve --cluster-id 1 --data-dir data --segment-size 64KiB \
    --bootstrap --peers "$@" 2>>log &
  node=$!
}
refuses() {  # refuses TEXT PEERS FLAG...
  start "${@:2}"
  ends_with 1
  logs "$1"
  [ ! -e data ] || fail "a refused start has made its directory"
}
"$snowflk" password admin --rights admin <<<sesame >users
"$snowflk" certs certs --cluster-id 1 --node 1=public >/dev/null
tls=(--tls-cert certs/node1.crt --tls-key certs/node1.key --tls-ca certs/ca.crt --tls-clients off)
login=(-h public --no-auth-warning --user admin --pass sesame)

echo "== Each port needs its own protection, or consent"
for host in public 192.0.2.1 0.0.0.0 '[::]'; do
  refuses 'port for clients' "1=127.0.0.1:7101@$host:6379" --allow-unprotected peers "${tls[@]}"
  refuses 'port for peers' "1=$host:7101" --allow-unprotected clients --users-file users
done
refuses 'port for peers' 1=public:7101 "${tls[@]}" --tls-peers optional
SNOWFLK_ALLOW_UNPROTECTED=all start 1=public:7101@public:6379
soon answers OK -h public set k v
stop
start 1=127.0.0.1:7101 --listen-metrics 0.0.0.0:9379
logs 'serves metrics'
[ "$(ports)" = '0.0.0.0:9379 127.0.0.1:6379 127.0.0.1:7101' ] || fail "it listens at $(ports)"
stop

echo "== config check agrees"
printf '%s\n' 'cluster_id: 1' 'node_id: 1' 'data_dir: data' 'peers: 1=public:7101' >node.yml
! "$snowflk" config check node.yml 2>log || fail "config check accepts an open port"
logs SNOWFLK_ALLOW_UNPROTECTED=peers
SNOWFLK_ALLOW_UNPROTECTED=peers "$snowflk" config check node.yml 2>log || fail "config check"

echo "== A reload opens no port"
start 1=public:7101@public:6379 --users-file users "${tls[@]}" --allow-weaker on
soon answers OK "${login[@]}" set k v
echo 'default read nopass' >>users
kill -HUP "$node"
logs 'cannot reload: other machines can reach the port for clients'
answers NOAUTH -h public get k || fail "the reload has opened the port"
answers '^v' "${login[@]}" get k || fail "the node no longer serves"
stop
refuses 'nopass' 1=127.0.0.1:7101@public:6379 --users-file users

echo "== A node on loopback dials no other machine in plaintext"
start 1=192.0.2.1:7101,2=127.0.0.1:7102 --node-id=2 --listen-peers 127.0.0.1:7102
logs 'peer 1 is down: it is not dialled'
stop

echo "== A node waits for its name"
start 1=late:7101@late:6379
logs 'Waiting until it resolves'
stop
start 1=late:7101@late:6379
logs 'Waiting until it resolves'
[ -z "$(ports)" ] || fail "it listens at $(ports)"
echo '127.0.0.2 late' >>hosts
soon answers OK -h late set k v
[ "$(ports)" = '127.0.0.2:6379 127.0.0.2:7101' ] || fail "it listens at $(ports)"
stop

echo "== A name that leads to loopback, and a member elsewhere"
advice='name debian resolves only to a loopback address.*listen_peers and listen_clients'
refuses "$advice" 1=debian:7101,2=public:7102 --allow-unprotected all
refuses "$advice" 1=debian:7101@debian:6379,2=public:7102 --allow-unprotected all \
  --listen-peers 192.0.2.1:7101
start 1=debian:7101,2=later:7102 --allow-unprotected all
logs 'cannot find the host later'
[ "$(ports)" = '127.0.0.1:6379 127.0.1.1:7101' ] || fail "it listens at $(ports)"
echo '192.0.2.1 later' >>hosts
ends_with 1
logs "$advice"
echo "open_ports: holds"
