// Message data for the HTML report: message types, and which messages a script holds back or never
// arrive.
#pragma once

#include <map>
#include <string_view>
#include <vector>

#include "sim/engine/world/world.hpp"
#include "sim/report/page/page_data.hpp"

namespace snowflk::sim::page {

// The live view of a real cluster also uses the functions without a World.
/// Parses a frame and fills in the message type, reply result and entry count of `event`.
void read_message(Bytes bytes, Event& event);
/// Like the above for a simulated frame, whose type may be one that the system has not declared.
void read_message(const World& world, Bytes bytes, PageData& data, Event& event);
bool is_background_message(Bytes frame);
/// The names of all message types, for PageNames::messages.
std::vector<std::string_view> message_names();

/// Tracks sent messages to produce the rows for lost and held ones. A delivered message already
/// appears as an event.
class MessageTracker {
 public:
  /// REQUIRES: `event` is the event most recently added to `data`.
  void observe(const World& world, const StepRecord& record, const Event& event, PageData& data);
  /// Records which messages the script has started or stopped holding.
  void update_held_messages(const World& world, PageData& data);
  /// Called at the end of the run, to mark messages that are still in flight as not lost.
  void end(const World& world, PageData& data);
  void finish(PageData& data);

  // A probe is a check that runs on a copy of the world. If it fails, its events are appended to
  // the report, where their numbers differ from their event ids.
  void begin_probe(u32 first_event) { first_probe_event_ = first_event; }
  void add_probe_event(EventId id, u32 event) { probe_events_[id.value] = event; }
  /// Marks the probe's messages that are still in flight at `now`.
  void end_probe(VirtualTime now);
  /// The number of an event in the report, or 0 if it is not shown.
  [[nodiscard]] u32 report_event_number(EventId id) const;

 private:
  struct SentMessage : UndeliveredMessageRow {
    VirtualTime at;
    u64 frame = 0;  // frame_hash()
  };
  using SentIterator = std::vector<SentMessage>::iterator;

  /// Finds a sent message by its hash, `frame`. For a message corrupted in transit, pass 0 to match
  /// by type.
  SentIterator find(const MessageRow& row, u64 frame);
  void record_newly_held_messages(const World& world, PageData& data);

  std::vector<SentMessage> undelivered_;  // not yet delivered, sorted by sending event
  std::vector<HeldMessageRow> held_rows_;
  /// Maps a held message's number to its index in `held_rows_` and its frame_hash().
  std::map<u64, std::pair<std::size_t, u64>> currently_held_;
  u64 last_held_number_ = 0;
  u32 first_probe_event_ = kAfterEndOfRun;
  std::map<u64, u32> probe_events_;  // by event id
};

}  // namespace snowflk::sim::page
