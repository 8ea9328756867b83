#include "sim/systems/user/user_host.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "sim/base/text/command_text.hpp"
#include "sim/base/user/node_failure.hpp"
#include "sim/base/user/user_frame.hpp"

namespace snowflk::sim {
namespace {

constexpr u64 kCallsPerStepMax = 100'000;
constexpr std::size_t kSentBytesPerStepMax = 64 << 20;
/// No run lasts this long, and a later deadline could overflow a clock.
constexpr Duration kLongestTimer = seconds(1'000'000'000);

}  // namespace

UserHost::UserHost(const AnyProtocol& code, const node::Options& options, u64 entropy)
    : user_code_(&code),
      settings_{.id = options.self.value,
                .nodes = static_cast<u32>(options.voters.size()),
                .election_timeout_min = protocol::Time{options.election_timeout_min.value},
                .election_timeout_max = protocol::Time{options.election_timeout_max.value},
                .heartbeat_interval = protocol::Time{options.heartbeat_interval.value}},
      state_{.now = {}, .random = Prng{entropy, options.self.value, 0}} {}

void UserHost::attach_step(const InMemoryStep* step, PartialStep* partial) {
  step_ = step;
  partial_step_ = partial;
  calls_in_step_ = 0;
  transcript_.clear();
  if (step != nullptr) state_.now = step->now;
}

void UserHost::append_to_transcript(std::string_view call, std::string_view word,
                                    std::string_view bytes) {
  transcript_ += call;
  for (const std::string_view part : {word, bytes}) {
    if (!part.empty()) (transcript_ += ' ') += part;
  }
  transcript_ += "; ";
}

void UserHost::report_violation(std::string description) {
  report_violation(interface_violation(std::move(description)));
}

void UserHost::report_violation(Violation violation) {
  if (!first_violation_) first_violation_ = std::move(violation);
}

bool UserHost::try_begin_host_call(HostCall call) {
  if (step_ == nullptr || first_violation_) return false;
  if (partial_step_ != nullptr && !partial_step_->admit(call)) return false;
  if (++calls_in_step_ <= kCallsPerStepMax) return true;
  report_violation(fmt::format("sends or writes more than {} times in one call", kCallsPerStepMax));
  return false;
}

u64 UserHost::next_ignored_write() {
  return step_ == nullptr ? 0 : step_->storage.ticket() + ++ignored_writes_;
}

u64 UserHost::random(u64 bound) {
  if (bound != 0) return state_.random.below(bound);
  report_violation(
      "asks for a random number below 0, but the bound of random() must be at least 1");
  return 0;
}

void UserHost::wake_at(protocol::Time deadline) {
  const Instant requested_deadline{deadline.count()};
  state_.deadline = requested_deadline > state_.now + kLongestTimer
                        ? kNever
                        : std::max(requested_deadline, state_.now);
  if (state_.deadline != kNever) track_longest_timer(state_.deadline - state_.now);
}

void UserHost::track_longest_timer(Duration delay) {
  if (delay <= kLongestTimer) longest_timer_ = std::max(longest_timer_, delay);
}

bool UserHost::allows_any_message() const { return sim::allows_any_message(user_code_->messages); }

std::optional<u32> UserHost::message_index(std::string_view name) {
  if (allows_any_message()) return 0;
  const auto declared_message = std::ranges::find(user_code_->messages, name);
  if (declared_message != user_code_->messages.end()) {
    return static_cast<u32>(declared_message - user_code_->messages.begin());
  }
  std::string quoted_name;
  append_value(quoted_name, name);
  report_violation(
      fmt::format("sends {}, which is not in {}", quoted_name,
                  user_code_->command.empty() ? user_code_->name + "::messages" : "its greeting"));
  return std::nullopt;
}

void UserHost::send(u32 to, std::string_view name, std::string_view bytes) {
  const auto type_index = try_begin_host_call(HostCall::send) ? message_index(name) : std::nullopt;
  if (!type_index) return;
  if (to == settings_.id) {
    const char* const hint =
        " (if the program keeps a node's state in global variables, use --process-per-start)";
    return report_violation(
        fmt::format("sends {} to itself{}", name, user_code_->command.empty() ? "" : hint));
  }
  if (to < 1 || to > settings_.nodes) {
    return report_violation(
        fmt::format("sends {} to node {}, but the ids are 1 to {}", name, to, settings_.nodes));
  }
  if (step_->effects.arena.size() + bytes.size() > kSentBytesPerStepMax) {
    return report_violation(
        fmt::format("sends more than {} MiB in one call", kSentBytesPerStepMax >> 20));
  }
  append_to_transcript("send " + std::to_string(to), name, bytes);
  step_->send(NodeId{to}, [&](wire::Sender sender, std::vector<std::byte>& out) {
    append_user_frame(sender, {.place = *type_index, .name = name, .bytes = bytes}, out);
  });
}

std::optional<StableStorage::Write> UserHost::make_log_write(
    HostCall call, u64 first, std::span<const protocol::Entry> entries) {
  if (!try_begin_host_call(call)) return std::nullopt;
  const u64 last = step_->storage.last_written().value;
  if (first < 1 || first > last + 1) {
    report_violation(
        fmt::format("writes entries from index {} on, but {}", first,
                    first == 0 ? "indexes begin at 1"
                               : fmt::format("the log that it has written ends at {}", last)));
    return std::nullopt;
  }
  append_to_transcript("entries from " + std::to_string(first),
                       "on:", std::to_string(entries.size()));
  StableStorage::Write write{.first = LogIndex{first}};
  if (first_written_index_ == LogIndex{} || write.first < first_written_index_) {
    first_written_index_ = write.first;
  }
  for (const protocol::Entry& entry : entries) {
    write.entries.push_back({Term{entry.term}, entry.command});
  }
  return write;
}

void UserHost::store_vote(u64 term, u32 vote) {
  if (!try_begin_host_call(HostCall::store)) return;
  append_to_transcript("store_vote " + std::to_string(term), std::to_string(vote));
  step_->storage.store({.hard_state = {Term{term}, NodeId{vote}}});
}

u64 UserHost::write_vote(u64 term, u32 vote) {
  if (!try_begin_host_call(HostCall::write)) return next_ignored_write();
  append_to_transcript("write_vote " + std::to_string(term), std::to_string(vote));
  return step_->storage.begin({.hard_state = {Term{term}, NodeId{vote}}});
}

void UserHost::store_entries(u64 first, std::span<const protocol::Entry> entries) {
  auto write = make_log_write(HostCall::store, first, entries);
  if (write) step_->storage.store(*std::move(write));
}

u64 UserHost::write_entries(u64 first, std::span<const protocol::Entry> entries) {
  auto write = make_log_write(HostCall::write, first, entries);
  return write ? step_->storage.begin(*std::move(write)) : next_ignored_write();
}

}  // namespace snowflk::sim
