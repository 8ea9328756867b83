// A type in two versions. The first counts euros; the second counts cents, and takes refunds.
#pragma once

#include <map>
#include <stdexcept>
#include <utility>

#include "snowflk/replicated.hpp"

namespace till {

struct Total {};  // in euros

namespace v1 {

struct Sell {
  std::string item;
  std::uint16_t euros = 0;
};
struct Till {
  using commands = snowflk::Commands<Sell, Total>;
  std::map<std::string, std::int64_t> sold;
  std::int64_t euros = 0;
  std::int64_t apply(const Sell& sell) {
    sold[sell.item] += sell.euros;
    return euros += sell.euros;
  }
  [[nodiscard]] std::int64_t read(const Total&) const { return euros; }
};

}  // namespace v1

struct Sell {
  std::string item;
  std::uint16_t euros = 0;
  std::uint8_t cents = 0;
};
struct Refund {
  std::string item;
};
struct Last {};  // the version and the index of the last command

/// The state and command handlers of version 2.
template <class Older, int kFactor = 100>
struct Till {
  static constexpr snowflk::Version version{2};  // NOLINT(readability-identifier-naming)
  using previous = Older;
  using commands = snowflk::Commands<Sell, Total, Refund, Last>;
  std::map<std::string, std::int64_t> sold;
  std::int64_t cents = 0;

  static Till upgrade(const v1::Till& older) {
    if (older.sold.contains("unreadable")) throw std::runtime_error{"no such item"};
    Till made{.sold = older.sold, .cents = older.euros * kFactor};
    for (auto& [item, sum] : made.sold) sum *= 100;
    return made;
  }
  std::int64_t apply(const Sell& sell) {
    const int price = sell.euros * 100 + sell.cents;
    sold[sell.item] += price;
    cents += price;
    return cents / 100;
  }
  void apply(const Refund& refund) { cents -= std::exchange(sold[refund.item], 0); }
  [[nodiscard]] std::int64_t read(const Total&) const { return cents / 100; }
  [[nodiscard]] std::vector<std::int64_t> read(const Last&, const snowflk::Context& last) const {
    return {last.version, static_cast<std::int64_t>(last.index)};
  }
  void check() const {
    std::int64_t sum = 0;
    for (const auto& [item, price] : sold) sum += price;
    if (sum != cents) throw std::logic_error{"the items add up to the total"};
  }
};
using V1 = v1::Till;
using V2 = Till<V1>;
using WronglyMigrated = Till<V1, 10>;

namespace only2 {

/// The program after version 1 was removed from it.
struct Till {
  static constexpr snowflk::Version version{2};  // NOLINT(readability-identifier-naming)
  using commands = V2::commands;
  std::map<std::string, std::int64_t> sold;
  std::int64_t cents = 0;

  std::int64_t apply(const Sell& sell) {
    const int price = sell.euros * 100 + sell.cents;
    sold[sell.item] += price;
    cents += price;
    return cents / 100;
  }
  void apply(const Refund& refund) { cents -= std::exchange(sold[refund.item], 0); }
  [[nodiscard]] std::int64_t read(const Total&) const { return cents / 100; }
  [[nodiscard]] std::vector<std::int64_t> read(const Last&, const snowflk::Context& last) const {
    return V2{}.read(Last{}, last);
  }
};

}  // namespace only2
}  // namespace till
