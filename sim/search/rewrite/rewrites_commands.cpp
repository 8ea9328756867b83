// Shrinker rewrites of client commands; see rewrites.hpp.
#include <algorithm>
#include <charconv>
#include <set>

#include "core/kv/watch_table.hpp"
#include "sim/search/rewrite/rewrites.hpp"

namespace snowflk::sim::search {
namespace {

using scenario::RequestArgs;

bool is_numeral(const std::string& word) {
  return !word.empty() && word.find_first_not_of("-0123456789") == std::string::npos;
}

/// Orders strings by length, then lexicographically. An argument is only replaced by a smaller one,
/// which guarantees termination.
struct ShortLexLess {
  bool operator()(const std::string& a, const std::string& b) const {
    return a.size() != b.size() ? a.size() < b.size() : a < b;
  }
};

/// Excludes admin commands, whose arguments identify nodes and directories and must not change.
bool is_client_command(const scenario::Step& step) {
  if (step.verb != scenario::Verb::propose) return false;
  const std::string& name = step.args<RequestArgs>().command.front();
  return !name.starts_with("RAFT.") && !name.starts_with("raft.");
}

/// Returns the number of leading words that wrap the command in a session call, or 0.
std::size_t session_prefix_length(const std::vector<std::string>& words) {
  return words.size() - kv::without_session(scenario::byte_views(words)).size();
}

/// Calls `visit` with each argument of each command of a client.
template <class Script, class Visit>
void for_each_argument(Script& script, const Visit& visit) {
  for (auto& step : script) {
    if (!is_client_command(step)) continue;
    for (auto& word : std::span{step.template args<RequestArgs>().command}.subspan(1)) visit(word);
  }
}

}  // namespace

RecordedRun with_short_arguments(RecordedRun recording, std::size_t from, std::size_t to,
                                 std::size_t bytes) {
  // Words up to this length may be options, numbers or command names, which must stay intact.
  constexpr std::size_t kNameBytesMax = 20;
  const kv::Service& service = kv::service_of(recording.options.type);
  for (scenario::Step& step : std::span{recording.scenario.script}.subspan(from, to - from)) {
    if (!is_client_command(step)) continue;
    for (const std::size_t kept_bytes_max : {bytes, kNameBytesMax}) {
      std::vector<std::string> words = step.args<RequestArgs>().command;
      for (std::string& word : std::span{words}.subspan(session_prefix_length(words) + 1)) {
        if (word.size() > kept_bytes_max) word.resize(bytes);
      }
      std::vector<std::byte> payload;
      if (!service.encode(scenario::byte_views(words), payload)) continue;
      step.args<RequestArgs>().command = std::move(words);
      break;
    }
  }
  return recording;
}

RecordedRun with_separate_clients(RecordedRun recording) {
  for (scenario::Step& step : recording.scenario.script) {
    if (auto* request = step.args_if<RequestArgs>()) request->client = 0;
  }
  return recording;
}

RecordedRun without_sessions(RecordedRun recording) {
  for (scenario::Step& step : recording.scenario.script) {
    if (step.verb != scenario::Verb::propose) continue;
    auto& words = step.args<RequestArgs>().command;
    words.erase(words.begin(),
                words.begin() + static_cast<std::ptrdiff_t>(session_prefix_length(words)));
  }
  return recording;
}

std::optional<RecordedRun> without_write_before_watch_tokens(const RecordedRun& recording,
                                                             std::size_t at) {
  if (!is_client_command(recording.scenario.script[at])) return std::nullopt;
  RecordedRun shorter = without_steps(recording, at, at + 1);
  bool has_watch_token = false;
  for (scenario::Step& step : std::span{shorter.scenario.script}.subspan(at)) {
    auto* request = step.args_if<RequestArgs>();
    if (request == nullptr) continue;
    for (std::size_t word = 2; word < request->command.size(); ++word) {
      if (request->command[word - 2] != "UNCHANGED") continue;
      std::string& digits = request->command[word];
      i64 number = 0;
      std::from_chars(digits.data(), digits.data() + digits.size(), number);
      kv::WatchToken token = kv::WatchToken::of(std::max<i64>(number, 0));
      if (token.index == LogIndex{}) continue;
      token.index.value -= 1;
      digits = std::to_string(token.number());
      has_watch_token = true;
    }
  }
  if (!has_watch_token) return std::nullopt;
  return shorter;
}

std::vector<RecordedRun> simpler_arguments(const RecordedRun& recording) {
  constexpr std::size_t kWordsMax = 24;  // the number of candidates is quadratic in this
  std::set<std::string, ShortLexLess> words;
  for_each_argument(recording.scenario.script,
                    [&](const std::string& argument) { words.insert(argument); });
  if (words.size() > kWordsMax) return {};
  std::set<std::string, ShortLexLess> replacement_words = words;
  replacement_words.insert({"0", "1", "a"});
  std::vector<RecordedRun> simpler_candidates;
  for (const std::string& from : words) {
    for (auto to = replacement_words.begin(); *to != from; ++to) {
      if (is_numeral(from) != is_numeral(*to)) continue;
      for_each_argument(simpler_candidates.emplace_back(recording).scenario.script,
                        [&](std::string& word) {
                          if (word == from) word = *to;
                        });
    }
  }
  return simpler_candidates;
}

}  // namespace snowflk::sim::search
