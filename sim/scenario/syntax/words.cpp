#include "sim/scenario/syntax/words.hpp"

#include <string>
#include <variant>
#include <vector>

#include "core/io/events.hpp"

namespace snowflk::sim::scenario {
namespace {

template <class... Alternatives>
void add_names(std::vector<std::string_view>& names,
               const std::type_identity<std::variant<Alternatives...>>&) {
  (names.push_back(Alternatives::kName), ...);
}

}  // namespace

std::span<const std::string_view> countable_event_names() {
  static const std::vector<std::string_view> kNames = [] {
    std::vector<std::string_view> all;
    add_names(all, std::type_identity<node::NodeEvent>{});
    add_names(all, std::type_identity<raft::Event>{});
    add_names(all, std::type_identity<bitcask::Event>{});
    all.insert(all.end(), kCrossVersionEvents.begin(), kCrossVersionEvents.end());
    return all;
  }();
  return kNames;
}

std::span<const std::string_view> crash_trigger_names() {
  static const std::vector<std::string> kCrashTriggerStrings = [] {
    std::vector<std::string> all;
    for (const std::string_view side : {"before ", "after "}) {
      for (const std::string_view effect : kDiskOperationNames) {
        all.push_back(std::string{side} + std::string{effect});
      }
      for (const std::string_view message : kMessageTypeNames) {
        if (message != "any") all.push_back(std::string{side} + std::string{message});
      }
      all.push_back(std::string{side} + "reply");
    }
    all.emplace_back("before call");
    return all;
  }();
  static const std::vector<std::string_view> kCrashTriggerViews{kCrashTriggerStrings.begin(),
                                                                kCrashTriggerStrings.end()};
  return kCrashTriggerViews;
}

}  // namespace snowflk::sim::scenario
