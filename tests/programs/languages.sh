#!/usr/bin/env bash
# The slow tests: the project for Rust, etcd/raft, many seeds, and the rarest mistakes.
# shellcheck source=tests/programs/common.sh
. "$(dirname "$0")/common.sh"

use_debian_crates
starts_store rust
green rustfmt --check rust_store/src/main.rs
starts_project rust
green rustfmt --check rust/src/main.rs
cp "$top/tests/programs/whole_raft.rs" rust/src/main.rs
(cd rust && green rustfmt --check src/main.rs && green cargo build --release)

export GO111MODULE=off GOPATH=/usr/share/gocode
(cd "$top/examples/etcd_raft" && go vet . && go build -o "$work/etcd_raft" .)

for node in 'python3 my_raft.py' ./etcd_raft rust/target/release/my_raft; do
  repeats_ten_times --node "$node"
  time green snowflk sim swarm --seeds 1..2000 --jobs 2 --quiet --node "$node"
  cat out
done
for name in old_reply match; do time finds_mistake $name; done
