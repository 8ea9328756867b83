#include "sim/base/protocol_options.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "sim/base/user/store_claims.hpp"
#include "sim/base/user/user_frame.hpp"

namespace snowflk::sim {
namespace {

/// Sets `found` to the key of an option in which the two differ, as a scenario writes it.
template <class Group>
void find_difference(const Group& given, const Group& possible, std::string& found) {
  std::string_view name;
  with_fields<Group>([&](const auto&... field) {
    ((name = given.*field.member != possible.*field.member ? field.name : name), ...);
  });
  if (name.ends_with("_ns") || name.ends_with("_ppm")) name = name.substr(0, name.rfind('_'));
  if (!name.empty()) found = fmt::format("{}.{}", Group::kName, name);
}

}  // namespace

WorldOptions with_protocol_nodes(WorldOptions options, const AnyProtocol* raft) {
  options.protocol = true;
  options.raft = raft;
  options.versions.clear();
  options.disk = {.write_mean = options.disk.write_mean,
                  .sync_mean = options.disk.sync_mean,
                  .read_mean = options.disk.read_mean,
                  .waiting_is_under_way = options.disk.waiting_is_under_way};
  FaultOptions& faults = options.faults;
  for (const FaultRow& row : kFaultRows) {
    if (!hits_protocol_nodes(row.kind)) faults.*row.every = Duration{0};
  }
  faults.wrong_members_ppm = faults.left_out_stalled_ppm = 0;
  faults.spares_new_cluster = false;
  WorkloadOptions& workload = options.workload;
  workload.any_ppm = workload.newest_ppm = workload.session_ppm = workload.keyspace_ppm = 0;
  NodeTimes& node = options.node;
  node.introductions = node.compacts = node.repairs = node.reserves = node.leases = false;
  node.compacts_on_request = node.connection_trial = node.records_log_end = false;
  node.founders = node.varied_ppm = node.power_trials_ppm = 0;
  if (raft == nullptr) return options;
  options.network.impossible_ppm = 0;
  if (raft->store == nullptr) {
    workload.readers = 0;
  } else {
    options.converge_within = Duration{raft->store->survives.served_within.count()};
    faults.coup_every = faults.kind_loss_every = Duration{0};
  }
  return options;
}

std::optional<std::string> invalid_for_protocol(const WorldOptions& options) {
  const kv::Service& service = kv::service_of(options.type);
  if (service.type() != nullptr) {
    return fmt::format("protocol nodes cannot replicate {}: that needs whole nodes",
                       service.name());
  }
  const WorldOptions possible = with_protocol_nodes(options, options.raft);
  std::string key = options.versions.empty() ? "" : "versions";
  for (const StartingLog& start : options.start) {
    if (!start.members.empty()) key = "start.members";
  }
  if (store_of(options) != nullptr && !options.start.empty()) key = "start";
  find_difference(options.network, possible.network, key);
  find_difference(options.disk, possible.disk, key);
  find_difference(options.faults, possible.faults, key);
  find_difference(options.workload, possible.workload, key);
  find_difference(options.node, possible.node, key);
  if (key.empty()) return std::nullopt;
  return fmt::format("\"{}\" is not for {}", key,
                     options.raft != nullptr ? options.raft->name : "protocol nodes");
}

bool copies_cheaply(const WorldOptions& options) {
  return options.raft == nullptr || options.raft->copyable;
}

std::optional<std::string> invalid(const AnyProtocol& raft) {
  const std::vector<std::string>& names = raft.messages;
  const std::string list =
      raft.command.empty() ? raft.name + "::messages" : "the greeting's list of messages";
  if (names.empty() || names.size() > kUserMessagesMax) {
    return fmt::format("{} must have 1 to {} names", list, kUserMessagesMax);
  }
  const auto is_plain = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_';
  };
  for (std::size_t at = 0; at < names.size(); ++at) {
    const std::string& name = names[at];
    if (name.empty() || name.size() > kUserNameBytesMax || !std::ranges::all_of(name, is_plain)) {
      return fmt::format(
          "{} must have 1 to {} letters, digits or underscores",
          raft.command.empty() ? fmt::format("{}[{}]", list, at) : "each name in " + list,
          kUserNameBytesMax);
    }
    if (name == "any" || name == "sync" || name == "reply" || name == kUnknownKind) {
      return fmt::format("{} has \"{}\", which means something else in a scenario", list, name);
    }
    if (std::ranges::count(names, name) > 1) {
      return fmt::format("{} has \"{}\" twice", list, name);
    }
  }
  return raft.store != nullptr ? invalid(raft.store->survives) : std::nullopt;
}

}  // namespace snowflk::sim
