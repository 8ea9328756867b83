#include "sim/workload/maelstrom/sets/elements.hpp"

#include <algorithm>
#include <ranges>

#include "sim/workload/maelstrom/spec.hpp"

namespace snowflk::sim::maelstrom {
namespace {

/// Records `read` in the elements that it has, and returns them sorted.
std::vector<i64> trace_read(const Call& read, Elements& elements) {
  std::vector<i64> values;
  for (const Json& value : read.result()) {
    const auto found = is_integer(value) ? elements.sent.find(value) : elements.sent.end();
    if (found == elements.sent.end() || read.precedes(found->second.add)) {
      elements.unsent.emplace(read, value);
      continue;
    }
    Element& element = found->second;
    if (!element.last_read_with) element.last_read_with = read;
    if (!element.known_by || read->returned_event < (*element.known_by)->returned_event) {
      element.known_by = read;
    }
    values.push_back(found->first);
  }
  std::ranges::sort(values);
  return values;
}

}  // namespace

bool Element::is_lost() const {
  return known_by && last_read_without && known_by->precedes(*last_read_without) &&
         (!last_read_with || last_read_with->id() < last_read_without->id());
}

// Going backwards, only the elements of the previous read can still lack a read without them. So
// the time is linear in the size of the history.
Elements trace_elements(const History& history) {
  Elements elements;
  const std::vector<Call> calls = calls_of(history);
  std::vector<i64> in_all_later_reads;
  for (const Call& add : calls) {
    if (add.function() == "read") continue;
    const auto [entry, is_new] = elements.sent.emplace(add.argument(), Element{add});
    if (is_new) in_all_later_reads.push_back(entry->first);
    if (add.is_ok() && !entry->second.known_by) entry->second.known_by = add;
  }
  for (const Call& read : calls | std::views::reverse) {
    if (read.function() != "read" || !read.is_ok()) continue;
    const std::vector<i64> values = trace_read(read, elements);
    std::erase_if(in_all_later_reads, [&](i64 value) {
      if (std::ranges::binary_search(values, value)) return false;
      elements.sent.at(value).last_read_without = read;
      return true;
    });
  }
  return elements;
}

std::vector<i64> elements_read(const Call& read) {
  std::vector<i64> values;
  for (const Json& value : read.result()) {
    if (is_integer(value)) values.push_back(value);
  }
  std::ranges::sort(values);
  return values;
}

std::vector<Duration> stable_latencies(const History& history) {
  std::vector<Duration> latencies;
  for (const auto& [value, element] : trace_elements(history).sent) {
    if (!element.last_read_with || element.is_lost()) continue;
    const Instant known_at = (*element.known_by)->returned_at;
    const auto& without = element.last_read_without;
    latencies.push_back(without ? std::max((*without)->invoked_at - known_at, Duration{0})
                                : Duration{0});
  }
  std::ranges::sort(latencies);
  return latencies;
}

}  // namespace snowflk::sim::maelstrom
