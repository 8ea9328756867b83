// Strong types for terms, indexes, ids and time. Each supports only the arithmetic that makes sense
// for it.
//
// A scalar type has one member, `value`, and the constant `kScalar`, by which codec, printer and
// digest (base/describe.hpp) recognise it.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <span>
#include <string_view>

namespace snowflk {

using u8 = std::uint8_t;
using u16 = std::uint16_t;
using u32 = std::uint32_t;
using u64 = std::uint64_t;
using i32 = std::int32_t;
using i64 = std::int64_t;

/// A non-owning view of bytes. Functions that keep one document the lifetime they need.
using Bytes = std::span<const std::byte>;
using MutableBytes = std::span<std::byte>;

inline Bytes as_bytes(std::string_view text) { return std::as_bytes(std::span{text}); }
inline std::string_view as_text(Bytes bytes) {
  return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

/// Raft's logical clock (§5.1). Zero: before the first election.
struct Term {
  static constexpr bool kScalar = true;
  u64 value = 0;
  [[nodiscard]] constexpr Term next() const { return Term{value + 1}; }
  friend constexpr auto operator<=>(Term, Term) = default;
};

/// A position in the log. The first entry has index 1; zero: before the first entry.
struct LogIndex {
  static constexpr bool kScalar = true;
  u64 value = 0;
  [[nodiscard]] constexpr LogIndex next() const { return LogIndex{value + 1}; }
  /// REQUIRES: value > 0.
  [[nodiscard]] constexpr LogIndex previous() const { return LogIndex{value - 1}; }
  [[nodiscard]] constexpr LogIndex operator+(u64 count) const { return LogIndex{value + count}; }
  [[nodiscard]] constexpr u64 operator-(LogIndex other) const { return value - other.value; }
  friend constexpr auto operator<=>(LogIndex, LogIndex) = default;
};

/// Identifies a cluster member. Zero means none, as in "no leader" or "no vote".
struct NodeId {
  static constexpr bool kScalar = true;
  u32 value = 0;
  [[nodiscard]] constexpr bool nobody() const { return value == 0; }
  friend constexpr auto operator<=>(NodeId, NodeId) = default;
};

/// Identifies the cluster that a frame or a data directory belongs to.
struct ClusterId {
  static constexpr bool kScalar = true;
  u64 value = 0;
  friend constexpr auto operator<=>(ClusterId, ClusterId) = default;
};

/// Counts how many times a data directory has been opened. The first start is incarnation 1.
struct Incarnation {
  static constexpr bool kScalar = true;
  u64 value = 0;
  [[nodiscard]] constexpr Incarnation next() const { return Incarnation{value + 1}; }
  friend constexpr auto operator<=>(Incarnation, Incarnation) = default;
};

/// A span of time, in nanoseconds.
struct Duration {
  static constexpr bool kScalar = true;
  i64 value = 0;
  [[nodiscard]] constexpr Duration operator+(Duration other) const {
    return Duration{value + other.value};
  }
  [[nodiscard]] constexpr Duration operator-(Duration other) const {
    return Duration{value - other.value};
  }
  [[nodiscard]] constexpr Duration operator*(i64 factor) const { return Duration{value * factor}; }
  [[nodiscard]] constexpr Duration operator/(i64 divisor) const {
    return Duration{value / divisor};
  }
  friend constexpr auto operator<=>(Duration, Duration) = default;
};

constexpr Duration nanoseconds(i64 count) { return Duration{count}; }
constexpr Duration microseconds(i64 count) { return Duration{count * 1'000}; }
constexpr Duration milliseconds(i64 count) { return Duration{count * 1'000'000}; }
constexpr Duration seconds(i64 count) { return Duration{count * 1'000'000'000}; }

/// A point on a node's own monotonic clock, in nanoseconds since an arbitrary origin.
struct Instant {
  static constexpr bool kScalar = true;
  i64 value = 0;
  [[nodiscard]] constexpr Instant operator+(Duration span) const {
    return Instant{value + span.value};
  }
  [[nodiscard]] constexpr Instant operator-(Duration span) const {
    return Instant{value - span.value};
  }
  [[nodiscard]] constexpr Duration operator-(Instant other) const {
    return Duration{value - other.value};
  }
  friend constexpr auto operator<=>(Instant, Instant) = default;
};

/// Later than any clock value; means "no deadline".
inline constexpr Instant kNever{INT64_MAX};
/// Earlier than any clock value.
inline constexpr Instant kDistantPast{INT64_MIN};

/// Milliseconds since the Unix epoch, from a wall clock that may jump. Used for entry timestamps
/// and key expiry, never for Raft's timeouts or for ordering.
struct WallTime {
  static constexpr bool kScalar = true;
  i64 value = 0;
  friend constexpr auto operator<=>(WallTime, WallTime) = default;
};

[[nodiscard]] constexpr u64 align_up(u64 size, u64 step) { return (size + step - 1) / step * step; }

/// Whether every byte is zero, as in preallocated space.
[[nodiscard]] inline bool all_zero(Bytes bytes) {
  if (bytes.empty()) return true;
  if (bytes[0] != std::byte{0}) return false;
  return std::memcmp(bytes.data(), bytes.data() + 1, bytes.size() - 1) == 0;
}

}  // namespace snowflk
