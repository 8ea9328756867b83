#include "sim/base/step_events.hpp"

#include <variant>
#include <vector>

#include "tests/catch.hpp"

namespace snowflk::sim {
namespace {

/// Calls `visit` with a value of each alternative of the variant.
template <class... Ts, class Visit>
void for_each_alternative(const std::variant<Ts...>&, Visit visit) {
  (visit(Ts{}), ...);
}

template <class Visit>
void for_each_event_type(Visit visit) {
  for_each_alternative(node::Event{}, [&]<class Module>(const Module& module) {
    for_each_alternative(module,
                         [&](const auto& event) { visit(node::Event{Module{event}}, event); });
  });
}

}  // namespace

TEST_CASE("Each type of event is reported as itself and as no other type") {
  std::vector<node::Event> all;
  for_each_event_type([&](const node::Event& event, const auto&) { all.push_back(event); });
  std::size_t position = 0;
  for_each_event_type([&]<class T>(const node::Event&, const T&) {
    for (std::size_t at = 0; at < all.size(); ++at) {
      CHECK(StepEvents{&all[at], 1}.has<T>() == (at == position));
    }
    position += 1;
  });
}

TEST_CASE("Handlers get the events of their types in the order of the step") {
  const std::vector<node::Event> events{
      raft::Event{raft::CommitAdvanced{.commit_index = LogIndex{1}, .term = Term{1}}},
      bitcask::Event{bitcask::NoSpace{}},
      raft::Event{raft::BecameLeader{.term = Term{2}, .last_log_index = LogIndex{1}}},
      raft::Event{raft::CommitAdvanced{.commit_index = LogIndex{3}, .term = Term{2}}}};
  std::vector<u64> seen;
  StepEvents{events}.for_each(
      [&](const raft::BecameLeader& event) { seen.push_back(event.term.value); },
      [&](const raft::VoteGranted&) { seen.push_back(0); },
      [&](const raft::CommitAdvanced& event) { seen.push_back(event.commit_index.value); });
  CHECK(seen == std::vector<u64>{1, 2, 3});
}

}  // namespace snowflk::sim
