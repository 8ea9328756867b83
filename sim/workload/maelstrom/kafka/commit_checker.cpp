// A node may keep the highest commit of a key or the latest one, and may be stale until the end.
// For a key without a commit, it may report nothing, 0 or a negative number.
#include <map>
#include <set>

#include <fmt/format.h>

#include "sim/workload/maelstrom/kafka/checker.hpp"

namespace snowflk::sim::maelstrom {
namespace {

constexpr std::string_view kCommitsAreUnchecked = "it never looks at committed offsets";

struct Commit {
  Call call;
  i64 offset = 0;
  bool has_message = false;  // A node may ignore a commit of an offset that does not exist.
};

/// An acknowledged commit that rules out `offset` as the final one, or null.
const Commit* replacement_of(i64 offset, std::span<const Commit> commits) {
  u64 last_return = 0;  // of a commit of `offset`
  for (const Commit& commit : commits) {
    if (commit.offset == offset) last_return = std::max(last_return, commit.call->returned_event);
  }
  const auto found = std::ranges::find_if(commits, [&](const Commit& commit) {
    return commit.call.is_ok() && commit.has_message && commit.offset > std::max<i64>(offset, 0) &&
           commit.call->invoked_event > last_return;
  });
  return found == commits.end() ? nullptr : &*found;
}

std::optional<Violation> check_listed(const Call& list, bool is_final, const std::string& key,
                                      std::span<const Commit> commits) {
  const Json result = list.result();
  const Json listed = result.contains(key) ? result[key] : Json{};
  const i64 offset = listed.is_null() ? 0 : listed.get<i64>();
  const auto is_source = [&](const Commit& commit) {
    return commit.offset == offset && !list.precedes(commit.call);
  };
  if (offset > 0 && std::ranges::none_of(commits, is_source)) {
    return finding("committed_offsets", "uncommitted",
                   fmt::format("key {}: offset {} is listed, but no client had committed it",
                               shown(key), offset),
                   {list}, kCommitsAreUnchecked);
  }
  const Commit* const newer = is_final ? replacement_of(offset, commits) : nullptr;
  if (newer == nullptr) return std::nullopt;
  return finding(
      "committed_offsets", "lost",
      fmt::format("key {}: in the end, {} lists {}, although {} was committed", shown(key),
                  list.reader(), listed.is_null() ? "nothing" : shown(listed), newer->offset),
      {newer->call, list}, kCommitsAreUnchecked);
}

}  // namespace

std::optional<Violation> check_committed_offsets(const History& history) {
  std::set<std::pair<std::string, i64>> sent;
  for (const Call& send : calls_of(history, "send")) {
    if (send.is_ok()) sent.emplace(send.argument()["key"], send.result());
  }
  std::map<std::string, std::vector<Commit>> commits;
  for (const Call& call : calls_of(history, "commit_offsets")) {
    const Json offsets = call.argument();
    for (auto item = offsets.begin(); item != offsets.end() && !call.has_failed(); ++item) {
      commits[item.key()].push_back({call, *item, sent.contains({item.key(), *item})});
    }
  }
  for (const bool is_final : {false, true}) {
    for (const Call& list : is_final ? final_calls_of(history, "list_committed_offsets")
                                     : calls_of(history, "list_committed_offsets")) {
      for (const std::string key : list.is_ok() ? list.argument() : Json{}) {
        if (auto wrong = check_listed(list, is_final, key, commits[key])) return wrong;
      }
    }
  }
  return std::nullopt;
}

}  // namespace snowflk::sim::maelstrom
