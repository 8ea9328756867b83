// The file in which `sim explore` keeps a search that can be resumed: one JSON object.
//
// Reading validates the file: each member is checked against its range, and the first that is wrong
// is named.
#pragma once

#include <concepts>
#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json.hpp>

#include "sim/host/run/load_scenario.hpp"

namespace snowflk::tools {

struct SearchArguments {
  std::string budget;  // CPU time of this call, of all cores together; empty: no limit
  std::string save;    // the file that keeps the search, or "none"
  std::string resume;  // the file of a search to resume; empty: a new search
  unsigned jobs = 1;
  bool json = false;

  /// The search stays in the file that it was resumed from.
  [[nodiscard]] bool saves_back() const { return !resume.empty() && save == resume; }
};

/// The members of a kept search. A search lists them once, and the list serves writing and reading.
class KeptMembers {
 public:
  /// Each member is written into `object`.
  explicit KeptMembers(nlohmann::ordered_json& object) : to_(&object) {}
  /// Each member is read from `object`, which was read from `path`.
  KeptMembers(std::string path, const nlohmann::ordered_json& object)
      : path_(std::move(path)), from_(&object) {}

  /// A whole number from `low` to `high`.
  template <std::unsigned_integral N>
  void number(std::string_view key, N& value, u64 low, u64 high) {
    value = static_cast<N>(number_at(key, value, low, high));
  }
  /// A number of things that were counted.
  void count(std::string_view key, u64& value) { number(key, value, 0, kCountMax); }
  void text(std::string_view key, std::string& value);
  /// Numbers of any size.
  void numbers(std::string_view key, std::vector<u64>& value);

  [[nodiscard]] bool reads() const { return from_ != nullptr; }
  /// The first member that was wrong, in a sentence; empty: none was.
  [[nodiscard]] const std::string& fault() const { return fault_; }

 private:
  static constexpr u64 kCountMax = 1ULL << 62;

  u64 number_at(std::string_view key, u64 value, u64 low, u64 high);
  void expect(bool holds, std::string_view key, std::string_view what);

  std::string path_;
  nlohmann::ordered_json* to_ = nullptr;
  const nlohmann::ordered_json* from_ = nullptr;
  std::string fault_;
};

/// The members that tell this search from others, without those that the strategy adds itself.
nlohmann::ordered_json identity_of_search(std::string_view strategy, const Loaded& loaded);

/// Whether the search may be kept at `path`, because nothing is there. Else prints what is there:
/// the search with this `identity`, or something else.
bool may_keep_at(const std::string& path, const nlohmann::ordered_json& identity);
/// Replaces the file in one step. Returns false after printing why it could not.
bool keep_search(const std::string& path, const nlohmann::ordered_json& state);
/// The object that keep_search() of this build wrote for `strategy`. Prints what is wrong with it.
OrExit<nlohmann::ordered_json> load_kept_search(const Target& target, const std::string& path,
                                                std::string_view strategy);
/// Removes the file of a search that has ended.
void forget_search(const std::string& path);

// The sentences for a file that must not be replaced.
std::string holds_other_search(const std::string& path);
std::string holds_this_search(const std::string& path);

}  // namespace snowflk::tools
