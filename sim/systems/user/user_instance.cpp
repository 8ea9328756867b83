#include "sim/systems/user/user_instance.hpp"

#include <fmt/format.h>

#include "core/trace/text.hpp"
#include "sim/base/text/printable.hpp"
#include "sim/base/user/node_failure.hpp"
#include "sim/base/user/user_frame.hpp"
#include "sim/base/user/watchdog.hpp"
#include "sim/base/user_program.hpp"
#include "snowflk/replicated.hpp"

namespace snowflk::sim {
namespace {

/// Names a callback for error messages, in terms of a C++ class or of an external program.
const char* name_of_call(UserCall::Kind kind, const AnyProtocol& code) {
  constexpr std::array kClassCallbackNames{"its constructor", "on_message()", "on_timeout()",
                                           "on_proposal()",   "on_written()", "on_request()"};
  constexpr std::array kProgramCallbackNames{"its answer to start",     "its answer to a message",
                                             "its answer to a timeout", "its answer to a proposal",
                                             "its answer to written",   "its answer to a request"};
  if (kind == UserCall::Kind::timeout && code.store != nullptr) {
    // The timer of a Maelstrom node may only continue the handler of a message.
    if (allows_any_message(custom_message_names(&code))) {
      return "a thread that slept or was delayed";
    }
    return code.command.empty() ? "on_timer()" : "its answer to a timer";
  }
  return (code.command.empty() ? kClassCallbackNames
                               : kProgramCallbackNames)[static_cast<std::size_t>(kind)];
}

}  // namespace

UserInstance::UserInstance(const InMemoryStep& step, u64 entropy, const AnyProtocol& code)
    : user_code_(&code),
      host_(code, step.options, entropy),
      initial_state_(host_.state()),
      initial_storage_(code.copyable ? nullptr : std::make_shared<StableStorage>(step.storage)) {}

UserInstance::UserInstance(const UserInstance& other)
    : user_code_(other.user_code_),
      host_(other.host_),
      server_(other.server_ && user_code_->copyable ? other.server_->copy() : nullptr),
      initial_state_(other.initial_state_),
      initial_storage_(other.initial_storage_),
      calls_(other.calls_) {}

void UserInstance::destroy() {
  const UserHook hook{"its destructor"};
  server_.reset();
}

template <class Call>
Finding UserInstance::run_guarded(const char* callback_name, const Call& call) {
  const UserHook hook{callback_name};
  Finding finding;
  std::optional<std::string> exception_text;
  const auto attempt = [&] {
    exception_text = snowflk::detail::text_thrown_by([&] { finding = call(); });
  };
  if (call_guard() == nullptr) {
    attempt();
  } else if (Finding crash_finding = call_guard()(std::cref(attempt))) {
    std::ignore = server_.release();  // Leak the object: it was interrupted mid-call.
    crash_finding->sentence += fmt::format(" in {}", callback_name);
    return crash_finding;
  }
  if (Finding call_violation = host_.first_violation()) {
    call_violation->sentence += fmt::format(", in {}", callback_name);
    return call_violation;
  }
  if (!exception_text) return finding;
  constexpr std::size_t kShownBytes = 200;
  std::string sentence = fmt::format("throws in {}: ", callback_name);
  trace::append_quoted(sentence, as_bytes(*exception_text), kShownBytes);
  return violation_of("no_exception", sentence);
}

Finding UserInstance::inspect_server(const std::function<Finding(const AnyServer&)>& inspector) {
  return run_guarded("status() or entry()", [&] { return inspector(*server_); });
}

Finding UserInstance::dispatch(UserBinding& binding, const UserCall& call) {
  switch (call.kind) {
    case UserCall::Kind::start: server_ = binding.start_server(host_); break;
    case UserCall::Kind::message:
      server_->on_message(host_, static_cast<u32>(call.number), call.name, call.bytes);
      break;
    case UserCall::Kind::timeout:
      host_.clear_deadline();
      server_->on_timeout(host_);
      break;
    case UserCall::Kind::proposal:
    case UserCall::Kind::request: binding.submit(*server_, host_, call); break;
    case UserCall::Kind::written:
      if (server_->on_written(host_, call.number)) break;
      return interface_violation(
          "began a write that completes later, but has no on_written(Host&, std::uint64_t)");
  }
  return std::nullopt;
}

Finding UserInstance::execute_call(UserBinding& binding, const InMemoryStep& step,
                                   PartialStep* partial, UserCall& call, std::string& printed) {
  const char* const callback_name = name_of_call(call.kind, *user_code_);
  host_.attach_step(&step, partial);
  Finding finding = run_guarded(callback_name, [&]() -> Finding {
    try {
      Finding call_violation = dispatch(binding, call);
      printed = server_->printed();
      return call_violation;
    } catch (NodeFailure& failure) {
      printed = failure.printed;
      failure.violation.sentence += fmt::format(", in {}", callback_name);
      return failure.violation;
    }
  });
  call.answer = host_.answer();
  call.deadline = host_.state().deadline;
  host_.attach_step(nullptr);
  if (finding) finding->details += format_stderr_tail(printed);
  if (finding) return finding;
  return inspect_server([&](const AnyServer& server) {
    binding.read_status(server, call);
    return Finding{};
  });
}

// The effects of replayed calls are discarded, because the world has already applied them.
Finding UserInstance::replay_recorded_calls(UserBinding& binding, const InMemoryStep& step) {
  destroy();
  host_.rewind(initial_state_);
  StableStorage storage = *initial_storage_;
  std::string printed;
  for (const UserCall& original : calls_.all()) {
    node::EffectsWriter writer;
    node::Effects effects;
    UserCall replayed = original;
    const Finding finding =
        execute_call(binding, {original.now, step.options, storage, step.commands, writer, effects},
                     nullptr, replayed, printed);
    if (finding) replayed.answer += finding->sentence + "; ";
    if (!replayed.has_same_output(original)) return nondeterministic_output(original, replayed);
  }
  host_.take_first_written_index();
  return std::nullopt;
}

Finding UserInstance::rebuild(UserBinding& binding, const InMemoryStep& step) {
  return binding.replay_without_side_effects([&] { return replay_recorded_calls(binding, step); });
}

Finding UserInstance::call(UserBinding& binding, const InMemoryStep& step, PartialStep& partial,
                           UserCall& call, std::string& printed) {
  call.node = step.options.self;
  call.now = step.now;
  const bool needs_rebuild = call.kind != UserCall::Kind::start && (!server_ || server_->is_lost());
  Finding finding = needs_rebuild ? rebuild(binding, step) : std::nullopt;
  if (!finding) finding = execute_call(binding, step, &partial, call, printed);
  call.effects_in_step = partial.calls();
  if (!user_code_->copyable) calls_.add(call);
  return finding;
}

}  // namespace snowflk::sim
