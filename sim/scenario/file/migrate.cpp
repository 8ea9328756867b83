#include "sim/scenario/file/migrate.hpp"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "core/wire/frame.hpp"
#include "sim/scenario/syntax/values.hpp"

namespace snowflk::sim::scenario {
namespace {

struct RenamedKey {
  std::string_view group;  // a top-level key, whose object or steps have the key; empty: the file
  std::string_view from;
  std::string_view to;
};

constexpr RenamedKey kRenamedKeys[] = {
    {"", "by_hand", "manual"},
    {"", "under_way", "in_flight"},
    {"", "rest_after_steps", "quiesce_after_steps"},
    {"", "few_answers", "expects_unavailability"},
    {"script", "by_hand", "manual"},
    {"script", "under_way", "in_flight"},
    {"script", "rot", "flip_bit"},
    {"script", "mend", "clear_disk_faults"},
    {"script", "redraw", "reseed"},
    {"script", "give_up", "disconnect_client"},
    {"script", "leave_out", "fail_permanently"},
    {"script", "lie", "ignore_syncs"},
    {"script", "honest", "resume_syncs"},
    {"script", "impossible", "forge"},
    {"network", "impossible", "forged"},
    {"network", "late_answer", "late_reply"},
    {"network", "late_answer_delay", "late_reply_delay"},
    {"clock", "majority_right", "majority_accurate"},
    {"workload", "patience", "timeout"},
    {"workload", "loyal", "pinned_clients"},
    {"workload", "newest", "msetnx"},
    {"workload", "any", "any_command"},
    {"workload", "favourites", "command_bias_seed"},
    {"node", "introductions", "bootstraps"},
    {"node", "gathers_requests", "batches_requests"},
    {"node", "founders", "initial_members"},
    {"node", "older_starts", "older_version_starts"},
    {"node", "varied", "randomized_settings"},
    {"node", "power_trials", "crash_probe_budget"},
    {"node", "connection_trial", "connection_probe"},
    {"faults", "rot_every", "bit_flip_every"},
    {"faults", "rot_nodes_max", "corruptible_nodes_max"},
    {"faults", "rot_spares_metadata", "bit_flips_skip_metadata"},
    {"faults", "shape_every", "partial_partition_every"},
    {"faults", "coup_every", "leader_change_every"},
    {"faults", "relapse_every", "crash_loop_every"},
    {"faults", "relapse_mean", "crash_loop_uptime_mean"},
    {"faults", "relapse_power", "crash_loop_power_loss"},
    {"faults", "left_out_max", "permanent_faults_max"},
    {"faults", "left_out_stalled", "permanent_stall"},
    {"faults", "kind_loss_every", "message_type_loss_every"},
    {"faults", "wrong_start", "wrong_bootstrap"},
    {"faults", "mistake_every", "operator_error_every"},
    {"faults", "aimed_every", "targeted_fault_every"},
    {"faults", "spares_new_cluster", "waits_for_bootstrap"},
    {"faults", "change_every", "membership_change_every"},
};

/// These keys of "node" selected a release, or switched off features that every server has.
constexpr std::string_view kRemovedNodeKeys[] = {"release",        "minor",          "compacts",
                                                 "repairs",        "reserves",       "copies_hints",
                                                 "agrees_on_time", "records_log_end"};

/// The object `group` of the file, or each of its steps.
std::vector<Value*> objects_of(Value& file, std::string_view group) {
  Value* value = group.empty() ? &file : file.find(group);
  if (value == nullptr) return {};
  if (value->kind != ValueKind::list) return {value};
  std::vector<Value*> objects;
  for (Value& item : value->items) objects.push_back(&item);
  return objects;
}

void rename_keys(Value& file) {
  for (const RenamedKey& key : kRenamedKeys) {
    for (Value* object : objects_of(file, key.group)) {
      if (object->find(key.to) != nullptr) continue;
      std::ranges::replace(object->keys, key.from, std::string{key.to});
    }
  }
  for (Value* step : objects_of(file, "script")) {
    for (Value* word : {step->find("order"), step->find("unsynced")}) {
      if (word != nullptr && word->text == "drawn") word->text = "random";
    }
  }
}

/// Finds an old key in a file of the current format, or beside its new name.
std::optional<ParseError> find_old_key(Value& file) {
  for (const RenamedKey& key : kRenamedKeys) {
    std::size_t step = 0;
    for (const Value* object : objects_of(file, key.group)) {
      const std::string index = key.group == "script" ? fmt::format("[{}]", step++) : "";
      const Value* old = object->find(key.from);
      if (old == nullptr) continue;
      return ParseError{
          .line = old->line,
          .path =
              fmt::format("${}{}{}.{}", key.group.empty() ? "" : ".", key.group, index, key.from),
          .text = fmt::format("this key is now named \"{}\"{}", key.to,
                              object->find(key.to) != nullptr ? ", which is also given" : "")};
    }
  }
  return std::nullopt;
}

/// Sets `group`.`key`, unless the file does.
void set_default(Value& file, std::string_view group, std::string_view key, Value value) {
  Value empty_object;
  empty_object.kind = ValueKind::object;
  Value* object = file.find(group);
  if (object == nullptr) object = &file.set(group, empty_object);
  if (object->kind == ValueKind::object && object->find(key) == nullptr) {
    object->set(key, std::move(value));
  }
}

bool is_true(const Value* value) { return value != nullptr && value->boolean; }

/// A file of form 1 without a "release" had short timeouts and unsynchronised clocks.
void spell_out_defaults(Value& file, bool has_full_nodes) {
  const bool has_release = file.find("release") != nullptr;
  const bool has_short_timeouts = !has_release && number_member(file, "form", 1) == 1;
  if (has_short_timeouts) {
    // Adding the key "clock" would otherwise give the file a fault phase.
    if (!has_any_key(file,
                     {"duration", "script", "network", "disk", "clock", "faults", "workload"})) {
      file.set("duration", text_value("0s"));
    }
    set_default(file, "clock", "synchronized", boolean_value(false));
    set_default(file, "node", "election_timeout_min", text_value("150ms"));
    set_default(file, "node", "election_timeout_max", text_value("300ms"));
    set_default(file, "node", "heartbeat_interval", text_value("50ms"));
    set_default(file, "node", "park_timeout", text_value("600ms"));
    set_default(file, "node", "request_timeout", text_value("2s"));
  }
  if (is_true(file.find("node", "leases")) &&
      (!has_release || text_member(file, "release") == "0.2")) {
    set_default(file, "node", "lease_drift", text_value(has_short_timeouts ? "5%" : "1%"));
  }
  if (has_full_nodes && !has_any_key(file, {"start", "manual"})) {
    set_default(file, "node", "bootstraps", boolean_value(false));
  }
}

/// Versions were offsets from the file's release, from -2 to 2. If the file has several, the lowest
/// becomes the previous release, and all others the current one.
void convert_versions(Value& file) {
  std::vector<Value*> steps = objects_of(file, "script");
  std::erase_if(steps, [](const Value* step) { return step->find("version") == nullptr; });
  const Value* upgrade_every = file.find("faults", "upgrade_every");
  const bool has_random_upgrades = upgrade_every != nullptr && upgrade_every->text != "0s";
  if (file.find("versions") == nullptr && steps.empty() && !has_random_upgrades) return;
  for (i64 node = 1; node <= std::min<i64>(number_member<i64>(file, "nodes", 3), 9); ++node) {
    if (file.find("versions", fmt::format("n{}", node)) != nullptr) continue;
    set_default(file, "versions", std::to_string(node), integer_value(0));
  }
  std::vector<Value*> offsets;
  for (Value* step : steps) offsets.push_back(step->find("version"));
  for (Value* versions : objects_of(file, "versions")) {
    for (Value& version : versions->items) offsets.push_back(&version);
  }
  std::erase_if(offsets,
                [](const Value* offset) { return offset->integer < -2 || offset->integer > 2; });
  std::set<i64> distinct;
  if (has_random_upgrades) distinct.insert(1);
  for (const Value* offset : offsets) distinct.insert(offset->integer);
  for (Value* offset : offsets) {
    const bool is_previous = distinct.size() > 1 && offset->integer == *distinct.begin();
    offset->integer = is_previous ? wire::kPreviousProtocolVersion : wire::kProtocolVersion;
  }
}

/// Moves the key "format" to the front, after "$schema".
void add_format(Value& file) {
  file.set("format", integer_value(kScenarioFormat));
  const std::ptrdiff_t first = file.keys.front() == "$schema" ? 1 : 0;
  std::rotate(file.keys.begin() + first, file.keys.end() - 1, file.keys.end());
  std::rotate(file.items.begin() + first, file.items.end() - 1, file.items.end());
}

}  // namespace

std::optional<ParseError> migrate(Value& file, const AnyProtocol* user_code) {
  if (file.kind != ValueKind::object) return std::nullopt;
  if (const i64 format = number_member<i64>(file, "format", 0); format > kScenarioFormat) {
    return error_at_key(
        file, "format",
        fmt::format("format {} needs a newer snowflk: this one reads formats up to {}", format,
                    kScenarioFormat));
  }
  if (file.find("format") != nullptr) return find_old_key(file);
  const i64 form = number_member<i64>(file, "form", 1);
  if (form != 1 && form != 2) {
    return error_at_key(
        file, "form",
        fmt::format(R"(expected 1 or 2; new files have "format": {} instead)", kScenarioFormat));
  }
  rename_keys(file);
  if (auto error = find_old_key(file)) return error;
  const bool has_full_nodes = user_code == nullptr && file.find("program") == nullptr &&
                              text_member(file, "mode") != "protocol";
  const bool is_swarm = is_true(file.find("swarm"));
  const bool is_recorded = is_true(file.find("recorded"));
  if (!is_swarm) spell_out_defaults(file, has_full_nodes);
  convert_versions(file);
  if (form == 1 && !is_recorded && has_any_key(file, {"script", "start"})) {
    file.set("lenient", boolean_value(true));
  }
  if (is_swarm && file.find("seed") != nullptr) {
    mark_world_as_lost(file, number_member<u64>(file, "seed", 0));
  }
  for (const std::string_view key : {"form", "release", "generator"}) file.erase(key);
  if (Value* faults = file.find("faults")) faults->erase("upgrade_ahead_max");
  if (Value* node = file.find("node")) {
    for (const std::string_view key : kRemovedNodeKeys) node->erase(key);
    if (node->kind == ValueKind::object && node->keys.empty()) file.erase("node");
  }
  add_format(file);
  return std::nullopt;
}

void mark_world_as_lost(Value& file, u64 seed) {
  file.set("inconclusive",
           text_value(fmt::format("this file was saved for the world that an earlier release "
                                  "generated from seed {}, but this release generates another. To "
                                  "keep that world, shrink the file with the earlier release",
                                  seed)));
}

}  // namespace snowflk::sim::scenario
