#!/usr/bin/env bash
# Three nodes that address each other by host name, each in its own network namespace. As with the
# default /etc/hosts of Debian and Ubuntu, each host's own name resolves to loopback, so the nodes
# are told where to listen. The others can resolve node 1's name only after a delay.
#
# usage: named_nodes.sh SNOWFLK [SECONDS]
#   SNOWFLK   the command to run; as root, because namespaces are made
#   SECONDS   how much later the name becomes known [3]
#
# Exit: 0 pass, 1 fail, 77 namespaces cannot be made here.
set -u
[ $# -ge 1 ] || { echo "usage: named_nodes.sh SNOWFLK [SECONDS]" >&2; exit 1; }
snowflk=$(readlink -f "$1")
later=${2:-3}
work=$(mktemp -d)
name=snowflk-$$
nodes=()

end() {
  for node in "${nodes[@]}"; do kill "$node" 2>/dev/null; done
  for node in "${nodes[@]}"; do wait "$node" 2>/dev/null; done
  for i in 0 1 2 3; do
    ip netns del "$name-$i" 2>/dev/null
    rm -rf "/etc/netns/$name-$i"
  done
  rm -rf "$work"
}
trap end EXIT

fail() {
  echo "named_nodes: $*" >&2
  tail -n 20 "$work"/*.log >&2
  exit 1
}

wait_for() {  # wait_for SECONDS COMMAND...: until it succeeds
  local until=$((SECONDS + $1))
  shift
  until "$@" >/dev/null 2>&1; do
    [ "$SECONDS" -lt "$until" ] || return 1
    sleep 0.1
  done
}

if ! command -v ip >/dev/null || ! ip netns add "$name-0" 2>/dev/null; then
  echo "named_nodes: cannot make a network namespace here" >&2
  exit 77
fi

# Namespace 0 is the switch.
ip -n "$name-0" link add switch type bridge && ip -n "$name-0" link set switch up || exit 77
for i in 1 2 3; do
  ip netns add "$name-$i" && ip -n "$name-$i" link set lo up &&
    ip -n "$name-$i" link add eth type veth peer name "port$i" netns "$name-0" &&
    ip -n "$name-$i" addr add "10.77.0.$i/24" dev eth && ip -n "$name-$i" link set eth up &&
    ip -n "$name-0" link set "port$i" master switch up || exit 77
  mkdir -p "/etc/netns/$name-$i"
  printf '127.0.0.1 localhost\n127.0.1.1 n%s\n' "$i" >"/etc/netns/$name-$i/hosts"
  echo 'nameserver 127.0.0.1' >"/etc/netns/$name-$i/resolv.conf"  # no DNS server listens there
  for other in 2 3; do
    [ "$other" = "$i" ] || echo "10.77.0.$other n$other" >>"/etc/netns/$name-$i/hosts"
  done
done

peers=1=n1:7001@n1:6379,2=n2:7001@n2:6379,3=n3:7001@n3:6379
for i in 1 2 3; do
  ip netns exec "$name-$i" "$snowflk" serve --cluster-id 1 --node-id "$i" --peers "$peers" \
    --listen-peers "10.77.0.$i:7001" --listen-clients "10.77.0.$i:6379" --allow-unprotected all \
    --data-dir "$work/n$i" --segment-size 64KiB --bootstrap >"$work/n$i.log" 2>&1 &
  nodes+=($!)
done

# Asks node $1 through the network, from the machine of node 2.
ask() { ip netns exec "$name-2" redis-cli -h "10.77.0.$1" "${@:2}"; }
says() { ask "${@:2}" | grep -q "$1"; }  # says TEXT NODE COMMAND...

wait_for 20 says 'waiting for member 1' 3 INFO raft || fail "node 3 does not wait for node 1 alone"

sleep "$later"
for i in 2 3; do echo "10.77.0.1 n1" >>"/etc/netns/$name-$i/hosts"; done
wait_for 20 says OK 3 SET k v || fail "the cluster does not begin"
says raft_peers_up:2 3 INFO raft || fail "node 1 is not found"
[ "$(ask 1 GET k)" = v ] || fail "node 1 does not serve clients of another machine"
echo "named_nodes: holds"
