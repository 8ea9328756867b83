#include "sim/systems/maelstrom/services.hpp"

#include <algorithm>
#include <ranges>

#include "sim/base/text/exact_json.hpp"

namespace snowflk::sim::maelstrom {
namespace {

/// As in Maelstrom, no caller of seq-kv is further behind.
constexpr u64 kOldStatesMax = 31;
constexpr Duration kReplicationDelayMax = milliseconds(200);

struct KeyOutcome {
  Json reply;
  std::optional<Json> written{};
};

Json field_of(const Json& request, const char* name) { return request.value(name, Json{}); }
std::string key_of(const Json& request) { return dump_exact_json(field_of(request, "key")); }

/// Executes a read, write or cas on a key that has `value`, or null if it is absent.
KeyOutcome execute_on_key(const Json& request, const Json* value) {
  const auto error = [](int code, const std::string& text) {
    return KeyOutcome{{{"type", "error"}, {"code", code}, {"text", text}}};
  };
  const Json& type = request["type"];
  if (type == "write") {
    return {{{"type", "write_ok"}}, std::optional<Json>{std::in_place, field_of(request, "value")}};
  }
  const bool creates = type == "cas" && field_of(request, "create_if_not_exists") == true;
  if (value == nullptr) {
    if (!creates) return error(20, "key does not exist");
  } else if (type == "read") {
    return {{{"type", "read_ok"}, {"value", *value}}};
  } else if (*value != field_of(request, "from")) {
    return error(22,
                 "current value " + shown(*value) + " is not " + shown(field_of(request, "from")));
  }
  return {{{"type", "cas_ok"}}, std::optional<Json>{std::in_place, field_of(request, "to")}};
}

/// The value of the newest version that `is_visible`, or null.
const Json* visible_value(const auto& versions, const auto& is_visible) {
  const auto found = std::ranges::find_if(versions | std::views::reverse, is_visible);
  return found == versions.rend() ? nullptr : &found->value;
}

ServiceAnswer answer_from(Json reply, const Json* seen, const auto& versions) {
  ServiceAnswer answer{std::move(reply)};
  if (!versions.empty() && (seen == nullptr || *seen != versions.back().value)) {
    answer.newest_value.emplace(versions.back().value);
  }
  return answer;
}

}  // namespace

ServiceAnswer Services::handle(std::string_view service, NodeId caller, const Json& request,
                               VirtualTime now, Prng& prng) {
  const Json type = field_of(request, "type");
  if (service == "lin-tso") {
    if (type != "ts") return {};
    return {{{"type", "ts_ok"}, {"ts", next_timestamp_++}}};
  }
  if (type != "read" && type != "write" && type != "cas") return {};
  if (service == "seq-kv") return handle_sequential(caller, request, prng);
  if (service == "lww-kv") return handle_last_write_wins(request, now, prng);
  return handle_linearizable(request);
}

ServiceAnswer Services::handle_linearizable(const Json& request) {
  const std::string key = key_of(request);
  const auto found = linearizable_.find(key);
  KeyOutcome outcome =
      execute_on_key(request, found == linearizable_.end() ? nullptr : &found->second);
  if (outcome.written) linearizable_[key] = *std::move(outcome.written);
  return {std::move(outcome.reply)};
}

// A request is tried on any state from the caller's last one on. That is its answer if it changes
// nothing there. Otherwise it runs on the newest state.
ServiceAnswer Services::handle_sequential(NodeId caller, const Json& request, Prng& prng) {
  u64& newest = sequential_.writes;
  u64& position = positions_[caller];
  const u64 oldest = newest - std::min(newest, kOldStatesMax);
  position = may_be_stale_ ? std::max(position, oldest) : newest;
  position += prng.below(newest - position + 1);
  auto& versions = sequential_.versions[key_of(request)];
  while (versions.size() > 1 && versions[1].number <= oldest) versions.pop_front();
  const auto is_visible = [&](const Version& version) { return version.number <= position; };
  const Json* const seen = visible_value(versions, is_visible);
  KeyOutcome outcome = execute_on_key(request, seen);
  if (!outcome.written || (seen != nullptr && *seen == *outcome.written)) {
    return answer_from(std::move(outcome.reply), seen, versions);
  }
  position = newest;
  outcome = execute_on_key(request, visible_value(versions, is_visible));
  if (outcome.written) versions.push_back({*std::move(outcome.written), position = ++newest});
  return {std::move(outcome.reply)};
}

// Each request goes to one of two replicas, which get each other's writes late.
ServiceAnswer Services::handle_last_write_wins(Json request, VirtualTime now, Prng& prng) {
  request.erase("create_if_not_exists");  // Maelstrom's ignores it too.
  const u64 replica = prng.below(2);
  auto& versions = last_write_wins_.versions[key_of(request)];
  while (versions.size() > 1 && versions[1].replicated_at <= now) versions.pop_front();
  const Json* const seen = visible_value(versions, [&](const Version& version) {
    return !may_be_stale_ || version.replica == replica || version.replicated_at <= now;
  });
  KeyOutcome outcome = execute_on_key(request, seen);
  ServiceAnswer answer = answer_from(std::move(outcome.reply), seen, versions);
  if (request["type"] == "write") answer.newest_value.reset();
  if (!outcome.written) return answer;
  versions.push_back({*std::move(outcome.written), ++last_write_wins_.writes, replica,
                      now + prng.between(Duration{0}, kReplicationDelayMax)});
  return answer;
}

}  // namespace snowflk::sim::maelstrom
