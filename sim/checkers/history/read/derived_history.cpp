#include "sim/checkers/history/read/derived_history.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <string>
#include <vector>

#include "sim/checkers/history/model.hpp"
#include "sim/checkers/history/sessions.hpp"

namespace snowflk::sim {
namespace {

struct Event {
  u64 number = 0;
  u32 operation = 0;
  bool is_return = false;
};

std::vector<Event> events_of(const History& history) {
  std::vector<Event> events;
  for (u32 at = 0; at < history.operations().size(); ++at) {
    const Operation& operation = history.operations()[at];
    events.push_back({.number = operation.invoked_event, .operation = at, .is_return = false});
    if (operation.outcome == Outcome::pending) continue;
    events.push_back({.number = operation.returned_event, .operation = at, .is_return = true});
  }
  std::ranges::sort(events, {}, &Event::number);
  return events;
}

void append_events(const History& history, const std::vector<Event>& events, History& out) {
  std::vector<OperationId> ids(history.operations().size());
  std::vector<std::string_view> words;
  for (const Event& event : events) {
    const Operation& operation = history.operations()[event.operation];
    if (event.is_return) {
      out.complete(ids[event.operation], operation.returned_at, operation.outcome,
                   history.reply(operation));
    } else {
      history.words(operation, words);
      ids[event.operation] = out.invoke(operation.process, operation.invoked_at, words);
    }
  }
}

}  // namespace

History in_time_order(const History& history) {
  std::vector<Event> events = events_of(history);
  std::ranges::sort(events, {}, [&](const Event& event) {
    const Operation& operation = history.operations()[event.operation];
    const Instant end = std::max(operation.invoked_at, operation.returned_at);
    return std::pair{event.is_return ? end : operation.invoked_at, event.number};
  });
  History sorted;
  append_events(history, events, sorted);
  return sorted;
}

History with_initial_values(const History& history, std::string_view value) {
  std::set<std::string, std::less<>> keys;
  std::vector<std::string_view> words;
  u64 process = 0;
  for (const Operation& operation : history.operations()) {
    process = std::max(process, operation.process + 1);
    history.words(operation, words);
    const auto command = parse_command(without_session_prefix(words));
    for (std::size_t at = 0; command && at < command->key_count(); ++at) {
      keys.emplace(command->key(at));
    }
  }
  History extended;
  for (const std::string& key : keys) {
    const std::array<std::string_view, 3> set{"SET", key, value};
    extended.complete(extended.invoke(process, {}, set), {}, Outcome::ok, reply::kOk);
  }
  append_events(history, events_of(history), extended);
  return extended;
}

}  // namespace snowflk::sim
