// The checkpoint file of `sim explore`: one JSON object. Loading range-checks every field and
// reports the first invalid one.
#pragma once

#include <concepts>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json.hpp>

#include "sim/host/run/load_scenario.hpp"

namespace snowflk::host {

struct SearchArguments {
  std::string budget;  // CPU time for this invocation, summed over cores; empty: no limit
  std::string save;    // the checkpoint file to write, or "none"
  std::string resume;  // the checkpoint file to resume from; empty: a new search
  unsigned jobs = 1;
  bool json = false;

  /// Whether checkpoints go to the file that the search was resumed from.
  [[nodiscard]] bool saves_to_resume_file() const { return !resume.empty() && save == resume; }
};

/// A two-way serializer: one list of calls both writes and reads the fields of a checkpoint.
class CheckpointFields {
 public:
  /// Each member is written into `object`.
  explicit CheckpointFields(nlohmann::ordered_json& object) : output_(&object) {}
  /// Each member is read from `object`, which was read from `path`.
  CheckpointFields(std::string path, const nlohmann::ordered_json& object)
      : path_(std::move(path)), input_(&object) {}

  /// Reads or writes an integer in the range [low, high].
  template <std::unsigned_integral N>
  void number(std::string_view key, N& value, u64 low, u64 high) {
    value = static_cast<N>(read_or_write_number(key, value, low, high));
  }
  /// Reads or writes a counter.
  void count(std::string_view key, u64& value) { number(key, value, 0, kCountMax); }
  void text(std::string_view key, std::string& value);
  /// Reads or writes a map as a flat list: key, value, key, value ...
  void pairs(std::string_view key, std::map<u64, u64>& value);
  /// The error message for the first invalid field, or empty.
  [[nodiscard]] const std::string& first_error() const { return first_error_; }

 private:
  static constexpr u64 kCountMax = 1ULL << 62;

  u64 read_or_write_number(std::string_view key, u64 value, u64 low, u64 high);
  /// Writes `value` and returns it, or reads the member. A missing member is null.
  const nlohmann::ordered_json& read_or_write(std::string_view key, nlohmann::ordered_json value);
  void expect(bool condition, std::string_view key, std::string_view what);

  std::string path_;
  nlohmann::ordered_json* output_ = nullptr;
  const nlohmann::ordered_json* input_ = nullptr;
  std::string first_error_;
};

/// The identifying checkpoint fields that all strategies share.
nlohmann::ordered_json identity_of_search(std::string_view strategy, const LoadedScenario& loaded);

/// Returns true if `path` is free. Otherwise prints an error that says whether it holds this
/// search.
bool is_checkpoint_path_free(const std::string& path, const nlohmann::ordered_json& identity);
/// Compact JSON. Unlike trace::JsonWriter, it leaves UTF-8 unescaped.
std::string dump_json(const nlohmann::ordered_json& value);
/// Loads a checkpoint. Prints an error unless this build wrote it for `strategy`.
OrExit<nlohmann::ordered_json> load_saved_search(const Target& target, const std::string& path,
                                                 std::string_view strategy);
/// The line with the command that resumes the search in `path`.
std::string resume_line(const Target& target, std::string_view strategy, const std::string& path);
/// Removes the checkpoint file of a finished search.
void remove_saved_search(const std::string& path);

/// Prints why the file at `path` must not be replaced.
void report_checkpoint_exists(const std::string& path, bool holds_same_search);

}  // namespace snowflk::host
