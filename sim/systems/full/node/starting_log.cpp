#include "sim/systems/full/node/starting_log.hpp"

#include "core/bitcask/testing/image.hpp"
#include "core/raft/messages.hpp"
#include "sim/base/text/configuration_text.hpp"
#include "sim/systems/raft/node_options.hpp"

namespace snowflk::sim {

void preload_directory(NodeId node, const StartingLog& start, const WorldOptions& options,
                       Disk& disk) {
  std::vector<std::vector<std::byte>> payloads(start.entry_terms.size());
  std::vector<bitcask::ImageEntry> entries;
  for (std::size_t i = 0; i < payloads.size(); ++i) {
    if (const auto text = start.members.find(i + 1); text != start.members.end()) {
      parse_configuration(text->second, initial_member_count(options)).value().encode(payloads[i]);
      entries.push_back({.term = start.entry_terms[i],
                         .kind = static_cast<u8>(raft::EntryKind::configuration),
                         .time = {},
                         .payload = payloads[i]});
      continue;
    }
    payloads[i] = preloaded_entry_payload(LogIndex{i + 1});
    entries.push_back(bitcask::ImageEntry{.term = start.entry_terms[i],
                                          .kind = static_cast<u8>(raft::EntryKind::command),
                                          .time = {},
                                          .payload = payloads[i]});
  }
  bitcask::StoreOptions store;
  store.cluster = ClusterId{kSimulatedClusterId};
  store.node = node;
  store.members = initial_members(options);
  store.segment_bytes = options.node.segment_bytes;
  store.batch_bytes_max = options.node.batch_bytes_max;
  store.cache_bytes = options.node.value_cache_bytes;
  store.bootstrap = true;
  store.first_format = node::meta_format_of(lowest_initial_version(options));
  store.segment_per_entry = options.node.compacts_on_request;
  const bitcask::ImageLog log{.term = start.term,
                              .vote = start.voted_for,
                              .commit = start.commit_index,
                              .entries = entries};
  for (const bitcask::ImageFile& file : bitcask::make_image(store, log)) {
    disk.put(file.file, file.bytes);
  }
}

}  // namespace snowflk::sim
