#include "sim/base/user/user_call.hpp"

#include <algorithm>
#include <array>
#include <tuple>

#include <fmt/format.h>

#include "sim/base/text/node_names.hpp"
#include "sim/base/text/printable.hpp"

namespace snowflk::sim {
namespace {

constexpr std::size_t kCallBytesShown = 400;

std::string in_microseconds(Instant time) {
  const i64 ns = time.value % 1000;
  return fmt::format("{}{} us", time.value / 1000, ns == 0 ? "" : fmt::format(".{:03}", ns));
}

std::string input_line(const UserCall& call) {
  switch (call.kind) {
    case UserCall::Kind::start: return "start";
    case UserCall::Kind::timeout: return "timeout";
    case UserCall::Kind::proposal: return "proposal";
    case UserCall::Kind::written: return fmt::format("written {}", call.number);
    case UserCall::Kind::request: return fmt::format("request {}", call.number);
    case UserCall::Kind::message: break;
  }
  return fmt::format("{} from node {}: {}", call.name,
                     shown_number(NodeId{static_cast<u32>(call.number)}),
                     printable(call.bytes, kCallBytesShown));
}

std::string output_line(const UserCall& call) {
  constexpr std::array kRoles{"follower", "pre_candidate", "candidate", "leader"};
  const std::string timer =
      call.deadline == kNever ? "no timer" : "timer at " + in_microseconds(call.deadline);
  if (!call.status) return call.answer + timer;
  const protocol::Status& status = *call.status;
  return fmt::format("{}{}; {}, term {}, vote {}, last index {}, commit {}, leader {}", call.answer,
                     timer, kRoles[static_cast<std::size_t>(status.role) % kRoles.size()],
                     status.term, status.vote, status.last_index, status.commit_index,
                     status.leader);
}

}  // namespace

bool UserCall::has_same_output(const UserCall& other) const {
  const auto parts = [](const protocol::Status& node_status) {
    return std::tuple{node_status.role,       node_status.term,         node_status.vote,
                      node_status.last_index, node_status.commit_index, node_status.leader};
  };
  return answer == other.answer && deadline == other.deadline &&
         status.transform(parts) == other.status.transform(parts);
}

Violation nondeterministic_output(const UserCall& first, const UserCall& second) {
  const std::string one = output_line(first);
  const std::string other = output_line(second);
  const auto common_prefix =
      static_cast<std::size_t>(std::ranges::mismatch(one, other).in1 - one.begin());
  const std::size_t from = common_prefix - std::min(common_prefix, kCallBytesShown / 8);
  const auto excerpt = [&](std::string_view line) {
    return (from == 0 ? "" : "...") + printable(line.substr(from), kCallBytesShown);
  };
  return {.property = "determinism",
          .kind = ViolationKind::nondeterminism,
          .sentence = std::string{"produces different outputs for the same input. "} +
                      kNondeterminismCauses,
          .details =
              fmt::format("  input:  {} (now {})\n  first:  {}\n  second: {}\n", input_line(first),
                          in_microseconds(first.now), excerpt(one), excerpt(other))};
}

void UserCalls::add(const UserCall& call) {
  if (calls_->size() != size_) {
    calls_ = std::make_shared<std::vector<UserCall>>(all().begin(), all().end());
  }
  calls_->push_back(call);
  size_ += 1;
}

}  // namespace snowflk::sim
