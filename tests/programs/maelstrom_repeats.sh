#!/usr/bin/env bash
# Each test program gives the same digests for 20 seeds ten times, half of them on a loaded machine.
# shellcheck source=tests/programs/common.sh
. "$(dirname "$0")/common.sh"

programs=$top/tests/programs/maelstrom
cp "$programs"/*.{py,mjs} .
use_go_for_wasi
go build -o node.wasm "$programs/node.go"
use_debian_crates
cp "$programs/node.rs" .
green rustfmt --check --edition 2021 node.rs
cat >Cargo.toml <<'END'
package = { name = "node", version = "0.1.0", edition = "2021" }
bin = [{ name = "node", path = "node.rs" }]
dependencies = { serde_json = "1", tokio = { version = "1", features = ["full"] } }
END
green cargo build --target-dir rust

verdicts_of() {  # verdicts_of COMMAND JOBS
  snowflk sim swarm --seeds 1..20 --jobs "$2" --failures none --maelstrom "$1" |
    grep '^verdict=pass .* digest='
}
for node in node.wasm rust/debug/node maelstrom_node 'python3 threads.py' 'python3 tasks.py' \
  'node node.mjs'; do
  for _ in {1..5}; do verdicts_of "$node" 1; done >digests
  for _ in {1..5}; do verdicts_of "$node" $((2 * $(nproc))) & done >>digests
  wait
  equal=$(sort digests | uniq -c | awk '$1 == 10' | wc -l)
  echo "$node: $equal of 20 seeds have ten equal digests"
  [ "$equal" = 20 ] || fail "$node does not repeat"
done
