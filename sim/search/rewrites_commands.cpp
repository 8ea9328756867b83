// The changes of rewrites.hpp to the commands of a user's type.
#include <algorithm>
#include <set>

#include "sim/search/rewrites.hpp"

namespace snowflk::sim::search {
namespace {

bool is_numeral(const std::string& word) {
  return !word.empty() && word.find_first_not_of("-0123456789") == std::string::npos;
}

/// Each word is replaced only by an earlier one of this order, so the replacing ends.
struct Simpler {
  bool operator()(const std::string& a, const std::string& b) const {
    return a.size() != b.size() ? a.size() < b.size() : a < b;
  }
};

/// Calls `visit` with each argument of each proposal.
template <class Script, class Visit>
void for_each_argument(Script& script, const Visit& visit) {
  for (auto& step : script) {
    if (step.verb != scenario::Verb::propose) continue;
    for (std::size_t at = 1; at < step.words.size(); ++at) visit(step.words[at]);
  }
}

}  // namespace

Recording without_sessions(const Recording& recording) {
  Recording plain = recording;
  for (scenario::Step& step : plain.scenario.script) {
    if (step.verb != scenario::Verb::propose) continue;
    std::vector<Bytes> args;
    for (const std::string& word : step.words) args.push_back(as_bytes(word));
    const std::size_t wrapping = args.size() - kv::without_session(args).size();
    step.words.erase(step.words.begin(),
                     step.words.begin() + static_cast<std::ptrdiff_t>(wrapping));
  }
  return plain;
}

std::vector<Recording> simpler_arguments(const Recording& recording) {
  constexpr std::size_t kWordsMax = 24;  // the number of pairs grows with the square
  std::set<std::string, Simpler> words;
  for_each_argument(recording.scenario.script, [&](const std::string& one) { words.insert(one); });
  if (words.size() > kWordsMax) return {};
  std::set<std::string, Simpler> choices = words;
  choices.insert({"0", "1", "a"});
  std::vector<Recording> simpler;
  for (const std::string& from : words) {
    for (auto to = choices.begin(); *to != from; ++to) {
      if (is_numeral(from) != is_numeral(*to)) continue;
      for_each_argument(simpler.emplace_back(recording).scenario.script, [&](std::string& word) {
        if (word == from) word = *to;
      });
    }
  }
  return simpler;
}

}  // namespace snowflk::sim::search
