#include "sim/systems/maelstrom/maelstrom_faults.hpp"

#include <algorithm>
#include <iterator>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/base/types.hpp"

namespace snowflk::sim {

const AnyProtocol* with_maelstrom_faults(const AnyProtocol& program, std::string_view names) {
  const auto has = [&](std::string_view name) { return names.contains(name); };
  std::vector<std::string_view> known_names;
  std::ranges::copy_if(kMaelstromFaultNames, std::back_inserter(known_names), has);
  if (fmt::format("{}", fmt::join(known_names, ",")) != names) return nullptr;

  static std::map<std::pair<std::string, std::string>, std::pair<AnyProtocol, AnyStore>> copies;
  const auto [entry, is_new] =
      copies.try_emplace({program.command, std::string{names}}, program, *program.store);
  auto& [copy, store] = entry->second;
  if (!is_new) return &copy;
  const u32 down_for_good = has("crashes") ? stores::kMinority : 0;
  store.survives = {.down = has("restarts") ? stores::kAll : down_for_good,
                    .down_for_good = down_for_good,
                    .restarts = has("restarts"),
                    .duplicates = has("duplicates"),
                    .pauses = has("pauses"),
                    .clock_jumps = false,
                    .drift_ppm = has("drift") ? stores::Survives{}.drift_ppm : 0,
                    .partial_steps = false,  // Its writes are asynchronous, and messages get lost.
                    .any_text = false};
  copy.store = &store;
  copy.maelstrom_faults = entry->first.second.c_str();
  return &copy;
}

}  // namespace snowflk::sim
