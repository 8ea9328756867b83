#include "sim/protocol/user_raft.hpp"

#include <fmt/format.h>

#include "core/trace/text.hpp"
#include "sim/base/user_frame.hpp"
#include "sim/base/user_hook.hpp"
#include "snowflk/replicated.hpp"

namespace snowflk::sim {
namespace {

Violation against_interface(std::string what) {
  return {.property = "interface", .kind = ViolationKind::safety, .sentence = std::move(what)};
}

}  // namespace

template <class Call>
void UserRaft::guarded(const ProtocolStep& step, const char* function, const Call& call) {
  if (finding_) return;
  const UserHook hook{function};
  host_.lend(&step);
  const auto thrown = snowflk::detail::text_thrown_by(call);
  host_.lend(nullptr);
  if (!host_.misuse().empty()) {
    finding_ = against_interface(fmt::format("{}, in {}", host_.misuse(), function));
  } else if (thrown) {
    constexpr std::size_t kShownBytes = 200;
    finding_ = Violation{.property = "no_exception",
                         .kind = ViolationKind::safety,
                         .sentence = fmt::format("throws in {}: ", function)};
    trace::append_quoted(finding_->sentence, as_bytes(*thrown), kShownBytes);
  }
}

UserRaft::UserRaft(const ProtocolStep& step, Incarnation incarnation, u64 entropy,
                   const AnyProtocol& raft)
    : host_(raft, step.options, entropy) {
  protocol::Stored stored{.term = step.storage.hard_state().current_term.value,
                          .vote = step.storage.hard_state().voted_for.value};
  for (const StoredEntry& entry : step.storage.log()) {
    stored.log.push_back({.term = entry.term.value, .command = entry.command});
  }
  guarded(step, "its constructor", [&] { server_ = raft.start(host_, stored); });
  guarded(step, "status() or entry()",
          [&] { finding_ = mirror_.start(step, *server_, incarnation); });
  look(step);
}

UserRaft::UserRaft(const UserRaft& other)
    : host_(other.host_),
      mirror_(other.mirror_),
      reported_(other.reported_),
      finding_(other.finding_),
      server_(other.server_ ? other.server_->copy() : nullptr) {}

void UserRaft::crash() {
  const UserHook hook{"its destructor"};
  server_.reset();
}

void UserRaft::look(const ProtocolStep& step, NodeId from) {
  guarded(step, "status() or entry()",
          [&] { finding_ = mirror_.update(step, *server_, from, host_.take_first_written()); });
}

void UserRaft::on_frame(const ProtocolStep& step, const node::FrameReceived& input) {
  const auto message = user_message_in(input.frame);
  if (!message) {
    return step.emit(node::FrameRejected{.from = input.from, .fault = wire::FrameFault::checksum});
  }
  guarded(step, "on_message()",
          [&] { server_->on_message(host_, input.from.value, message->name, message->bytes); });
  look(step, input.from);
}

void UserRaft::on_deadline(const ProtocolStep& step) {
  guarded(step, "on_timeout()", [&] {
    if (host_.take_timeout()) server_->on_timeout(host_);
  });
  look(step);
}

void UserRaft::propose(const ProtocolStep& step, Bytes command) {
  guarded(step, "on_proposal()", [&] { server_->on_proposal(host_, as_text(command)); });
  look(step);
}

// The events of a step describe the log at its end, so the mirror looks only once.
void UserRaft::settle(const ProtocolStep& step, Registers& /*unused*/) {
  if (reported_ == step.storage.synced_ticket()) return;
  while (reported_ < step.storage.synced_ticket()) {
    reported_ += 1;
    guarded(step, "on_written()", [&] {
      if (server_->on_written(host_, reported_)) return;
      finding_ = against_interface(
          "began a write that completes later, but has no on_written(Host&, std::uint64_t)");
    });
  }
  look(step);
}

}  // namespace snowflk::sim
