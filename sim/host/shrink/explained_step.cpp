#include "sim/host/shrink/explained_step.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "core/base/assert.hpp"
#include "sim/scenario/file/write.hpp"
#include "sim/scenario/syntax/plain_json.hpp"

namespace snowflk::host {

using sim::search::Failure;

bool is_script_error(const Failure& failure) {
  return failure.kind == sim::ViolationKind::mistake && !failure.none();
}

std::string_view describe_removal_outcome(const Failure& failure_after_removal,
                                          const Failure& failure) {
  if (failure_after_removal.none()) return "passes";
  if (is_script_error(failure_after_removal)) return "cannot go on";
  return failure_after_removal.is_same_failure(failure) ? "fails alike" : "fails otherwise";
}

std::string step_text(const LoadedScenario& loaded, std::size_t at) {
  sim::scenario::Step step = loaded.scenario.script[at];
  step.note.clear();
  if (step.expectations().empty()) return sim::scenario::write_step(step);
  const auto strict_json = sim::scenario::to_strict_json(loaded.text);
  SNOWFLK_ASSERT(strict_json.has_value());  // load_scenario_text() has already parsed this text.
  auto step_json = nlohmann::ordered_json::parse(*strict_json)["script"][at];
  step_json.erase("note");
  return step_json.dump();
}

std::string truncate_step_text(const std::string& text) {
  constexpr std::size_t kShownBytesMax = 160;
  if (text.size() <= kShownBytesMax) return text;
  std::size_t end = kShownBytesMax;
  while (end > 0 && (static_cast<u8>(text[end]) & 0xC0U) == 0x80U) end -= 1;  // UTF-8 boundary
  return fmt::format("{}... ({} bytes)", text.substr(0, end), text.size());
}

}  // namespace snowflk::host
