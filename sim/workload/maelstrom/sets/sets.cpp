// broadcast and g-set: every element reaches every node. They differ only in their messages.
#include <fmt/format.h>

#include "sim/workload/maelstrom/sets/elements.hpp"
#include "sim/workload/maelstrom/workloads.hpp"

namespace snowflk::sim::maelstrom {
namespace {

class SetGenerator final : public Generator {
 public:
  explicit SetGenerator(const char* add) : add_(add) {}
  [[nodiscard]] std::unique_ptr<Generator> clone() const override {
    return std::make_unique<SetGenerator>(*this);
  }
  Request next(u32 /*client*/, Prng& prng) override {
    return prng.chance({1, 2}) ? Request{"read"} : Request{add_, next_element_++};
  }

 private:
  const char* add_;
  u64 next_element_ = 0;
};

Violation lost_element(i64 value, const Element& element, const Call& read) {
  const bool is_acknowledged = element.known_by->id() == element.add.id();
  return finding("set_contents", "lost",
                 fmt::format("in the end, {} lacks {}, although it was {}", read.reader(), value,
                             is_acknowledged ? "acknowledged" : "read before"),
                 {element.add, *element.known_by, read},
                 element.is_lost() ? "" : "it looks only at the very last read");
}

Findings check_set(const History& history, const WorkloadSettings& settings) {
  const Elements elements = trace_elements(history);
  if (elements.unsent) {
    const auto& [read, value] = *elements.unsent;
    const bool loses =
        std::ranges::any_of(elements.sent, [](auto& it) { return it.second.is_lost(); });
    return {finding("set_contents", "unsent",
                    fmt::format("a read returns {}, which no client had sent", shown(value)),
                    {read}, loses ? "" : "it ignores such values")};
  }
  for (const auto& [value, element] : elements.sent) {
    if (!element.add.has_failed() || !element.last_read_with) continue;
    return {finding("set_contents", "failed",
                    fmt::format("a read returns {}, although its request has failed", value),
                    {element.add, *element.last_read_with}, "it ignores such values")};
  }
  for (const Call& read : final_calls_of(history, "read")) {
    const std::vector<i64> values = elements_read(read);
    for (const auto& [value, element] : elements.sent) {
      const bool is_due = element.known_by && element.add.precedes(read);
      const bool was_read = element.last_read_with && !element.add.is_ok();
      if ((is_due || was_read) && !std::ranges::binary_search(values, value)) {
        return {lost_element(value, element, read)};
      }
    }
  }
  for (const auto& [value, element] : elements.sent) {
    if (!settings.is_recorded || !element.is_lost()) continue;
    return {lost_element(value, element, *element.last_read_without)};
  }
  return {};
}

// Go writes an empty slice as null.
constexpr Shape kElementList{[](const Json& value) { return value.is_array() || value.is_null(); },
                             "a list"};
constexpr std::array kBroadcastFunctions{Function{"broadcast", "message", kInteger, "", kNoValue},
                                         Function{"read", "", kNoValue, "messages", kElementList}};
constexpr std::array kGSetFunctions{Function{"add", "element", kInteger, "", kNoValue},
                                    Function{"read", "", kNoValue, "value", kElementList}};

}  // namespace

const WorkloadSpec kBroadcast{
    .name = "broadcast",
    .functions = kBroadcastFunctions,
    .make_generator = [](const WorkloadSettings&) { return SetGenerator{"broadcast"}.clone(); },
    .check = check_set,
    .make_final_reader = make_single_read};

const WorkloadSpec kGSet{
    .name = "g-set",
    .functions = kGSetFunctions,
    .make_generator = [](const WorkloadSettings&) { return SetGenerator{"add"}.clone(); },
    .check = check_set,
    .make_final_reader = make_single_read,
    .has_definite_errors = false};

}  // namespace snowflk::sim::maelstrom
