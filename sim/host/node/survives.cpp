#include "sim/host/node/survives.hpp"

#include <fmt/format.h>

namespace snowflk::host::program {
namespace {

u32 count_in(const Json& value, std::string_view name) {
  if (value == "all") return stores::kAll;
  if (value == "minority") return stores::kMinority;
  if (!value.is_number()) refuse_value(value, name, R"(a number, "minority" or "all")");
  return node_in(value, name);
}

}  // namespace

stores::Survives survives_in(const Json& fault_model) {
  if (!fault_model.is_object()) refuse_value(fault_model, "\"survives\"", "an object");
  allow_keys(fault_model, {"down", "down_for_good", "restarts", "loss", "reordering", "duplicates",
                           "pauses", "clock_jumps", "drift_ppm", "delay", "served_within"});
  const auto take = [&](const char* key, auto& member, auto read) {
    if (fault_model.contains(key)) member = read(fault_model[key], fmt::format("\"{}\"", key));
  };
  stores::Survives survives;
  take("down", survives.down, count_in);
  take("down_for_good", survives.down_for_good, count_in);
  take("restarts", survives.restarts, truth_in);
  take("loss", survives.loss, truth_in);
  take("reordering", survives.reordering, truth_in);
  take("duplicates", survives.duplicates, truth_in);
  take("pauses", survives.pauses, truth_in);
  take("clock_jumps", survives.clock_jumps, truth_in);
  take("drift_ppm", survives.drift_ppm, [](const Json& value, std::string_view name) {
    return static_cast<u32>(number_in(value, name, stores::Survives{}.drift_ppm));
  });
  take("delay", survives.delay, span_in);
  take("served_within", survives.served_within, span_in);
  return survives;
}

}  // namespace snowflk::host::program
