// These functions convert a campaign's records to and from JSON. Results files and merged files
// both consist of such records.
#pragma once

#include <algorithm>
#include <concepts>
#include <limits>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "core/base/types.hpp"
#include "sim/host/campaign/campaign_lines.hpp"
#include "sim/report/trace_file/trace_file.hpp"

namespace snowflk::host {

/// Reads the members of an unvalidated JSON value. ok() returns false if the value is not an
/// object, or if a requested member was missing, of the wrong type or out of range.
class JsonMembers {
 public:
  explicit JsonMembers(const nlohmann::json& object) : object_(&object), ok_(object.is_object()) {}

  JsonMembers& read(std::string_view name, auto& to) {
    const auto member = object_->find(name);
    ok_ = ok_ && member != object_->end() && read_value(*member, to);
    return *this;
  }
  JsonMembers& read_fields(Described auto& to) {
    for_each_field(to, [&](std::string_view name, auto& field) { this->read(name, field); });
    return *this;
  }
  [[nodiscard]] bool ok() const { return ok_; }

 private:
  template <std::unsigned_integral N>
  static bool read_value(const nlohmann::json& from, N& number) {
    if (!from.is_number_unsigned()) return false;
    const u64 value = from.get<u64>();
    if (value > std::numeric_limits<N>::max()) return false;
    number = static_cast<N>(value);
    return true;
  }
  static bool read_value(const nlohmann::json& from, std::string& text) {
    if (!from.is_string()) return false;
    text = sim::trace_file::bytes_of(from.get_ref<const std::string&>());
    return true;
  }
  template <class T>
  static bool read_value(const nlohmann::json& from, std::vector<T>& list) {
    const auto append = [&](const nlohmann::json& each) {
      return read_value(each, list.emplace_back());
    };
    return from.is_array() && std::ranges::all_of(from, append);
  }

  static bool read_value(nlohmann::json from, sim::scenario::OperationCounts& counts) {
    if (from.is_object()) from.emplace("user_errors", 0U);  // Results of release 0.4 lack it.
    return JsonMembers{from}.read_fields(counts).ok();
  }
  template <class T>
  static bool read_value(const nlohmann::json& from, std::map<std::string, T>& map) {
    bool ok = from.is_object();
    for (auto at = from.begin(); ok && at != from.end(); ++at) ok = read_value(*at, map[at.key()]);
    return ok;
  }

  const nlohmann::json* object_;
  bool ok_;
};

std::string failure_json(const CampaignFailure& failure);
std::string totals_json(const ShardTotals& cumulative, u32 format);
std::string partly_checked_json(const PartlyCheckedSeeds& partly_checked);
// These functions return nullopt if `object` is not a valid record of their kind.
std::optional<ShardHeader> shard_header_from_json(const nlohmann::json& object);
std::optional<CampaignFailure> failure_from_json(const nlohmann::json& object);
std::optional<ShardTotals> totals_from_json(const nlohmann::json& object,
                                            const ShardIdentity& identity);
std::optional<PartlyCheckedSeeds> partly_checked_from_json(const nlohmann::json& object);

/// Returns false unless write_evidence() could have written `object`.
bool read_evidence(const nlohmann::json& object, Evidence& evidence);

/// Returns null if `text` is not valid JSON.
nlohmann::json parse_json_line(std::string_view text);

}  // namespace snowflk::host
