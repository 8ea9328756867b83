// The active network partitions. They may overlap: a link reopens only when its last cut is
// removed.
#pragma once

#include <algorithm>
#include <array>
#include <optional>
#include <span>
#include <vector>

#include "core/base/state.hpp"
#include "core/wire/frame.hpp"
#include "sim/base/fault_kinds.hpp"
#include "sim/base/user/user_frame.hpp"
#include "sim/engine/network/network.hpp"

namespace snowflk::sim {

/// A node bitmask that contains only `node`. Bit 0 is node 1.
constexpr u32 node_mask_of(NodeId node) { return 1U << (node.value - 1); }

/// Drops or holds back messages from the nodes in bitmask `from` to those in bitmask `to`.
struct Cut {
  u32 from = 0;
  u32 to = 0;
  bool both_ways = false;
  LinkState state = LinkState::drop;
  std::optional<wire::FrameKind> only_frame_kind = {};  // if set, drop only datagrams of this kind
  SNOWFLK_STATE(from, to, both_ways, state, only_frame_kind);
};

class Cuts {
 public:
  /// Adds a cut and returns a handle for remove().
  u64 add(const Cut& cut) {
    cuts_.push_back({++last_cut_handle_, cut});
    return last_cut_handle_;
  }
  /// Adds several cuts that share one handle.
  u64 add(std::span<const Cut> cuts) {
    last_cut_handle_ += 1;
    for (const Cut& cut : cuts) cuts_.push_back({last_cut_handle_, cut});
    return last_cut_handle_;
  }
  void remove(u64 active_cut_id) {
    std::erase_if(cuts_, [&](const ActiveCut& cut) { return cut.active_cut_id == active_cut_id; });
  }
  /// Reopens one direction of one link, overriding every cut. Other links are unaffected.
  void open(NodeId from, NodeId to) {
    std::vector<ActiveCut> single_link_cuts;
    for (const ActiveCut& active : cuts_) {
      for (u32 a = 0; a < kHostsMax; ++a) {
        for (u32 b = 0; b < kHostsMax; ++b) {
          const bool covers_forward =
              (active.cut.from >> a & 1) != 0 && (active.cut.to >> b & 1) != 0;
          const bool covers_reverse = active.cut.both_ways && (active.cut.from >> b & 1) != 0 &&
                                      (active.cut.to >> a & 1) != 0;
          if (!covers_forward && !covers_reverse) continue;
          if (a + 1 == from.value && b + 1 == to.value) continue;
          single_link_cuts.push_back(
              {active.active_cut_id, Cut{.from = 1U << a,
                                         .to = 1U << b,
                                         .both_ways = false,
                                         .state = active.cut.state,
                                         .only_frame_kind = active.cut.only_frame_kind}});
        }
      }
    }
    cuts_ = std::move(single_link_cuts);
  }
  void clear() { cuts_.clear(); }
  [[nodiscard]] bool empty() const { return cuts_.empty(); }

  /// The combined effect of all cuts on a link. `drop` takes precedence over `jam`.
  [[nodiscard]] LinkState state(NodeId from, NodeId to) const {
    LinkState state = LinkState::open;
    for (const ActiveCut& active : cuts_) {
      const Cut& cut = active.cut;
      if (cut.only_frame_kind || !cut_covers_link(cut, from, to)) continue;
      if (cut.state == LinkState::drop) return LinkState::drop;
      state = cut.state;
    }
    return state;
  }

  /// Returns true if a cut on this link drops this particular kind of frame (Cut::only_frame_kind).
  [[nodiscard]] bool drops_frame(NodeId from, NodeId to, Bytes frame) const {
    return std::ranges::any_of(cuts_, [&](const ActiveCut& active) {
      const Cut& cut = active.cut;
      return cut.only_frame_kind && cut_covers_link(cut, from, to) &&
             frame_name(frame) == name_of(*cut.only_frame_kind);
    });
  }

 private:
  struct ActiveCut {
    u64 active_cut_id = 0;
    Cut cut;
    SNOWFLK_STATE(active_cut_id, cut);
  };
  static bool has(u32 node_mask, NodeId node) { return (node_mask >> (node.value - 1) & 1) != 0; }
  static bool cut_covers_link(const Cut& cut, NodeId from, NodeId to) {
    if (has(cut.from, from) && has(cut.to, to)) return true;
    return cut.both_ways && has(cut.from, to) && has(cut.to, from);
  }

  std::vector<ActiveCut> cuts_;
  u64 last_cut_handle_ = 0;
  SNOWFLK_STATE(cuts_, last_cut_handle_);
};

// Partial partition topologies: a bridge, a ring, and a node that can reach only one peer.

/// An ordering of nodes, stored in the first `count` elements of `ids`.
struct NodeOrder {
  std::array<u8, kHostsMax> ids{};
  u32 count = 0;
  SNOWFLK_STATE(ids, count);
  [[nodiscard]] std::span<const u8> all() const { return std::span{ids}.first(count); }
};

/// The cuts that produce `shape`, or none if the cluster is too small. For `bridge`, the first node
/// of `order` connects two halves. For `one_friend`, the first node can reach only the second. For
/// `ring`, each node can reach only its neighbours in `order`.
std::vector<Cut> cuts_of(NetworkShape shape, const NodeOrder& order);

}  // namespace snowflk::sim
