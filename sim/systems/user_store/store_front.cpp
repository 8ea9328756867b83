#include "sim/systems/user_store/store_front.hpp"

#include "core/kv/command.hpp"
#include "sim/clients/not_done.hpp"

namespace snowflk::sim {

std::optional<stores::Request> store_request_in(Bytes command) {
  if (const auto plain = register_call_in(command)) {
    return stores::Request{
        .operation = plain->value ? stores::Operation::write : stores::Operation::read,
        .key = std::string{plain->key},
        .value = std::string{plain->value.value_or("")}};
  }
  const auto view = kv::decode_command(command);
  if (!view || view->op() != kv::Op::set || view->flags() != kv::kIfEqual) return std::nullopt;
  return stores::Request{.operation = stores::Operation::cas,
                         .key = std::string{as_text(view->first().key)},
                         .value = std::string{as_text(view->first().value)},
                         .expected = std::string{as_text(view->second().value)}};
}

u64 StoreObservedState::add_request(NodeId self, Registers::Requester asker) {
  static_assert(kNodesMax < 10);
  const u64 id = ++requests * 10 + self.value;
  askers[id] = asker;
  return id;
}

void StoreObservedState::reply(const LightStep& step, u64 request, const stores::Result& result) {
  const auto asker = askers.extract(request);
  if (!asker) return;
  step.writer.reply(step.effects, asker.mapped().client, asker.mapped().request,
                    [&](std::vector<std::byte>& out) {
                      machine::ReplyWriter answer{out};
                      if (const auto* value = std::get_if<std::string>(&result)) {
                        return answer.bulk(as_bytes(*value));
                      }
                      result == stores::Result{true} ? answer.ok() : answer.nil();
                    });
}

void StoreObservedState::refuse(const LightStep& step, u64 request, NodeId other) {
  if (const auto asker = askers.extract(request)) {
    Registers::refuse(step, asker.mapped(), not_done_text(other));
  }
}

}  // namespace snowflk::sim
