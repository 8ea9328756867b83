#include "tools/cli/run/bundled_scenarios.hpp"

#include <filesystem>
#include <vector>

#include <fmt/format.h>

#include "sim/scenario/form.hpp"
#include "tools/cli/base/output.hpp"

namespace snowflk::tools {

std::expected<std::string, FileProblem> read_file_or_bundled(const std::string& name) {
  auto text = read_file(name);
  if (text) return text;
  std::error_code ignored;
  const std::filesystem::path path{name};
  const bool is_missing = status(path, ignored).type() == std::filesystem::file_type::not_found;
  if (!is_missing && !is_directory(path, ignored)) return text;

  std::vector<std::string_view> names;
  for (const BundledScenario& scenario : bundled_scenarios()) {
    if (scenario.name == name) return std::string{scenario.text};
    names.push_back(scenario.name);
  }
  const std::string hint = sim::scenario::hint(path.stem().string(), names);
  const bool looks_like_a_file = name.find_first_of("/.") != std::string::npos;
  if (is_missing && (!looks_like_a_file || !hint.empty())) {
    text.error().sentence += fmt::format(
        ", and no bundled scenario has this name{} (see {} sim list)", hint, program_name());
  }
  return text;
}

}  // namespace snowflk::tools
