// The newest events of a real cluster, with the states of its nodes, and their form for the
// page.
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
#include "sim/page/page_data.hpp"
#include "tools/cli/server/step_sampler.hpp"

namespace snowflk::host::cli {

/// The page has room for the nodes with numbers up to this one.
inline constexpr u32 kDemoNodesMax = 9;

enum class MomentKind : u8 { process, network, disk, step, sent, requested, returned, clock };

/// What a node has on its disk. It changes seldom, so moments share it.
struct Stored {
  std::vector<TermStart> terms;  // the newest first
  std::vector<bitcask::FileId> files;
  std::optional<bitcask::FileId> damaged{};
  u32 damaged_entry = 0;
  friend bool operator==(const Stored&, const Stored&) = default;
};

struct NodeState {
  sim::page::NodeFacts row;
  u64 election = 0;  // when its timer runs out, in microseconds like events; 0: it does not run
  bool cut_off = false;
  std::shared_ptr<const Stored> stored = std::make_shared<Stored>();
};

struct Moment {
  sim::page::Event event;
  /// By node: those that have changed since the moment before.
  std::vector<std::pair<u32, NodeState>> states{};
  // Of a client's call:
  u64 call = 0;
  u32 client = 0;
  sim::Outcome outcome = sim::Outcome::pending;
};

class Moments {
 public:
  explicit Moments(std::size_t most) : most_(most) {}

  /// Drops the oldest one if there are too many. REQUIRES: its time is not before that of the last.
  void add(Moment moment);
  /// PageData::pack() of the last `count` moments. Times count from the first of them, and `about`
  /// gets that time as the member `begins`.
  [[nodiscard]] std::string pack(std::size_t count, std::string_view about) const;

 private:
  using States = std::map<u32, NodeState>;  // by node id

  std::size_t most_;
  States past_;  // before the oldest moment
  std::deque<Moment> moments_;
};

}  // namespace snowflk::host::cli
