#include "real/admin/restore_epoch.hpp"

#include "core/bitcask/format/hint.hpp"
#include "core/machine/index_epoch.hpp"
#include "core/node/snapshot/snapshot_state.hpp"
#include "core/trace/codec.hpp"

namespace snowflk::real {
namespace {

/// The source may be about to enter its next epoch, so a restore skips at least one whole epoch.
constexpr u64 kEpochsForSameClusterId = 2;
constexpr u64 kEpochsPerClusterId = 2 * kEpochsForSameClusterId;

}  // namespace

AdminResult<LogIndex> restored_start_index(LogIndex last, ClusterId from, ClusterId to) {
  const u64 epoch =
      machine::epoch_of(last) +
      (to == from ? kEpochsForSameClusterId : (to.value - from.value) * kEpochsPerClusterId);
  if (epoch < machine::kEpochCount) return machine::first_index_of_epoch(epoch);
  return admin_error(AdminError::bad_argument,
                     "this data has been restored so often that tokens would exceed 2^53: choose a "
                     "lower --cluster-id, and then copy the data into a new cluster with a client");
}

AdminResult<std::vector<std::byte>> renumbered_snapshot_state(DataDirectory& directory,
                                                              const bitcask::Manifest& manifest,
                                                              LogIndex index) {
  const bitcask::ManifestFile& hint = manifest.hints.back();
  const bitcask::FileId file{bitcask::FileKind::hint, hint.number};
  bitcask::HintDecoder decoder{hint.number};
  std::vector<std::byte> stored;
  directory.read_range(file, 0, hint.bytes, [&](u64, Bytes bytes) {
    return decoder.feed(
        bytes, [](Bytes, u64) {}, [&](Bytes state) { stored.assign(state.begin(), state.end()); });
  });
  if (directory.failure()) return std::unexpected{*directory.failure()};
  Bytes rest = stored;
  auto state = trace::decode<node::SnapshotState>(rest);
  const auto extension = state ? node::decode_extension(*state, rest) : std::nullopt;
  auto terms = extension ? node::decode_terms(state->terms) : std::nullopt;
  if (!terms || terms->empty()) {
    return admin_error(AdminError::corruption,
                       directory.path() + ": " + file_name(file) + " is damaged");
  }
  terms->back().last = state->index = index;
  std::vector<std::byte> encoded_terms;
  node::encode_terms(*terms, encoded_terms);
  state->terms = encoded_terms;
  state->as_of = {};
  state->directories = {};
  std::vector<std::byte> renumbered;
  trace::encode(*state, renumbered);
  node::append_extension(nullptr, {}, {}, extension->expiries, extension->clock_lead_ms,
                         renumbered);
  return renumbered;
}

}  // namespace snowflk::real
