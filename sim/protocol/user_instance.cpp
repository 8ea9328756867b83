#include "sim/protocol/user_instance.hpp"

#include <fmt/format.h>

#include "core/trace/text.hpp"
#include "sim/base/text/printable.hpp"
#include "sim/base/user/user_hook.hpp"
#include "sim/protocol/node_failure.hpp"
#include "sim/protocol/store_server.hpp"
#include "snowflk/replicated.hpp"

namespace snowflk::sim {

UserInstance::UserInstance(const ProtocolStep& step, u64 entropy, const AnyProtocol& raft)
    : raft_(&raft),
      host_(raft, step.options, entropy),
      first_state_(host_.state()),
      first_storage_(raft.copyable ? nullptr : std::make_shared<StableStorage>(step.storage)) {}

UserInstance::UserInstance(const UserInstance& other)
    : raft_(other.raft_),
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
    std::ignore = server_.release();  // It has stopped within a call, so it must not run again.
    died->sentence += fmt::format(" in {}", place);
    return died;
  }
  if (Finding wrong = host_.objection()) {
    wrong->sentence += fmt::format(", in {}", place);
    return wrong;
  }
  if (!thrown) return finding;
  constexpr std::size_t kShownBytes = 200;
  std::string sentence = fmt::format("throws in {}: ", place);
  trace::append_quoted(sentence, as_bytes(*thrown), kShownBytes);
  return Violation{.property = "no_exception", .sentence = sentence};
}

Finding UserInstance::look(const std::function<Finding(const AnyServer&)>& at) {
  return guarded("status() or entry()", [&] { return at(*server_); });
}

Finding UserInstance::dispatch(const ProtocolStep& step, const UserCall& call) {
  switch (call.kind) {
    case UserCall::Kind::start: {
      if (raft_->store != nullptr) {
        server_ = std::make_unique<StoreServer>(host_, *raft_->store);
        break;
      }
      protocol::Stored stored{.term = step.storage.hard_state().current_term.value,
                              .vote = step.storage.hard_state().voted_for.value};
      for (const StoredEntry& entry : step.storage.log()) {
        stored.log.push_back({.term = entry.term.value, .command = entry.command});
      }
      server_ = raft_->start(host_, stored);
      break;
    }
    case UserCall::Kind::message:
      server_->on_message(host_, static_cast<u32>(call.number), call.name, call.bytes);
      break;
    case UserCall::Kind::timeout:
      host_.end_timer();
      server_->on_timeout(host_);
      break;
    case UserCall::Kind::proposal: server_->on_proposal(host_, call.bytes); break;
    case UserCall::Kind::request:
      dynamic_cast<StoreServer&>(*server_).on_request(call.number, call.bytes);
      break;
    case UserCall::Kind::written:
      if (server_->on_written(host_, call.number)) break;
      return against_interface(
          "began a write that completes later, but has no on_written(Host&, std::uint64_t)");
  }
  return std::nullopt;
}

Finding UserInstance::perform(const ProtocolStep& step, UserCall& call, std::string& printed) {
  const char* const place = call.place(*raft_);
  host_.lend(&step);
  Finding finding = guarded(place, [&]() -> Finding {
    try {
      Finding wrong = dispatch(step, call);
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
  host_.lend(nullptr);
  if (finding) finding->details = last_errors(printed);
  if (finding || raft_->store != nullptr) return finding;
  return look([&](const AnyServer& server) {
    call.status = server.status();
    return Finding{};
  });
}

// The effects and the writes of these calls go nowhere, because the world has had them.
Finding UserInstance::repeat_calls(const ProtocolStep& step) {
  destroy();
  host_.rewind(first_state_);
  StableStorage storage = *first_storage_;
  StoreFront front{.starts = step.front.starts, .requests = step.front.requests};
  std::string printed;
  for (const UserCall& first : calls_.all()) {
    node::EffectsWriter writer;
    node::Effects effects;
    UserCall second = first;
    const Finding finding = perform(
        {first.now, step.options, storage, step.commands, writer, effects, front}, second, printed);
    if (finding) second.answer += finding->sentence + "; ";
    if (!second.has_answer_of(first)) return two_answers(first, second);
  }
  host_.take_first_written();
  return std::nullopt;
}

Finding UserInstance::call(const ProtocolStep& step, UserCall& call, std::string& printed) {
  call.node = step.options.self;
  call.now = step.now;
  const bool is_gone = call.kind != UserCall::Kind::start && (!server_ || server_->is_lost());
  Finding finding = is_gone ? repeat_calls(step) : std::nullopt;
  if (!finding) finding = perform(step, call, printed);
  if (!raft_->copyable) calls_.add(call);
  return finding;
}

}  // namespace snowflk::sim
