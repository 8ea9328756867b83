#include "sim/systems/user/user_instance.hpp"

#include <fmt/format.h>

#include "core/trace/text.hpp"
#include "sim/base/text/printable.hpp"
#include "sim/base/user/node_failure.hpp"
#include "sim/base/user/user_hook.hpp"
#include "snowflk/replicated.hpp"

namespace snowflk::sim {
namespace {

/// Names a callback for error messages, in terms of a C++ class or of an external program.
const char* name_of_call(UserCall::Kind kind, const AnyProtocol& code) {
  constexpr std::array kOfClass{"its constructor", "on_message()", "on_timeout()",
                                "on_proposal()",   "on_written()", "on_request()"};
  constexpr std::array kOfProgram{"its answer to start",     "its answer to a message",
                                  "its answer to a timeout", "its answer to a proposal",
                                  "its answer to written",   "its answer to a request"};
  if (kind == UserCall::Kind::timeout && code.store != nullptr) {
    return code.command.empty() ? "on_timer()" : "its answer to a timer";
  }
  return (code.command.empty() ? kOfClass : kOfProgram)[static_cast<std::size_t>(kind)];
}

}  // namespace

UserInstance::UserInstance(const LightStep& step, u64 entropy, const AnyProtocol& code)
    : code_(&code),
      host_(code, step.options, entropy),
      first_state_(host_.state()),
      first_storage_(code.copyable ? nullptr : std::make_shared<StableStorage>(step.storage)) {}

UserInstance::UserInstance(const UserInstance& other)
    : code_(other.code_),
      host_(other.host_),
      server_(other.server_ ? other.server_->copy() : nullptr),
      first_state_(other.first_state_),
      first_storage_(other.first_storage_),
      calls_(other.calls_) {}

void UserInstance::destroy() {
  const UserHook hook{"its destructor"};
  server_.reset();
}

template <class Call>
Finding UserInstance::guarded(const char* place, const Call& call) {
  const UserHook hook{place};
  Finding finding;
  std::optional<std::string> thrown;
  const auto attempt = [&] { thrown = snowflk::detail::text_thrown_by([&] { finding = call(); }); };
  if (call_guard() == nullptr) {
    attempt();
  } else if (Finding died = call_guard()(std::cref(attempt))) {
    std::ignore = server_.release();  // Leak the object: it was interrupted mid-call.
    died->sentence += fmt::format(" in {}", place);
    return died;
  }
  if (Finding wrong = host_.first_violation()) {
    wrong->sentence += fmt::format(", in {}", place);
    return wrong;
  }
  if (!thrown) return finding;
  constexpr std::size_t kShownBytes = 200;
  std::string sentence = fmt::format("throws in {}: ", place);
  trace::append_quoted(sentence, as_bytes(*thrown), kShownBytes);
  return violation_of("no_exception", sentence);
}

Finding UserInstance::look(const std::function<Finding(const AnyServer&)>& at) {
  return guarded("status() or entry()", [&] { return at(*server_); });
}

Finding UserInstance::dispatch(UserBinding& binding, const UserCall& call) {
  switch (call.kind) {
    case UserCall::Kind::start: server_ = binding.start_server(host_); break;
    case UserCall::Kind::message:
      server_->on_message(host_, static_cast<u32>(call.number), call.name, call.bytes);
      break;
    case UserCall::Kind::timeout:
      host_.end_timer();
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

Finding UserInstance::perform(UserBinding& binding, const LightStep& step, UserCall& call,
                              std::string& printed) {
  const char* const place = name_of_call(call.kind, *code_);
  host_.attach_step(&step);
  Finding finding = guarded(place, [&]() -> Finding {
    try {
      Finding wrong = dispatch(binding, call);
      printed = server_->printed();
      return wrong;
    } catch (NodeFailure& failure) {
      printed = failure.printed;
      failure.violation.sentence += fmt::format(", in {}", place);
      return failure.violation;
    }
  });
  call.answer = host_.answer();
  call.deadline = host_.state().deadline;
  host_.attach_step(nullptr);
  if (finding) finding->details = last_errors(printed);
  if (finding) return finding;
  return look([&](const AnyServer& server) {
    binding.read_status(server, call);
    return Finding{};
  });
}

// The effects of replayed calls are discarded, because the world has already applied them.
Finding UserInstance::repeat_calls(UserBinding& binding, const LightStep& step) {
  destroy();
  host_.rewind(first_state_);
  StableStorage storage = *first_storage_;
  std::string printed;
  for (const UserCall& first : calls_.all()) {
    node::EffectsWriter writer;
    node::Effects effects;
    UserCall second = first;
    const Finding finding =
        perform(binding, {first.now, step.options, storage, step.commands, writer, effects}, second,
                printed);
    if (finding) second.answer += finding->sentence + "; ";
    if (!second.has_same_output(first)) return nondeterministic_output(first, second);
  }
  host_.take_first_written();
  return std::nullopt;
}

Finding UserInstance::call(UserBinding& binding, const LightStep& step, UserCall& call,
                           std::string& printed) {
  call.node = step.options.self;
  call.now = step.now;
  const bool is_gone = call.kind != UserCall::Kind::start && (!server_ || server_->is_lost());
  Finding finding =
      is_gone ? binding.while_repeating([&] { return repeat_calls(binding, step); }) : std::nullopt;
  if (!finding) finding = perform(binding, step, call, printed);
  if (!code_->copyable) calls_.add(call);
  return finding;
}

}  // namespace snowflk::sim
