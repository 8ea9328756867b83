#include "tools/cli/server/step_sampler.hpp"

#include <linux/sockios.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include <fmt/format.h>

#include "sim/base/text/command_text.hpp"
#include "sim/report/page/event_text.hpp"
#include "sim/report/page/messages.hpp"
#include "sim/report/page/node_facts.hpp"
#include "sim/report/story/actor.hpp"
#include "sim/report/story/phrases.hpp"
#include "sim/systems/full/node/full_node.hpp"

namespace snowflk::host::cli {
namespace {

using sim::page::EventImportance;

constexpr Duration kFrameSampleInterval = milliseconds(700);
constexpr Duration kStateBudgetInterval = milliseconds(100);
constexpr u32 kStateSamplesPerInterval = 100;
/// State-only samples may fill this much of the socket buffer. The rest is reserved for events.
constexpr int kStateQueueBytes = 100'000;

void add_clause(std::string& text, std::string_view clause) {
  if (!text.empty() && !clause.empty()) text += "; ";
  text += clause;
}

template <class Module, class... EventTypes>
bool is_one_of(const node::Event& event) {
  const auto* module_event = std::get_if<Module>(&event);
  return module_event != nullptr && (std::holds_alternative<EventTypes>(*module_event) || ...);
}

bool is_banner_event(const node::Event& event) {
  return is_one_of<bitcask::Event, bitcask::CorruptionFound>(event) ||
         is_one_of<node::NodeEvent, node::RepairDataReceived, node::RebuildSnapshotRequested,
                   node::Repaired, node::SnapshotReceived>(event);
}

/// Describes a step's events. Log appends are only flagged, because a busy node has too many.
struct StepDescription {
  std::string text;
  std::string banner_text;
  bool has_log_append = false;
};

StepDescription describe_step_events(const node::Node& node, const node::Effects& effects) {
  const sim::story::Actor actor{.node = node.options().self,
                                .term = {},
                                .raft = sim::view_of(node.raft()),
                                .core = node.raft(),
                                .state_differs = sim::status_of(node).state_differs};
  StepDescription description;
  for (const node::Event& event : effects.events) {
    if (is_one_of<raft::Event, raft::EntriesAppended>(event)) {
      description.has_log_append = true;
    } else if (node.raft() != nullptr || !is_one_of<node::NodeEvent, node::Started>(event)) {
      const std::string phrase = sim::story::phrase(event, actor, effects.events);
      add_clause(description.text, phrase);
      if (is_banner_event(event)) add_clause(description.banner_text, phrase);
    }
  }
  return description;
}

std::string describe_last_entry(const node::Node& node, const raft::Log& log) {
  const LogIndex last = log.last_index();
  const std::string text = fmt::format("appends entry {}", last.value);
  const bool is_command =
      last >= log.first_index() && log.entry(last).kind == raft::EntryKind::command;
  const auto payload = is_command ? node.store().payload(last) : std::nullopt;
  return payload ? text + ": " + sim::format_payload(node.options().type, *payload) : text;
}

void add_log_terms_to_sample(const raft::Log& log, Sample& sample) {
  for (LogIndex last = log.last_index();
       last >= log.first_index() && sample.term_count < sample.terms.size();) {
    const Term term = log.term_at(last);
    const LogIndex before = log.agreement_bound(last, Term{term.value - 1});
    sample.terms[sample.term_count++] = {.first = static_cast<u32>(before.value + 1),
                                         .term = static_cast<u32>(term.value)};
    last = before;
  }
}

void add_files(const node::Node& node, Sample& sample) {
  for (const bitcask::FoundFile& found : node.files()) {
    if (sample.file_count < sample.files.size()) sample.files[sample.file_count++] = found.file;
  }
}

}  // namespace

real::Result<void> StepSampler::open() {
  int type = 0;
  socklen_t size = sizeof type;
  if (::getsockopt(socket_, SOL_SOCKET, SO_TYPE, &type, &size) != 0 || type != SOCK_SEQPACKET) {
    return real::permanent_failure(
        fmt::format("{} is only for the nodes that a demo starts", kSamplesFlag));
  }
  return next_ ? next_->open() : real::Result<void>{};
}

void StepSampler::before(const node::Node& node, const node::Now& now, const node::Input& input) {
  if (next_) next_->before(node, now, input);
  now_ = now.monotonic;
  const auto* frame = std::get_if<node::FrameReceived>(&input);
  frame_ = frame == nullptr ? node::FrameReceived{} : *frame;
}

bool StepSampler::should_sample_frame(const sim::page::Event& event, bool had_effect) {
  Instant& next = next_frame_at_[{event.peer, event.message, event.answer, event.entries > 0,
                                  had_effect && event.answer != sim::page::Answer::none}];
  if (now_ < next) return false;
  next = now_ + kFrameSampleInterval;
  return true;
}

bool StepSampler::should_sample_state() {
  if (now_ >= budget_resets_at_) {
    budget_resets_at_ = now_ + kStateBudgetInterval;
    budget_ = kStateSamplesPerInterval;
  }
  if (budget_ == 0) return false;
  budget_ -= 1;
  int queued_bytes = 0;
  return ::ioctl(socket_, SIOCOUTQ, &queued_bytes) == 0 && queued_bytes < kStateQueueBytes;
}

void StepSampler::after_step(const node::Node& node, const node::Effects& effects) {
  if (next_) next_->after_step(node, effects);
  const StepDescription description = describe_step_events(node, effects);
  const bool had_effect = !effects.events.empty();
  sim::page::Event event{.weight = description.text.empty() ? EventImportance::routine
                                                            : EventImportance::notable};
  if (!frame_.from.nobody() && !sim::page::is_background_message(frame_.frame)) {
    sim::page::Event arrival{
        .peer = static_cast<u8>(frame_.from.value),
        .weight = had_effect ? EventImportance::notable : EventImportance::quiet};
    sim::page::read_message(frame_.frame, arrival);
    if (should_sample_frame(arrival, had_effect) || !description.text.empty()) {
      event = std::move(arrival);
      event.text = sim::page::frame_text(frame_.from, frame_.frame);
    }
  }
  const raft::Raft* raft = node.raft();
  const bool has_election_timer = raft != nullptr && raft->role() != raft::Role::leader;
  const Instant election_deadline = has_election_timer ? raft->deadline() : kNever;
  const bool is_refusing_phase = node.phase() == node::Phase::refusing;
  const sim::page::NodeDisplayState row = sim::page::display_state_of(
      raft, sim::status_of(node),
      is_refusing_phase ? sim::story::DisplayRole::refusing : sim::display_role_of_node(node));
  const bool role_changed = last_sample_.node == 0 || row.standing != last_sample_.row.standing;
  const Instant lease = sim::page::lease_end(raft, now_);
  const bool state_changed = row != last_sample_.row || lease != last_sample_.lease ||
                             election_deadline != last_sample_.election_deadline;
  if (event.weight == EventImportance::routine && !role_changed &&
      !(state_changed && should_sample_state())) {
    return;
  }

  add_clause(event.text, description.text);
  if (description.has_log_append && raft != nullptr) {
    add_clause(event.text, describe_last_entry(node, raft->log()));
  }
  last_sample_ = {.at = now_,
                  .election_deadline = election_deadline,
                  .lease = lease,
                  .row = row,
                  .node = static_cast<u8>(node.options().self.value),
                  .peer = event.peer,
                  .message = event.message,
                  .answer = event.answer,
                  .entries = event.entries,
                  .weight = event.weight};
  event.text.copy(last_sample_.text.data(), last_sample_.text.size() - 1);
  description.banner_text.copy(last_sample_.banner_text.data(),
                               last_sample_.banner_text.size() - 1);
  if (raft != nullptr) {
    add_log_terms_to_sample(raft->log(), last_sample_);
    add_files(node, last_sample_);
  }
  ::send(socket_, &last_sample_, sizeof last_sample_, MSG_DONTWAIT | MSG_NOSIGNAL);
}

}  // namespace snowflk::host::cli
