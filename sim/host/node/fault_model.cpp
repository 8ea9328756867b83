#include "sim/host/node/fault_model.hpp"

#include <fmt/format.h>

namespace snowflk::host::program {
namespace {

u32 parse_node_count(const Json& value, std::string_view name) {
  if (value == "all") return stores::kAll;
  if (value == "minority") return stores::kMinority;
  if (!value.is_number()) throw_invalid_value(value, name, R"(a number, "minority" or "all")");
  return expect_node_id(value, name);
}

}  // namespace

stores::Survives parse_fault_model(const Json& fault_model) {
  if (!fault_model.is_object()) throw_invalid_value(fault_model, "\"survives\"", "an object");
  reject_unknown_keys(fault_model,
                      {"down", "down_for_good", "restarts", "loss", "reordering", "duplicates",
                       "pauses", "clock_jumps", "drift_ppm", "delay", "served_within"});
  const auto read_field = [&](const char* key, auto& member, auto read) {
    if (fault_model.contains(key)) member = read(fault_model[key], fmt::format("\"{}\"", key));
  };
  stores::Survives survives;
  read_field("down", survives.down, parse_node_count);
  read_field("down_for_good", survives.down_for_good, parse_node_count);
  read_field("restarts", survives.restarts, expect_bool);
  read_field("loss", survives.loss, expect_bool);
  read_field("reordering", survives.reordering, expect_bool);
  read_field("duplicates", survives.duplicates, expect_bool);
  read_field("pauses", survives.pauses, expect_bool);
  read_field("clock_jumps", survives.clock_jumps, expect_bool);
  read_field("drift_ppm", survives.drift_ppm, [](const Json& value, std::string_view name) {
    return static_cast<u32>(expect_number(value, name, stores::Survives{}.drift_ppm));
  });
  read_field("delay", survives.delay, expect_duration);
  read_field("served_within", survives.served_within, expect_duration);
  return survives;
}

}  // namespace snowflk::host::program
