#include "sim/host/explore/explore_checkpoint.hpp"

#include <algorithm>
#include <filesystem>

#include <fmt/format.h>

#include "sim/host/base/files.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/base/target.hpp"
#include "sim/host/run/run_report.hpp"

namespace snowflk::host {

using Json = nlohmann::ordered_json;

const Json& CheckpointFields::read_or_write(std::string_view key, Json value) {
  if (output_ != nullptr) return (*output_)[std::string{key}] = std::move(value);
  static const Json kMissing;
  return input_->contains(key) ? input_->at(std::string{key}) : kMissing;
}

u64 CheckpointFields::read_or_write_number(std::string_view key, u64 value, u64 low, u64 high) {
  const Json& member = read_or_write(key, value);
  const bool is_unsigned = member.is_number_unsigned();
  const u64 number = is_unsigned ? member.get<u64>() : low;
  const bool is_valid = is_unsigned && low <= number && number <= high;
  expect(is_valid, key, fmt::format("a whole number from {} to {}", low, high));
  return is_valid ? number : value;
}

void CheckpointFields::text(std::string_view key, std::string& value) {
  const Json& member = read_or_write(key, value);
  expect(member.is_string(), key, "a string");
  if (member.is_string()) value = member.get<std::string>();
}

void CheckpointFields::pairs(std::string_view key, std::map<u64, u64>& value) {
  std::vector<u64> keys_and_values;
  for (const auto& [first, second] : value) {
    keys_and_values.insert(keys_and_values.end(), {first, second});
  }
  const Json& list = read_or_write(key, keys_and_values);
  const bool is_valid = list.is_array() && std::ranges::all_of(list, &Json::is_number_unsigned);
  expect(is_valid, key, "a list of whole numbers");
  for (std::size_t at = 0; is_valid && at + 1 < list.size(); at += 2) {
    value[list[at].get<u64>()] = list[at + 1].get<u64>();
  }
}

void CheckpointFields::expect(bool condition, std::string_view key, std::string_view what) {
  if (!condition && first_error_.empty()) {
    first_error_ = fmt::format("{}: $.{}: expected {}", path_, key, what);
  }
}

Json identity_of_search(std::string_view strategy, const LoadedScenario& loaded) {
  return Json{{"strategy", strategy},
              {"build", program_id(loaded.target)},
              {"scenario", loaded.name},
              {"scenario_text", loaded.text}};
}

void report_checkpoint_exists(const std::string& path, bool holds_same_search) {
  const char* const content =
      holds_same_search
          ? "this search already: continue it with --resume, or remove the file to begin again"
          : "another search or unrelated data: choose another --save FILE, or resume that search "
            "with --resume";
  print_error(fmt::format("{}: the file holds {}", path, content));
}

bool is_checkpoint_path_free(const std::string& path, const Json& identity) {
  std::error_code error;
  if (path == "none" || !std::filesystem::exists(path, error)) return true;
  const auto text = read_file(path);
  const Json saved = text ? Json::parse(*text, nullptr, false) : Json{};
  const auto fields = identity.items();
  const bool is_same_search =
      saved.is_object() && std::ranges::all_of(fields, [&](const auto& member) {
        const auto at = saved.find(member.key());
        return at != saved.end() && *at == member.value();
      });
  report_checkpoint_exists(path, is_same_search);
  return false;
}

std::string dump_json(const Json& value) {
  return value.dump(-1, ' ', false, Json::error_handler_t::replace);
}

std::string resume_line(const Target& target, std::string_view strategy, const std::string& path) {
  const std::string words = fmt::format("explore --{} --resume {}", strategy, shell_quote(path));
  return "to resume: " + sim_command_line(target, words) + '\n';
}

void remove_saved_search(const std::string& path) {
  std::error_code error;
  if (path != "none") std::filesystem::remove(path, error);
}

OrExit<Json> load_saved_search(const Target& target, const std::string& path,
                               std::string_view strategy) {
  const auto text = read_file(path);
  if (!text) return std::unexpected(fail_with(text.error()));
  Json state = Json::parse(*text, nullptr, false);
  std::string saved_strategy;
  std::string build;
  CheckpointFields fields{path, state};
  fields.text("strategy", saved_strategy);
  fields.text("build", build);
  if (saved_strategy != strategy) {
    return usage_error("{}: this file is not a checkpoint of a --{} search", path, strategy);
  }
  if (build != program_id(target)) {
    return usage_error("{}: the checkpoint was saved by build {:.100}, but this is build {}", path,
                       build, program_id(target));
  }
  return state;
}

}  // namespace snowflk::host
