// Restores the values that a leader has lost to corruption, from any member that still has them.
//
// A sole voter cannot leave Raft for a repair (block_repair.hpp), because no other node could lead.
// Instead it pauses writes, asks the members for the key's state at its last entry, and appends an
// entry that repeats that state.
//
// A member that lags may have an outdated value. Its copy counts only if it has the checksum that
// the key's mark has kept of the corrupt record.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/bitcask/io/range_reader.hpp"
#include "core/node/membership/membership.hpp"
#include "core/wire/storage_messages.hpp"

namespace snowflk::node {

/// The leader's side.
class ValueRestorer {
 public:
  /// Reports a corrupt record whose key is not marked as lost.
  void on_corrupt_value(const bitcask::RecordLocation& location);
  /// Searches one keydir table for lost values, or asks for one of them. `may_append` is false if
  /// the node is stopping or its disk is full.
  void make_progress(const Context& context, const Membership& membership, bool may_append);
  /// Returns the command to propose, if `reply` has the value. It is valid only as the next entry.
  [[nodiscard]] std::optional<std::vector<std::byte>> on_reply(const Context& context, NodeId from,
                                                               const wire::ValueReply& reply);
  [[nodiscard]] bool pauses_writes() const { return stage_ == Stage::asking; }
  [[nodiscard]] Instant deadline() const {
    return stage_ == Stage::searching ? Instant{0} : deadline_;
  }

 private:
  enum class Stage : u8 { idle, searching, asking };

  [[nodiscard]] bool is_lost(const bitcask::RecordLocation& location) const;
  void search(const Context& context);
  void ask(const Context& context);
  void end_pass();

  Stage stage_ = Stage::idle;
  Instant deadline_ = kNever;  // start of the next pass, or timeout of the request
  Instant next_pass_at_;
  std::vector<bitcask::RecordLocation> corrupt_records_;  // of keys that are not marked
  bool has_found_lost_value_ = false;                     // in the current pass
  std::size_t next_table_ = 0;
  std::vector<std::string> keys_;  // the lost keys of one table; the last is being requested
  LogIndex requested_index_;
  std::vector<NodeId> awaited_members_;
  SNOWFLK_STATE(stage_, deadline_, next_pass_at_, corrupt_records_, has_found_lost_value_,
                next_table_, keys_, requested_index_, awaited_members_);
};

/// The other members' side.
class ValueSource {
 public:
  void on_request(NodeId from, const wire::ValueRequest& request);
  /// Answers the request, if it can be answered yet. A node whose state is suspect knows no value.
  void make_progress(const Context& context, bool is_state_suspect);
  ReadResult on_read(const Context& context, const ReadDone& input);

 private:
  void answer(const Context& context, wire::ValueReply reply);

  NodeId leader_;  // who waits for an answer, if anybody
  LogIndex index_;
  std::string key_;
  bool waits_ = false;
  bool is_current_ = false;
  WallTime expiry_;
  bitcask::RecordLocation location_;
  bitcask::RangeReader reader_;
  SNOWFLK_STATE(leader_, index_, key_, waits_, is_current_, expiry_, location_, reader_);
};

}  // namespace snowflk::node
