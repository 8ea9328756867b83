#!/usr/bin/env bash
# Servers that others have written: their runs repeat, and hunts find their published data losses.
#
# usage: published.sh BIN [TEXT]   run only the rows that contain TEXT
# shellcheck source=tests/servers/common.sh
. "$(dirname "$(readlink -f "$0")")/common.sh"
cp "$top"/tests/servers/{line_server.rs,nats.sh,serve.sh,zookeeper.sh} .
cp -rL "$top"/examples/servers/{etcd,redis} .
PATH=$top/build/servers/usr/bin:$top/build/servers/usr/sbin:$PATH

use_debian_crates
cat >Cargo.toml <<'END'
package = { name = "line_server", version = "0.1.0", edition = "2021" }
bin = [{ name = "line_server", path = "line_server.rs" }]
dependencies = { tokio = { version = "1", features = ["full"] } }
END
green rustfmt --check --edition 2021 line_server.rs
green cargo build --target-dir "$top/build/line_server"
cp "$top/build/line_server/debug/line_server" .

# The options for each server.
options_of() {
  local client='python3 workload.py'
  case $1 in
    snowflk) options=(--server './serve.sh none'); client=resp:6379 ;;
    redis|etcd) options=(--server "$1/start.sh"); client="python3 $1/workload.py" ;;
    old_etcd)
      options=(--server "ETCD=$top/build/etcd-3.4.16/bin/etcd etcd/start.sh")
      client='python3 etcd/workload.py'
      ;;
    nats|zookeeper) options=(--server "./$1.sh"); client="python3 $1_workload.py" ;;
    pysyncobj) options=(--server 'python3 syncobj_server.py') ;;
    tokio) options=(--nodes 1 --server ./line_server) ;;
    one_read) options=(--nodes 1 --server 'MISTAKE=one_read ./line_server') ;;
  esac
  options+=(--client "$client")
}

repeats() {  # repeats SERVER: 10 seeds give the same digests each time, whatever their verdicts
  local round
  options_of "$1"
  for ((round = 0; round < ${ROUNDS:-10}; ++round)); do
    snowflk sim swarm --seeds 1..10 --jobs $((1 + round % 2)) --twice 0 --failures none \
      "${options[@]}" >out 2>&1 || true
    ! grep -qE '^verdict=(limit|mistake)' out || fail "$1 does not run"
    grep '^verdict=.* digest=' out >digests.$round
    [ "$(wc -l <digests.$round)" = 10 ] || fail "$1 has not finished all seeds"
    diff digests.0 digests.$round >&2
  done
}

finds() {  # finds SERVER TEXT OPTION...: the shrunk story has at most three faults, and says TEXT
  options_of "$1"
  exits 5 snowflk sim hunt --jobs 1 "${options[@]}" "${@:3}"
  exits 5 eval "$(offered 'to read its story')"
  says "$2"
  grep -q '^tested: .* faults=[0-3] ' out || fail 'the story has more than three faults'
}

passes() {  # passes SERVER SEEDS OPTION...
  options_of "$1"
  green snowflk sim swarm --seeds "1..$2" --jobs 2 "${options[@]}" "${@:3}"
}

run_table "${2:-}" 3<<'END'
repeats snowflk
repeats redis
repeats etcd
repeats nats
repeats zookeeper
repeats pysyncobj
repeats tokio
finds old_etcd '.wal' --nodes 1
finds nats 'loses unsynced bytes' --nodes 1
finds redis 'switch-master'
finds one_read 'TCP splits them after'
passes tokio 200
passes etcd 200 --nodes 1
passes etcd 500
passes snowflk 2000
END
