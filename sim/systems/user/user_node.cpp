#include "sim/systems/user/user_node.hpp"

#include <fmt/format.h>

#include "sim/base/text/node_names.hpp"
#include "sim/base/text/printable.hpp"
#include "sim/base/user/user_frame.hpp"
#include "sim/base/user/watchdog.hpp"
#include "sim/engine/world/world.hpp"
#include "sim/systems/user/fault_model.hpp"
#include "snowflk/replicated.hpp"

namespace snowflk::sim {

void UserNode::start(const InMemoryStep& step, Incarnation /*incarnation*/, u64 entropy) {
  instance_.emplace(step, entropy, *user_code_);
  last_reported_write_ = 0;
  failure_.reset();
  call(step, {.kind = UserCall::Kind::start});
}

void UserNode::crash(const Host& host, Unsynced unsynced, CrashTriggers& triggers) {
  InMemoryNode::crash(host, unsynced, triggers);
  step_progress_counter() = step_progress_counter() + 1;  // The user's destructor may hang.
  if (instance_) instance_->destroy();
  step_progress_counter() = step_progress_counter() + 1;
  // A crash trigger armed earlier could now take down more nodes than the fault model allows.
  const auto nodes = static_cast<u32>(options().voters.size());
  if (nodes_down_max(fault_model_of(*user_code_), nodes) < nodes) triggers.disarm_random_triggers();
}

NodeTraits UserNode::traits() const {
  return {.may_restart = fault_model_of(*user_code_).restarts};
}

void UserNode::before_step(World& world) {
  partial_step_ = {world, options().self, fault_model_of(*user_code_).partial_steps};
}

void UserNode::step(const node::Now& now, const node::Input& input, node::Effects& effects) {
  calls_.clear();
  captured_output_.clear();
  InMemoryNode::step(now, input, effects);
}

void UserNode::call(const InMemoryStep& step, UserCall call) {
  if (failure_) return;
  std::string printed;
  failure_ =
      instance_->call(*this, step, partial_step_, calls_.emplace_back(std::move(call)), printed);
  captured_output_ += printed;
}

void UserNode::inspect(const std::function<Finding(const AnyServer&)>& reader) {
  if (!failure_) failure_ = instance_->inspect_server(reader);
}

void UserNode::on_frame(const InMemoryStep& step, const node::FrameReceived& input) {
  const auto message = parse_user_message(input.frame);
  if (!message) {
    return step.emit(node::FrameRejected{.from = input.from, .fault = wire::FrameFault::checksum});
  }
  call(step, {.kind = UserCall::Kind::message,
              .number = input.from.value,
              .name = user_code_->messages.at(message->place),
              .bytes = std::string{message->bytes}});
  after_callbacks(step, input.from);
}

void UserNode::on_deadline(const InMemoryStep& step) {
  if (step.now < user_host().state().deadline) return;
  call(step, {.kind = UserCall::Kind::timeout});
  after_callbacks(step, {});
}

Instant UserNode::finish_step(const InMemoryStep& step) {
  const u64 previously_reported = last_reported_write_;
  while (last_reported_write_ < step.storage.synced_ticket()) {
    call(step, {.kind = UserCall::Kind::written, .number = ++last_reported_write_});
  }
  // Call after_callbacks() only once, because a step's events must describe the final log.
  if (previously_reported != step.storage.synced_ticket()) after_callbacks(step, {});
  return user_host().state().deadline;
}

void UserNode::after_step(World& world, const node::Effects& effects) {
  // Detect message storms: if each message triggers several more, memory would run out.
  constexpr std::size_t kScheduledEventsMax = 100'000;
  partial_step_.finish();
  Finding finding = failure_;
  if (!finding && !calls_.empty()) finding = input_budget_.charge(world, calls_.front());
  if (!finding && world.schedule().size() > kScheduledEventsMax && !effects.sends.empty()) {
    finding = violation_of("message_storm",
                           fmt::format("sends {}, while {} messages are in flight",
                                       frame_name(effects.sends[0].frame), kScheduledEventsMax));
  }
  if (!finding) return;
  finding->sentence = fmt::format("node {} {} (at {})", shown_number(options().self),
                                  finding->sentence, text_of(Instant{world.now().value}));
  world.report(*finding);
}

void mark_user_properties_checked(const StepView& view) {
  view.mark_property_checked("message_storm");
  view.mark_property_checked("interface");
  view.mark_property_checked("no_exception");
}

void UserNode::walk(state::Visitor& visitor) const {
  walk_with_core(visitor, false);  // `false` is a placeholder for the absent Raft core.
  if (!instance_) return;
  walk_reported_state(visitor);
  state::walk_member<true>(visitor, "host", instance_->host().state());
}

StepNotes UserNode::notes(const StepRecord& record) const {
  if (!record.stepped) return {};
  return {.printed = printable_lines(captured_output_),
          .failure = failure_ ? failure_->sentence : ""};
}

std::optional<std::string> UserNode::describe_message(Bytes frame) const {
  constexpr std::size_t kBytesMax = 300;
  const auto message = parse_user_message(frame);
  if (!message) return std::nullopt;
  const UserHook hook{"describe()"};
  std::string text;
  const auto exception_text = snowflk::detail::text_thrown_by(
      [&] { text = user_code_->describe(message->name, message->bytes); });
  return printable(exception_text ? "describe() throws: " + *exception_text : text, kBytesMax);
}

}  // namespace snowflk::sim
