// Turns a node's hint files into those of an earlier release, which this one can only read.
#pragma once

#include "core/bitcask/format/hint.hpp"
#include "tests/catch.hpp"
#include "tests/core/node/bench_cluster.hpp"

namespace snowflk::test {

/// Passes each packed location through `convert_place`, and each encoded snapshot state through
/// `convert_state`. REQUIRES: no key has an expiry time, and no state grows.
template <class ConvertPlace, class ConvertState>
void rewrite_hints(MemoryDisk& disk, ConvertPlace convert_place, ConvertState convert_state) {
  for (auto& [file, bytes] : disk.contents()) {
    if (file.kind != bitcask::FileKind::hint && file.kind != bitcask::FileKind::hint_copy) continue;
    bitcask::HintEncoder encoder{file.number};
    std::vector<std::byte> rewritten;
    bool has_state = false;
    const auto on_row = [&](Bytes key, u64 place) {
      encoder.row(key, convert_place(place), rewritten);
    };
    const auto on_state = [&](Bytes state) {
      encoder.state(convert_state(state), rewritten);
      has_state = true;
    };
    REQUIRE(bitcask::HintDecoder{file.number}.feed(bytes, on_row, on_state));
    if (!has_state) encoder.finish(rewritten);
    REQUIRE(rewritten.size() <= bytes.size());
    rewritten.resize(bytes.size());
    bytes = std::move(rewritten);
  }
}

}  // namespace snowflk::test
