// What a page knows of messages: their kinds, and which of them wait or never arrive.
#pragma once

#include <map>
#include <string_view>
#include <vector>

#include "sim/page/page_data.hpp"
#include "sim/world/world.hpp"

namespace snowflk::sim::page {

// The page of a real cluster uses these three too.
/// Sets the message, the answer and the entries of `event` from a frame.
void read_message(Bytes bytes, Event& event);
bool is_housekeeping(Bytes frame);
/// For PageNames::messages.
std::vector<std::string_view> message_names();

/// Follows each message from its sending on. One that arrives is an event, and needs no row.
class Messages {
 public:
  /// `event` is the newest one of `data`.
  void observe(const World& world, const StepRecord& record, const Event& event, PageData& data);
  /// Notes which messages a script has begun or ceased to hold.
  void follow_holds(const World& world, PageData& data);
  /// The run ends, so what the network still has is not lost.
  void end(const World& world, PageData& data);
  void finish(PageData& data);

 private:
  struct Sent : LostRow {
    VirtualTime at;
    u64 frame = 0;  // frame_hash()
  };
  using Place = std::vector<Sent>::iterator;

  /// `frame` is 0 if the message was damaged on its way. Then one of its kind will do.
  Place find(const MessageRow& row, u64 frame);
  void begin_waits(const World& world, PageData& data);

  std::vector<Sent> sent_;  // those that have not arrived, by event
  std::vector<WaitRow> waits_;
  /// By the number of a held message: its place in waits_, and its frame_hash().
  std::map<u64, std::pair<std::size_t, u64>> waiting_;
  u64 newest_held_ = 0;
};

}  // namespace snowflk::sim::page
