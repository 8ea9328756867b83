#include "real/redis/transactions.hpp"

#include <utility>

#include <fmt/format.h>

#include "core/kv/command.hpp"
#include "core/kv/service.hpp"

namespace snowflk::real {
namespace {

constexpr std::string_view kNoTransactionsText = "ERR only the key-value store has transactions";

bool supports_transactions(const Call& call) {
  return call.server.config.service().type() == nullptr;
}

}  // namespace

// Opens the transaction even if unsupported. Otherwise the following commands would run
// individually.
void execute_multi(Call& call) {
  kv::TransactionState& transaction = call.session.transaction;
  if (std::exchange(transaction.is_open, true)) {
    return reply_with_error(call, "ERR MULTI calls can not be nested");
  }
  if (!supports_transactions(call)) {
    transaction.multi_was_rejected = transaction.has_error = true;
    return reply_with_error(call, fmt::format("{}: all commands up to EXEC or DISCARD are refused",
                                              kNoTransactionsText));
  }
  reply_ok(call);
}

void execute_exec(Call& call) {
  Session& session = call.session;
  if (!session.transaction.is_open) return reply_with_error(call, "ERR EXEC without MULTI");
  const kv::TransactionState transaction = std::exchange(session.transaction, {});
  if (transaction.has_error) {
    return reply_with_error(call, "EXECABORT Transaction discarded because of previous errors.");
  }
  const bool may_write = session.user->rights >= Rights::write;
  if (transaction.encoder.writes() && !may_write) {  // A reload revoked the permission.
    return reply_with_error(
        call, abort_transaction(session, "NOPERM this transaction needs write permission"));
  }
  if (transaction.watch_failed) return wire::append_null_array(call.out, session.protocol);
  // Clusters that predate read-only transactions can evaluate TTL in a transaction only through a
  // log entry, so send them the transaction as a write.
  const bool supports_exec_ro = call.server.node.version >= kv::spec_of(kv::Op::exec_ro).since;
  call.is_read_only = !transaction.encoder.writes() && (supports_exec_ro || !may_write);
  transaction.encoder.finish(call.is_read_only ? kv::Op::exec_ro : kv::Op::exec, call.core_command);
}

void execute_discard(Call& call) {
  if (!call.session.transaction.is_open) return reply_with_error(call, "ERR DISCARD without MULTI");
  execute_unwatch(call);
}

void execute_unwatch(Call& call) {
  call.session.transaction = {};
  reply_ok(call);
}

void execute_watch(Call& call) {
  kv::TransactionState& transaction = call.session.transaction;
  if (transaction.is_open) return reply_with_error(call, "ERR WATCH inside MULTI is not allowed");
  if (!supports_transactions(call)) return reply_with_error(call, kNoTransactionsText);
  const auto watch_result = transaction.watch(call.args.subspan(1), call.core_command);
  if (!watch_result) return reply_with_error(call, watch_result.error().text);
  if (call.core_command.empty()) return reply_ok(call);
  call.is_read_only = true;
}

bool on_watch_reply(Session& session, Bytes reply) {
  std::vector<i64> tokens;
  if (const auto view = machine::decode_reply(reply)) {
    view->for_each_item([&](const machine::ReplyValue& item) { tokens.push_back(item.integer); });
  }
  return session.transaction.record_watch_tokens(tokens);
}

std::string abort_transaction(Session& session, std::string_view error) {
  session.transaction = {};
  if (error.starts_with("ERR ")) error.remove_prefix(4);
  return fmt::format("EXECABORT Transaction discarded because of: {}", error);
}

}  // namespace snowflk::real
