#!/usr/bin/env bash
# Each test program gives the same digests for 20 seeds ten times, half of them on a loaded machine
# and under a seccomp profile like that of Docker.
#
# usage: maelstrom_repeats.sh BIN [TEXT]   test only the programs whose command contains TEXT
# shellcheck source=tests/programs/common.sh
. "$(dirname "$0")/common.sh"

programs=$top/tests/programs/maelstrom
cp "$programs"/*.{escript,mjs,py,rb} .
use_new_go
go build -o go_node "$programs/node.go"
green javac -Xlint:all -Werror -d . "$programs/Node.java"
green ruby -wc node.rb
green escript -s node.escript
use_debian_crates
cp "$programs/node.rs" .
green rustfmt --check --edition 2021 node.rs
cat >Cargo.toml <<'END'
package = { name = "node", version = "0.1.0", edition = "2021" }
bin = [{ name = "node", path = "node.rs" }]
dependencies = { serde_json = "1", tokio = { version = "1", features = ["full"] } }
END
green cargo build --target-dir rust

verdicts_of() {  # verdicts_of COMMAND JOBS [PREFIX...]
  "${@:3}" snowflk sim swarm --seeds 1..20 --jobs "$2" --failures none --no-faults crashes \
    --maelstrom "$1" |
    grep '^verdict=pass .* digest='
}
for node in ./go_node rust/debug/node maelstrom_node 'python3 threads.py' 'python3 tasks.py' \
  'node node.mjs' 'ruby node.rb' 'java Node' 'escript node.escript'; do
  [[ $node = *"${2:-}"* ]] || continue
  for _ in {1..5}; do verdicts_of "$node" 1; done >digests
  for _ in {1..5}; do verdicts_of "$node" 2 confine container & done >>digests
  wait
  equal=$(sort digests | uniq -c | awk '$1 == 10' | wc -l)
  echo "$node: $equal of 20 seeds have ten equal digests"
  [ "$equal" = 20 ] || fail "$node does not repeat"
done
