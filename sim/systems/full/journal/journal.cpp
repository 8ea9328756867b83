#include "sim/systems/full/journal/journal.hpp"

#include <fmt/format.h>

#include "sim/engine/state/serialize.hpp"

namespace snowflk::sim::journal {
namespace {

/// The replicated type is stored only as a description: the program supplies it.
template <class Archive>
void serialize_header(Archive& archive, JournalHeader& head) {
  const auto serialize_all = [&](auto&... each) { (serialize(archive, each), ...); };
  node::Options& options = head.options;
  serialize_all(
      head.build, head.type, head.starts_at_boot, options.cluster, options.self, options.voters,
      options.joins, options.bootstrap, options.clears_suspected_divergence,
      options.election_timeout_min, options.election_timeout_max, options.heartbeat_interval,
      options.park_timeout, options.scrub_interval, options.request_timeout, options.segment_bytes,
      options.batch_bytes_max, options.value_cache_bytes, options.leases, options.drift_ppm_max,
      options.check_quorum, options.leader_stickiness, options.joint_changes, options.version,
      options.always_sends_handshake, options.first_version, options.compacts, options.reserves,
      options.check_expensive_invariants);
  for (const BoundRow& row : kBoundRows) serialize(archive, options.bounds.*row.field.member);
}

// Serializes each input type by naming its fields, since inputs have no member lists. When loading,
// `files` owns the file list that Booted points to.
template <class Archive>
struct InputSerializer {
  Archive& archive;
  std::vector<bitcask::FoundFile>& files;

  template <class... T>
  void serialize_all(T&... each) {
    (serialize(archive, each), ...);
  }
  void operator()(node::Booted& input) {
    if constexpr (!Archive::kIsLoading) files.assign(input.files.begin(), input.files.end());
    serialize_all(input.entropy, files, input.ids);
    input.files = files;
  }
  void operator()(node::DeadlinePassed&) {}
  void operator()(node::Stop&) {}
  void operator()(node::Campaign&) {}
  void operator()(node::Compact&) {}
  void operator()(node::FrameReceived& input) { serialize_all(input.from, input.frame); }
  void operator()(node::PeerUp& input) { serialize_all(input.peer, input.epoch); }
  void operator()(node::PeerDown& input) { serialize_all(input.peer, input.epoch); }
  void operator()(node::ClientRequest& input) {
    serialize_all(input.client, input.request, input.command, input.more_requests_follow);
  }
  void operator()(node::ClientGone& input) { serialize_all(input.client); }
  void operator()(node::DiskDone& input) { serialize_all(input.lane, input.up_to); }
  void operator()(node::DiskOpFailed& input) {
    serialize_all(input.lane, input.sequence, input.error);
  }
  void operator()(node::ReadDone& input) {
    bool failed = !input.bytes.has_value();
    bitcask::DiskError error = failed ? input.bytes.error() : bitcask::DiskError::io;
    Bytes bytes = failed ? Bytes{} : *input.bytes;
    serialize_all(input.id, failed, error, bytes);
    if (failed) {
      input.bytes = std::unexpected{error};
    } else {
      input.bytes = bytes;
    }
  }
};

template <class Archive>
void serialize_input(Archive& archive, JournalInput& step, std::vector<bitcask::FoundFile>& files) {
  serialize(archive, step.before);
  serialize(archive, step.now.monotonic);
  serialize(archive, step.now.wall);
  u8 kind = static_cast<u8>(step.input.index());
  serialize(archive, kind);
  if constexpr (Archive::kIsLoading) {
    if (kind >= std::variant_size_v<node::Input>) return archive.fail();
    [&]<std::size_t... kAt>(std::index_sequence<kAt...>) {
      ((kAt == kind ? void(step.input.emplace<kAt>()) : void()), ...);
    }(std::make_index_sequence<std::variant_size_v<node::Input>>{});
  }
  std::visit(InputSerializer<Archive>{archive, files}, step.input);
}

}  // namespace

void append_header_record(const JournalHeader& head, std::vector<std::byte>& out) {
  state::Saver saver{out};
  serialize_header(saver, const_cast<JournalHeader&>(head));  // a Saver changes nothing
}

void append_input_record(u64 before, const node::Now& now, const node::Input& input,
                         std::vector<std::byte>& out) {
  state::Saver saver{out};
  JournalInput step{.before = before, .now = now, .input = input};
  std::vector<bitcask::FoundFile> files;
  serialize_input(saver, step, files);
}

u32 record_checksum(Bytes payload) {
  constexpr u64 kJournalHashSeed = 0x6a6f75726e616cULL;  // ASCII "journal"
  return static_cast<u32>(hash64(payload, kJournalHashSeed));
}

std::expected<std::shared_ptr<const ParsedJournal>, std::string> ParsedJournal::read(
    std::string file, const machine::Type& type) {
  auto read = std::make_shared<ParsedJournal>();
  read->file_ = std::move(file);
  Bytes rest = as_bytes(std::string_view{read->file_});
  if (read->file_.starts_with("snwfjrn1")) {
    return std::unexpected{"snowflk 0.4 or earlier wrote this journal, and only it can replay it"};
  }
  if (!read->file_.starts_with(kJournalMagic)) return std::unexpected{"not a snowflk journal file"};
  rest = rest.subspan(kJournalMagic.size());
  std::vector<Bytes> records;
  while (rest.size() >= kJournalRecordHeaderBytes) {
    const auto size = trace::loaded<u32>(rest.data());
    const auto stored_checksum = trace::loaded<u32>(rest.data() + sizeof size);
    if (size == 0) break;
    const Bytes after = rest.subspan(kJournalRecordHeaderBytes);
    if (size > after.size() || record_checksum(after.first(size)) != stored_checksum) {
      read->damage_ = Damage{.at = read->file_.size() - rest.size(), .bytes = rest.size()};
      break;
    }
    records.push_back(after.first(size));
    rest = after.subspan(size);
  }
  if (records.empty()) return std::unexpected{"the journal's header is corrupt or truncated"};
  state::Loader head{records.front()};
  serialize_header(head, read->head_);
  read->head_.options.type = &type;
  std::size_t first = 1;
  if (!read->head_.starts_at_boot && records.size() > 1) read->state_ = records[first++];
  if (head.failed() || (!read->head_.starts_at_boot && read->state_.empty())) {
    return std::unexpected{"the journal's header is corrupt or truncated"};
  }
  read->steps_.assign(records.begin() + static_cast<std::ptrdiff_t>(first), records.end());
  std::vector<bitcask::FoundFile> files;
  for (std::size_t at = 0; at < read->steps_.size(); ++at) {
    state::Loader step{read->steps_[at]};
    JournalInput parsed_input;
    serialize_input(step, parsed_input, files);
    if (step.failed()) {
      return std::unexpected{fmt::format("input record {} of the journal is corrupt", at + 1)};
    }
  }
  return read;
}

JournalInput ParsedJournal::step(u64 number, std::vector<bitcask::FoundFile>& files) const {
  state::Loader loader{steps_[number]};
  JournalInput step;
  serialize_input(loader, step, files);
  return step;
}

}  // namespace snowflk::sim::journal
