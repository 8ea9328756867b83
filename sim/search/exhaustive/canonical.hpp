// Encodes a small world as bytes that are equal for all worlds that behave alike: the order of the
// nodes does not depend on their names, and only state that can still matter is encoded.
#pragma once

#include <vector>

#include "core/base/hash.hpp"
#include "sim/search/exhaustive/small_world.hpp"

namespace snowflk::sim::exhaustive {

/// order[p] is the node at place p.
using Order = std::array<u8, kNodesMax>;

class Canonical {
 public:
  explicit Canonical(const Bounds& bounds) : bounds_(bounds) {}

  /// Encodes `world` into bytes(), and sets order() to the order of its nodes there.
  void encode(const SmallWorld& world);
  [[nodiscard]] const std::vector<u8>& bytes() const { return best_; }
  [[nodiscard]] const Order& order() const { return best_order_; }
  /// Decodes `bytes`; nodes get their places as numbers. REQUIRES: encode() made the bytes.
  void decode(std::span<const u8> bytes, SmallWorld& world) const;

 private:
  void encode_in(const SmallWorld& world, const Order& order);
  void put_configurations(const SmallWorld& world);
  void put_mask(u8 nodes);
  void put_node(const SmallWorld& world, u8 id);
  void put_persistent(const Persistent& held);
  void put_log(const SmallLog& log);
  void put_message(const SmallMessage& message);
  void put(u32 value) { bytes_.push_back(static_cast<u8>(value)); }
  [[nodiscard]] u8 place(u8 node) const { return node == kNobody ? u8{7} : places_[node]; }

  Bounds bounds_;
  std::vector<u8> bytes_;
  std::vector<u8> best_;
  Order order_{};
  Order places_{};
  Order best_order_{};
};

}  // namespace snowflk::sim::exhaustive
