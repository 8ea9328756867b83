#!/usr/bin/env bash
# A node on a real file system that fills up. The simulated disk does not model how file systems
# reserve and free space.
#
# usage: file_systems.sh SNOWFLK TEST_REAL ext4|xfs|btrfs|tmpfs
#
# Exit: 0 pass, 1 fail, 77 that file system cannot be mounted here, which needs root.
set -u
[ $# -ge 3 ] ||
  { echo "usage: file_systems.sh SNOWFLK TEST_REAL ext4|xfs|btrfs|tmpfs" >&2; exit 1; }
# The namespaces keep the ports private, and release the mount however the test ends.
if [ $# = 3 ]; then
  unshare --mount --net true || exit 77
  exec unshare --mount --net "$0" "$@" inside
fi
PATH=$PATH:/usr/sbin
snowflk=$1
test_real=$2
type=$3
work=$(mktemp -d)
disk=$work/disk
nodes=()

stop() { kill -KILL "${nodes[$1]}"; wait "${nodes[$1]}"; unset "nodes[$1]"; } 2>/dev/null
end() {
  for id in "${!nodes[@]}"; do stop "$id"; done
  umount --quiet "$disk"
  rm -rf "$work"
}
trap end EXIT

fail() {
  echo "file_systems: on $type, $*" >&2
  tail -n 15 "$work"/*.log >&2
  ls -l "$disk/data" >&2
  exit 1
}
soon() {
  local deadline=$((SECONDS + 30))
  until "$@" >/dev/null 2>&1; do
    [ "$SECONDS" -lt "$deadline" ] || return 1
    sleep 0.1
  done
}
ask() { timeout 60 redis-cli -h 127.0.0.1 -p 6301 "$@" 2>&1; }
says() { ask "${@:2}" | grep -q "$1"; }
start() {  # start ID DIRECTORY PEERS
  local first=()
  [ -e "$2" ] || first=(--bootstrap)
  "$snowflk" serve --cluster-id 1 --node-id "$1" --data-dir "$2" --peers "$3" "${first[@]}" \
    --listen-clients "127.0.0.1:630$1" --segment-size 4MiB >>"$work/$1.log" 2>&1 &
  nodes[$1]=$!
}
# Takes every free block, as another program would.
fill() {  # fill [FILE]
  local bytes file=${1:-$disk/filler}
  touch "$file"
  for bytes in 16777216 1048576 65536 4096 4096; do
    sync -f "$disk"
    while fallocate -o "$(stat -c %s "$file")" -l $bytes "$file" 2>/dev/null; do
      :
    done
  done
}
write_keys() {  # write_keys PREFIX COUNT BYTES: prints how many were acknowledged
  local value key
  printf -v value '%0*d' "$3" 7
  for ((key = 1; key <= $2; key++)); do echo "set $1$key $value"; done | ask | grep -c '^OK'
}

mkdir "$disk"
ip link set lo up || exit 77
if [ "$type" = tmpfs ]; then
  mount -t tmpfs -o size=64m tmpfs "$disk" || exit 77
else
  truncate -s 300M "$work/image"
  "mkfs.$type" -q "$work/image" >/dev/null && mount -o loop "$work/image" "$disk" || exit 77
fi

echo "== The tests of the disk driver"
TMPDIR=$disk "$test_real" --filenames-as-tags '[#file_disk_test]' || exit 1

echo "== Small writes and votes need only reserved space"
peers=1=127.0.0.1:7101,2=127.0.0.1:7102
start 1 "$disk/data" $peers
start 2 "$work/second" $peers
soon says ^OK set first 1 || fail "the cluster does not start"
write_keys early 100 1 >/dev/null  # The first segment is a small one.
soon test -s "$disk/data/RESERVE.4194304" || fail "there is no reserve"
fill
[ "$(write_keys small 200 1)" = 200 ] || fail "small writes fail"
for id in 2 1 2; do
  fill
  "$snowflk" member transfer $id --at 127.0.0.1:6301 >/dev/null || fail "a vote fails"
done
stop 1
stop 2
rm -r "$disk/data" "$work"/*.log
truncate -s 0 "$disk/filler"

echo "== A full node refuses writes, and restarts with all its keys"
fallocate -l 8M "$disk/spare"
start 1 "$disk/data" 1=127.0.0.1:7101
soon says ^OK set first 1 || fail "the node does not start"
before=$(write_keys key 300 40000)
fill
written=$((1 + before + $(write_keys more 300 40000)))
says 'disk is full' set refused 1 || fail "a write is not refused"
stop 1
start 1 "$disk/data" 1=127.0.0.1:7101
soon says "^$written$" dbsize || fail "the node does not restart with $written keys"

echo "== It restarts even if a file that a crash left behind holds all free space"
for leftover in RESERVE.0 merged-0000000000000100.dat seg-0000000000000200.log; do
  stop 1
  truncate -s 0 "$disk/data/RESERVE.4194304"  # The node has released its reserve.
  fill "$disk/data/$leftover"
  start 1 "$disk/data" 1=127.0.0.1:7101
  soon says "^$written$" dbsize || fail "the node does not restart beside $leftover"
done

echo "== Writes resume after deletes"
says ^OK flushall || fail "a delete fails"
soon says ^OK set again 1 || fail "writes do not resume after deletes"

echo "== Writes resume with little more free space than the reserve"
fills_up() {
  fill
  write_keys last 300 40000 >/dev/null
  says 'disk is full' set refused 1
}
# The node may still be removing the files of the deleted keys, which frees space again.
soon fills_up || fail "the disk does not fill up again"
fill
rm "$disk/spare"
soon says ^OK set again 2 || fail "writes do not resume with free space"
stop 1
"$snowflk" inspect "$disk/data" --verify >/dev/null || fail "the directory is corrupt"
