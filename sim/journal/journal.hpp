// The journal of a real node: all inputs of its core, with a digest of what came of them.
//
// A file has a mark, and then records: a size u32, a check u32, and so many bytes. The first record
// describes the node, the second may hold its whole state, and each other one is an input. A writer
// may be killed at any moment: the size of a record is written last, and what follows the last
// record is zeros.
#pragma once

#include <expected>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/hash.hpp"
#include "core/node/api/boundary.hpp"

namespace snowflk::sim::journal {

inline constexpr std::string_view kMark = "snwfjrn1";
inline constexpr std::size_t kRecordHeadBytes = 8;

struct Head {
  std::string build;  // of the program that wrote it
  std::string type;   // what it replicated (kv::Service::description)
  node::Options options;
  bool begins_anew = true;  // the first input is Booted; else a state follows
};

/// One input of the node, and when it came by the node's clocks.
struct Step {
  u64 before = 0;  // digest_of() all effects of the steps before it, since the journal's beginning
  node::Now now;
  node::Input input;
};
inline u64 short_digest(const Digest& effects) { return effects.finished().low; }

/// The payloads of records. A step borrows nothing.
void append_head(const Head& head, std::vector<std::byte>& out);
void append_step(u64 before, const node::Now& now, const node::Input& input,
                 std::vector<std::byte>& out);
/// The check of a record's payload.
u32 check_of(Bytes payload);

/// A journal that was read. It never changes, and worlds share it.
class Recording {
 public:
  /// `type`: what the node is to replicate. The error is a sentence.
  static std::expected<std::shared_ptr<const Recording>, std::string> read(
      std::string file, const machine::Type& type);

  [[nodiscard]] const Head& head() const { return head_; }
  /// Empty if the journal begins with the node's start.
  [[nodiscard]] Bytes state() const { return state_; }
  [[nodiscard]] u64 steps() const { return steps_.size(); }
  /// Borrows from the recording, and the list of files from `files`. REQUIRES: number < steps().
  [[nodiscard]] Step step(u64 number, std::vector<bitcask::FoundFile>& files) const;
  /// From which byte on the file is damaged or cut off, and how many bytes that are. Nothing: it is
  /// whole.
  struct Damage {
    u64 at = 0;
    u64 bytes = 0;
  };
  [[nodiscard]] const std::optional<Damage>& damage() const { return damage_; }

 private:
  std::string file_;
  Head head_;
  Bytes state_;
  std::vector<Bytes> steps_;
  std::optional<Damage> damage_;
};

}  // namespace snowflk::sim::journal
