// A bounded history of a real cluster's events and node states, and its export to the viewer.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/base/history.hpp"
#include "sim/report/page/page_data.hpp"
#include "tools/cli/server/step_sampler.hpp"

namespace snowflk::host::cli {

/// The highest node id that the web page can display.
inline constexpr u32 kDemoNodesMax = 9;

enum class DemoEventKind : u8 { process, network, disk, step, sent, requested, returned, clock };

/// A summary of a node's disk. It rarely changes, so events share one copy.
struct DiskSummary {
  std::vector<TermStart> terms;  // newest first
  std::vector<bitcask::FileId> files;
  std::optional<bitcask::FileId> damaged{};
  u32 damaged_entry = 0;
  friend bool operator==(const DiskSummary&, const DiskSummary&) = default;
};

struct NodeState {
  sim::page::NodeDisplayState row;
  u64 election_deadline =
      0;  // election deadline in microseconds since the demo started; 0 if unset
  bool cut_off = false;
  std::shared_ptr<const DiskSummary> disk_summary = std::make_shared<DiskSummary>();
};

struct DemoEvent {
  sim::page::Event event;
  /// The new state of each node that has changed since the previous event.
  std::vector<std::pair<u32, NodeState>> states{};
  // Set only for a client request or reply.
  u64 call = 0;
  u32 client = 0;
  sim::Outcome outcome = sim::Outcome::pending;
};

class EventHistory {
 public:
  explicit EventHistory(std::size_t capacity) : capacity_(capacity) {}

  /// Appends an event, evicting the oldest if full. REQUIRES: event times never decrease.
  void add(DemoEvent demo_event);
  /// Serializes the last `count` events with PageData::pack(). Times are relative to the first
  /// event, whose own time is added to the JSON metadata `metadata` as "begins".
  [[nodiscard]] std::string pack(std::size_t count, std::string_view metadata) const;

 private:
  using States = std::map<u32, NodeState>;  // by node id

  std::size_t capacity_;
  States initial_states_;  // node states before the oldest retained event
  std::deque<DemoEvent> events_;
};

}  // namespace snowflk::host::cli
