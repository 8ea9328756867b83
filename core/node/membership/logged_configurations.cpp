#include "core/node/membership/logged_configurations.hpp"

#include <algorithm>

#include "core/base/assert.hpp"

namespace snowflk::node {
namespace {

const bitcask::RecoveredEntry& entry_at(const bitcask::Store& store, LogIndex index) {
  SNOWFLK_ASSERT(index > store.recovered().floor);
  SNOWFLK_ASSERT(index - store.recovered().floor <= store.recovered().entries.size());
  return store.recovered().entries[index - store.recovered().floor - 1];
}

}  // namespace

bool LoggedConfigurations::make_progress(const Context& context) {
  SNOWFLK_ASSERT(!context.raft);
  SNOWFLK_ASSERT(context.store.state() == bitcask::StoreState::ready);
  const bitcask::Store& store = context.store;
  looked_at_ = std::max(looked_at_, store.snapshot());
  while (!read_ && looked_at_ < store.last_index()) {
    looked_at_ = looked_at_.next();
    if (entry_at(store, looked_at_).kind != static_cast<u8>(raft::EntryKind::configuration)) {
      continue;
    }
    tries_ = {};
    read_ = store.read_payload(looked_at_, context.out());
  }
  return !read_;
}

ReadResult LoggedConfigurations::on_read(const Context& context, const ReadDone& input) {
  if (read_ != input.id) return {};
  const bitcask::Store& store = context.store;
  if (store.state() != bitcask::StoreState::ready) return {bitcask::ReadStatus::taken};
  std::vector<std::byte> payload(entry_at(store, looked_at_).size);
  const auto intact = input.bytes ? store.check_payload(looked_at_, *input.bytes, payload)
                                  : std::unexpected{bitcask::ReadFault::too_short};
  if (auto decoded = intact ? raft::Configuration::decode(payload) : std::nullopt) {
    SNOWFLK_ASSERT(found_.empty() || found_.back().index < looked_at_);
    found_.push_back({.index = looked_at_, .configuration = *std::move(decoded)});
    read_.reset();
    return {bitcask::ReadStatus::taken};
  }
  switch (tries_.on_failed_read(intact ? bitcask::ReadFault::checksum : intact.error())) {
    case bitcask::ReadVerdict::again: break;
    case bitcask::ReadVerdict::corruption:
      return {bitcask::ReadStatus::corruption, store.payload_location(looked_at_)};
    case bitcask::ReadVerdict::failed: return {bitcask::ReadStatus::failed};
  }
  read_ = store.read_payload(looked_at_, context.out());
  return {bitcask::ReadStatus::taken};
}

}  // namespace snowflk::node
