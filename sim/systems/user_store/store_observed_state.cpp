#include "sim/systems/user_store/store_observed_state.hpp"

#include "core/kv/command.hpp"
#include "sim/engine/clients/workload.hpp"

namespace snowflk::sim {

std::optional<stores::Request> parse_store_request(Bytes command) {
  if (const std::string_view text = as_text(command); text.starts_with(kOpaqueCommandPrefix)) {
    return stores::Request{.value = std::string{text.substr(kOpaqueCommandPrefix.size())}};
  }
  if (const auto register_call = parse_register_call(command)) {
    return stores::Request{
        .operation = register_call->value ? stores::Operation::write : stores::Operation::read,
        .key = std::string{register_call->key},
        .value = std::string{register_call->value.value_or("")}};
  }
  const auto view = kv::decode_command(command);
  if (!view || view->op() != kv::Op::set || view->flags() != kv::kIfEqual) return std::nullopt;
  return stores::Request{.operation = stores::Operation::cas,
                         .key = std::string{as_text(view->first().key)},
                         .value = std::string{as_text(view->first().value)},
                         .expected = std::string{as_text(view->second().value)}};
}

u64 StoreObservedState::add_request(const InMemoryStep& step,
                                    RegisterStateMachine::Requester requester) {
  const u64 stride = request_id_stride(static_cast<u32>(step.options.voters.size()));
  const u64 id = ++received_request_count * stride + step.options.self.value;
  pending_requesters[id] = requester;
  return id;
}

void StoreObservedState::reply(const InMemoryStep& step, const stores::Request& request,
                               const stores::Result& result) {
  const auto requester = pending_requesters.extract(request.id);
  if (!requester) return;
  step.writer.reply(step.effects, requester.mapped().client, requester.mapped().request,
                    [&](std::vector<std::byte>& out) {
                      machine::ReplyWriter reply_writer{out};
                      if (const auto* value = std::get_if<std::string>(&result)) {
                        if (!is_opaque(request)) return reply_writer.bulk(as_bytes(*value));
                        if (!value->starts_with(kUnknownOutcomePrefix)) {
                          return reply_writer.simple(*value);
                        }
                        return reply_writer.error(machine::ErrorKind::unknown, *value);
                      }
                      result == stores::Result{true} ? reply_writer.ok() : reply_writer.nil();
                    });
}

void StoreObservedState::refuse(const InMemoryStep& step, u64 request, NodeId suggested_node) {
  if (const auto requester = pending_requesters.extract(request)) {
    RegisterStateMachine::refuse(step, requester.mapped(), not_done_error_text(suggested_node));
  }
}

}  // namespace snowflk::sim
