// The journal of a real node: every input to its core, with a running digest of the resulting
// effects. The core is deterministic, so the simulator can replay the journal and verify the replay
// against the digests.
//
// The file is a magic string followed by records: u32 size, u32 checksum, payload. The first record
// describes the node, the second may hold its full state, and each further record is one input. The
// writer may be killed at any time, so a record's size is written last and the file is zero-filled
// after the last record.
#pragma once

#include <expected>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/hash.hpp"
#include "core/io/boundary.hpp"
#include "core/node/api/options.hpp"

namespace snowflk::sim::journal {

inline constexpr std::string_view kJournalMagic = "snwfjrn2";
inline constexpr std::size_t kJournalRecordHeaderBytes = 8;

struct JournalHeader {
  std::string build;  // id of the build that wrote the journal
  std::string type;   // the replicated type (kv::Service::description)
  node::Options options;
  bool starts_at_boot = true;  // true: the first input is Booted; false: a saved state follows
};

/// One input to the node, with the node's clock readings at that time.
struct JournalInput {
  u64 before = 0;  // digest of all effects from the start of the journal up to this input
  node::Now now;
  node::Input input;
};
inline u64 short_digest(const Digest& effects) { return effects.finished().low; }

/// These append a record's payload to `out`, including any bytes that the input points to.
void append_header_record(const JournalHeader& head, std::vector<std::byte>& out);
void append_input_record(u64 before, const node::Now& now, const node::Input& input,
                         std::vector<std::byte>& out);
/// The checksum of a record's payload.
u32 record_checksum(Bytes payload);

/// A parsed journal. It is immutable, so copies of a world share it.
class ParsedJournal {
 public:
  /// Parses the contents of a journal file, or returns an error message. `type` is the state
  /// machine type that the node replicates.
  static std::expected<std::shared_ptr<const ParsedJournal>, std::string> read(
      std::string file, const machine::Type& type);

  [[nodiscard]] const JournalHeader& head() const { return head_; }
  /// The node's saved state. Empty if the journal begins at boot.
  [[nodiscard]] Bytes state() const { return state_; }
  [[nodiscard]] u64 steps() const { return steps_.size(); }
  /// Decodes one input. The result points into this object and, for Booted, into `files`. REQUIRES:
  /// number < steps().
  [[nodiscard]] JournalInput step(u64 number, std::vector<bitcask::FoundFile>& files) const;
  /// The offset and length of a corrupt or truncated tail. damage() is nullopt for an intact file.
  struct Damage {
    u64 at = 0;
    u64 bytes = 0;
  };
  [[nodiscard]] const std::optional<Damage>& damage() const { return damage_; }

 private:
  std::string file_;
  JournalHeader head_;
  Bytes state_;
  std::vector<Bytes> steps_;
  std::optional<Damage> damage_;
};

}  // namespace snowflk::sim::journal
