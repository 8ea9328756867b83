#include "real/redis/transactions.hpp"

#include "core/kv/command_table.hpp"

namespace snowflk::real {

std::optional<std::string_view> refuse_transaction(Session& session, std::span<const Bytes> args) {
  using kv::is_word;
  const Bytes command = args[0];
  const bool before = session.in_transaction;
  if (args.size() > 1) {  // The transaction goes on, as in Redis.
    if (is_word(command, "multi")) return "ERR wrong number of arguments for 'multi' command";
    if (is_word(command, "exec")) return "ERR wrong number of arguments for 'exec' command";
    if (is_word(command, "discard")) return "ERR wrong number of arguments for 'discard' command";
  }
  if (is_word(command, "multi")) {
    session.in_transaction = true;
    if (before) return "ERR MULTI calls can not be nested";
    return "ERR transactions are not supported yet: all commands up to EXEC or DISCARD are refused";
  }
  if (is_word(command, "exec")) {
    session.in_transaction = false;
    if (!before) return "ERR EXEC without MULTI";
    return "EXECABORT Transaction discarded because of previous errors.";
  }
  if (is_word(command, "discard")) {
    session.in_transaction = false;
    return before ? "" : "ERR DISCARD without MULTI";
  }
  if (is_word(command, "reset") || is_word(command, "quit")) session.in_transaction = false;
  if (!session.in_transaction) return std::nullopt;
  return "ERR not carried out: MULTI was refused. Send EXEC or DISCARD to go on";
}

bool is_of_transaction(Bytes command) {
  return kv::is_word(command, "multi") || kv::is_word(command, "exec") ||
         kv::is_word(command, "discard");
}

}  // namespace snowflk::real
