#include "sim/host/explore/explore_search.hpp"

#include <algorithm>
#include <filesystem>

#include <fmt/format.h>

#include "sim/host/base/files.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/base/program_id.hpp"

namespace snowflk::tools {

using Json = nlohmann::ordered_json;

u64 KeptMembers::number_at(std::string_view key, u64 value, u64 low, u64 high) {
  if (to_ != nullptr) {
    (*to_)[std::string{key}] = value;
    return value;
  }
  const auto member = from_->find(key);
  const bool whole = member != from_->end() && member->is_number_unsigned();
  const u64 number = whole ? member->get<u64>() : low;
  const bool good = whole && low <= number && number <= high;
  expect(good, key, fmt::format("a whole number from {} to {}", low, high));
  return good ? number : low;
}

void KeptMembers::text(std::string_view key, std::string& value) {
  if (to_ != nullptr) {
    (*to_)[std::string{key}] = value;
    return;
  }
  const auto member = from_->find(key);
  const bool good = member != from_->end() && member->is_string();
  expect(good, key, "a text");
  value = good ? member->get<std::string>() : std::string{};
}

void KeptMembers::numbers(std::string_view key, std::vector<u64>& value) {
  if (to_ != nullptr) {
    (*to_)[std::string{key}] = value;
    return;
  }
  const auto member = from_->find(key);
  const auto is_number = [](const Json& item) { return item.is_number_unsigned(); };
  const bool good =
      member != from_->end() && member->is_array() && std::ranges::all_of(*member, is_number);
  expect(good, key, "a list of whole numbers");
  value = good ? member->get<std::vector<u64>>() : std::vector<u64>{};
}

void KeptMembers::expect(bool holds, std::string_view key, std::string_view what) {
  if (!holds && fault_.empty()) fault_ = fmt::format("{}: $.{}: expected {}", path_, key, what);
}

Json identity_of_search(std::string_view strategy, const Loaded& loaded) {
  return Json{{"strategy", strategy},
              {"build", program_id(loaded.target)},
              {"scenario", loaded.name},
              {"scenario_text", loaded.text}};
}

std::string holds_other_search(const std::string& path) {
  return fmt::format(
      "{}: the file holds another search or something else: choose another --save FILE, or resume "
      "that search with --resume",
      path);
}

std::string holds_this_search(const std::string& path) {
  return fmt::format(
      "{}: the file holds this search already: continue it with --resume, or remove the file to "
      "begin again",
      path);
}

bool may_keep_at(const std::string& path, const Json& identity) {
  std::error_code error;
  if (path == "none" || !std::filesystem::exists(path, error)) return true;
  const auto text = read_file(path);
  const Json kept = text ? Json::parse(*text, nullptr, false) : Json{};
  const auto members = identity.items();
  const bool same = kept.is_object() && std::ranges::all_of(members, [&](const auto& member) {
                      const auto at = kept.find(member.key());
                      return at != kept.end() && *at == member.value();
                    });
  complain(same ? holds_this_search(path) : holds_other_search(path));
  return false;
}

bool keep_search(const std::string& path, const Json& state) {
  const auto problem = write_file(path, state.dump() + "\n");
  if (problem) complain(problem->sentence);
  return !problem;
}

void forget_search(const std::string& path) {
  std::error_code error;
  if (path != "none") std::filesystem::remove(path, error);
}

OrExit<Json> load_kept_search(const Target& target, const std::string& path,
                              std::string_view strategy) {
  const auto text = read_file(path);
  if (!text) return std::unexpected(refuse(text.error()));
  Json state = Json::parse(*text, nullptr, false);
  const auto text_of = [&](const char* key) {
    return state.is_object() && state.contains(key) && state[key].is_string()
               ? state[key].get<std::string>()
               : std::string{};
  };
  if (text_of("strategy") != strategy) {
    return std::unexpected(
        refuse(fmt::format("{}: this file does not hold a search by --{}", path, strategy)));
  }
  if (const std::string build = text_of("build"); build != program_id(target)) {
    return std::unexpected(refuse(fmt::format("{}: it was saved by build {:.100}, and this is {}",
                                              path, build, program_id(target))));
  }
  return state;
}

}  // namespace snowflk::tools
