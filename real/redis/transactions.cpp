#include "real/redis/transactions.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>

#include "core/kv/command.hpp"
#include "core/kv/service.hpp"

namespace snowflk::real {
namespace {

constexpr std::size_t kWatchedBytesMax = 1 << 20;
constexpr std::size_t kBytesPerWatch = 64;  // besides its key
constexpr std::string_view kNoTransactionsText = "ERR only the key-value store has transactions";

bool has_transactions(const Call& call) { return call.server.config.service().type() == nullptr; }

}  // namespace

// If only MULTI were refused, the commands behind it would take effect one by one.
void carry_out_multi(Call& call) {
  Transaction& transaction = call.session.transaction;
  if (std::exchange(transaction.is_open, true)) {
    return answer_error(call, "ERR MULTI calls can not be nested");
  }
  if (!has_transactions(call)) {
    transaction.is_refused = transaction.has_error = true;
    return answer_error(call, fmt::format("{}: all commands up to EXEC or DISCARD are refused",
                                          kNoTransactionsText));
  }
  answer_ok(call);
}

void carry_out_exec(Call& call) {
  Session& session = call.session;
  if (!session.transaction.is_open) return answer_error(call, "ERR EXEC without MULTI");
  const Transaction transaction = std::exchange(session.transaction, {});
  if (transaction.has_error) {
    return answer_error(call, "EXECABORT Transaction discarded because of previous errors.");
  }
  const bool may_write = session.user->rights >= Rights::write;
  if (transaction.encoder.writes() && !may_write) {  // A reload has taken the right.
    return answer_error(
        call, abort_transaction(session, "NOPERM a transaction needs the right to write"));
  }
  if (transaction.lacks_watch) return wire::append_null_array(call.out, session.protocol);
  // An older leader can answer a TTL in a transaction only by an entry.
  const bool is_known = call.server.node.version >= kv::spec_of(kv::Op::exec_ro).since;
  call.only_reads = !transaction.encoder.writes() && (is_known || !may_write);
  transaction.encoder.finish(call.only_reads ? kv::Op::exec_ro : kv::Op::exec, call.for_core);
}

void carry_out_discard(Call& call) {
  if (!call.session.transaction.is_open) return answer_error(call, "ERR DISCARD without MULTI");
  carry_out_unwatch(call);
}

void carry_out_unwatch(Call& call) {
  call.session.transaction = {};
  answer_ok(call);
}

void carry_out_watch(Call& call) {
  Transaction& transaction = call.session.transaction;
  if (transaction.is_open) return answer_error(call, "ERR WATCH inside MULTI is not allowed");
  if (!has_transactions(call)) return answer_error(call, kNoTransactionsText);
  const auto refuse = [&](std::string_view error) {
    transaction.lacks_watch = true;
    answer_error(call, error);
  };
  std::vector<Bytes> words{as_bytes("snowflk.watch")};
  std::size_t bytes = transaction.watched_bytes;
  for (const Bytes key : call.args.subspan(1)) {
    if (transaction.watched.contains(as_text(key))) continue;  // Its first WATCH counts.
    words.push_back(key);
    bytes += kBytesPerWatch + key.size();
  }
  if (words.size() == 1) return answer_ok(call);
  if (bytes > kWatchedBytesMax) {
    return refuse(
        fmt::format("ERR too many watched keys (the limit is {} bytes, with {} for each key)",
                    kWatchedBytesMax, kBytesPerWatch));
  }
  if (const auto op = kv::encode_command(words, call.for_core); !op) return refuse(op.error().text);
  call.only_reads = true;
  transaction.watched_bytes = bytes;
  for (const Bytes key : std::span{words}.subspan(1)) {
    transaction.awaited.emplace_back(as_text(key));
  }
}

bool take_watch_reply(Session& session, Bytes reply) {
  Transaction& transaction = session.transaction;
  const std::vector<std::string> keys = std::exchange(transaction.awaited, {});
  std::vector<i64> tokens;
  if (const auto view = machine::decode_reply(reply)) {
    view->for_each_item([&](const machine::ReplyValue& item) { tokens.push_back(item.integer); });
  }
  bool is_good = tokens.size() == keys.size();
  for (std::size_t at = 0; is_good && at < keys.size(); ++at) {
    is_good = transaction.encoder.add_unchanged(as_bytes(keys[at]), tokens[at]).has_value();
    transaction.watched.insert(keys[at]);
  }
  if (!is_good) transaction.lacks_watch = true;
  return is_good;
}

bool is_queued(const Session& session, const kv::CommandSpec& spec) {
  if (!session.transaction.is_open) return false;
  constexpr auto kAtOnce =
      std::to_array<std::string_view>({"multi", "exec", "discard", "watch", "reset", "quit"});
  return (spec.flags & kv::kConnection) == 0 || std::ranges::count(kAtOnce, spec.name) == 0;
}

std::optional<std::string> queue(Session& session, std::span<const Bytes> args) {
  Transaction& transaction = session.transaction;
  if (transaction.is_refused) {
    return "ERR not carried out: MULTI was refused. Send EXEC or DISCARD to go on";
  }
  if (const auto added = transaction.encoder.add(args); !added) return added.error().text;
  transaction.commands += 1;
  return std::nullopt;
}

std::string abort_transaction(Session& session, std::string_view error) {
  session.transaction = {};
  if (error.starts_with("ERR ")) error.remove_prefix(4);
  return fmt::format("EXECABORT Transaction discarded because of: {}", error);
}

}  // namespace snowflk::real
