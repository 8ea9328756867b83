// The Redis command table, with name lookup and arity checks.
#include "core/kv/command_table.hpp"

#include <algorithm>
#include <array>

#include "core/base/assert.hpp"
#include "core/kv/arg_parsers.hpp"
#include "core/kv/synopsis.hpp"

namespace snowflk::kv {
namespace {

constexpr u16 kServerCommandFlags =
    kHandledByServer | kAllowedWithoutLeader | kAllowedWhileLoading | kFastCommand;

/// Derives the arity, the read/write flag and the key positions from the synopsis and the op.
constexpr CommandSpec with_derived_fields(CommandSpec spec) {
  spec.arity = arity_of(spec.synopsis);
  const OpSpec* const op = find_op(spec.name == "watch" ? Op::watch : spec.op);
  if (op == nullptr) return spec;
  if (op->op == spec.op) spec.flags |= op->has(kMutates) ? kWrite : kReadOnly;
  if (!spec.synopsis.starts_with("key")) return spec;
  spec.first_key = 1;
  spec.last_key = op->keys == KeyArity::many ? -1 : static_cast<i32>(op->keys);
  spec.key_step = op->keys == KeyArity::many && op->has(kCarriesValues) ? 2 : 1;
  return spec;
}

// Sorted by name. Columns: name, synopsis, flags, group, Redis version, summary. State machine
// commands also have an op, op flags and an argument parser.
constexpr std::array kCommands = [] {
  auto rows = std::to_array<CommandSpec>({
      {"append", "key value", kDenyOom | kFastCommand, "string", "2.0.0",
       "Appends a string to the value of a key.", Op::append},
      {"asking", "", kServerCommandFlags, "cluster", "3.0.0",
       "Does nothing; accepted for Redis Cluster clients."},
      {"auth", "[username] password", kServerCommandFlags | kNoAuth, "connection", "1.0.0",
       "Authenticates the connection."},
      {"bgrewriteaof", "", kServerCommandFlags | kAdmin, "server", "1.0.0",
       "Takes a snapshot and merges files in the background."},
      {"bitcount", "key [start] [end] [BYTE | BIT]", 0, "bitmap", "2.6.0",
       "Counts the bits of a value that are 1.", Op::bitcount, 0, parse_bitcount_args},
      {"client", "subcommand [argument ...]", kServerCommandFlags, "connection", "2.4.0",
       "Lists, inspects or names client connections."},
      {"cluster", "subcommand [argument ...]", kServerCommandFlags, "cluster", "3.0.0",
       "Reports that Redis Cluster mode is disabled."},
      {"command", "[subcommand] [argument ...]", kServerCommandFlags, "server", "2.8.13",
       "Describes the commands."},
      {"config", "subcommand [argument ...]", kServerCommandFlags | kAdmin, "server", "2.0.0",
       "Shows configuration."},
      {"copy", "key newkey [DB index] [REPLACE]", kDenyOom, "generic", "6.2.0",
       "Copies a value and its expiry time to another key.", Op::copy, kIfAbsent, parse_copy_args},
      {"dbsize", "", kFastCommand, "server", "1.0.0", "Returns the number of keys.", Op::dbsize},
      {"decr", "key", kDenyOom | kFastCommand, "string", "1.0.0",
       "Subtracts one from the integer value of a key.", Op::incr_by, 0, parse_decr_args},
      {"decrby", "key decrement", kDenyOom | kFastCommand, "string", "1.0.0",
       "Subtracts a number from the integer value of a key.", Op::incr_by, 0, parse_decrby_args},
      {"del", "key [key ...]", 0, "generic", "1.0.0", "Deletes one or more keys.", Op::del},
      {"delifeq", "key comparison", kFastCommand, "string", "7.2.0",
       "Deletes a key if it has this value.", Op::delifeq},
      {"discard", "", kServerCommandFlags | kOverridable, "transactions", "2.0.0",
       "Discards the commands queued since MULTI."},
      {"echo", "message", kServerCommandFlags, "connection", "1.0.0", "Returns the given string."},
      {"exec", "", kServerCommandFlags | kOverridable, "transactions", "1.2.0",
       "Atomically executes the commands queued since MULTI."},
      {"exists", "key [key ...]", kFastCommand, "generic", "1.0.0",
       "Counts the given keys that exist.", Op::exists},
      {"expire", "key seconds [NX | XX | GT | LT]", kFastCommand, "generic", "1.0.0",
       "Sets a key's time to live in seconds.", Op::expire, kRelativeExpiry | kInSeconds,
       parse_expire_args},
      {"expireat", "key unix-seconds [NX | XX | GT | LT]", kFastCommand, "generic", "1.2.0",
       "Sets a key to expire at a Unix time in seconds.", Op::expire, kAbsoluteExpiry | kInSeconds,
       parse_expire_args},
      {"expiretime", "key", kFastCommand, "generic", "7.0.0",
       "Returns the expiry time of a key as a Unix time in seconds.", Op::ttl,
       kAbsoluteExpiry | kInSeconds},
      {"flushall", "[ASYNC | SYNC]", 0, "server", "1.0.0", "Deletes all keys.", Op::flush, 0,
       parse_flush_args},
      {"flushdb", "[ASYNC | SYNC]", 0, "server", "1.0.0", "Deletes all keys.", Op::flush, 0,
       parse_flush_args},
      {"function", "subcommand [argument ...]", kServerCommandFlags | kOverridable, "scripting",
       "7.0.0", "Accepts only FUNCTION FLUSH, which does nothing: functions are not supported."},
      {"get", "key", kFastCommand, "string", "1.0.0", "Returns the value of a key.", Op::get},
      {"getbit", "key offset", kFastCommand, "bitmap", "2.2.0", "Returns one bit of a value.",
       Op::getbit, 0, parse_bit_args},
      {"getdel", "key", kFastCommand, "string", "6.2.0",
       "Returns the value of a key and deletes the key.", Op::getdel},
      {"getex",
       "key [EX seconds | PX milliseconds | EXAT unix-seconds | PXAT unix-milliseconds | PERSIST]",
       kFastCommand, "string", "6.2.0", "Returns the value of a key and changes its expiry time.",
       Op::getex, 0, parse_getex_args},
      {"getrange", "key start end", 0, "string", "2.4.0", "Returns a part of the value of a key.",
       Op::getrange},
      {"getset", "key value", kDenyOom | kFastCommand, "string", "1.0.0",
       "Sets the value of a key and returns its old value.", Op::set, kReturnOld, nullptr, "6.2.0",
       "`SET` with the `!GET` argument"},
      {"hello", "[protover] [AUTH username password] [SETNAME clientname]",
       kServerCommandFlags | kNoAuth, "connection", "6.0.0",
       "Selects the RESP version and returns server information."},
      {"incr", "key", kDenyOom | kFastCommand, "string", "1.0.0",
       "Adds one to the integer value of a key.", Op::incr_by, 0, parse_incr_args},
      {"incrby", "key increment", kDenyOom | kFastCommand, "string", "1.0.0",
       "Adds a number to the integer value of a key.", Op::incr_by},
      {"incrbyfloat", "key amount", kDenyOom | kFastCommand, "string", "2.6.0",
       "Adds a decimal number to the value of a key.", Op::incrbyfloat},
      {"info", "[section ...]", kServerCommandFlags, "server", "1.0.0",
       "Shows the state of the server."},
      {"keys", "pattern", 0, "generic", "1.0.0", "Returns all keys that match a pattern.",
       Op::keys},
      {"mget", "key [key ...]", kFastCommand, "string", "1.0.0",
       "Returns the values of one or more keys.", Op::mget},
      {"mset", "key value [key value ...]", kDenyOom, "string", "1.0.1",
       "Atomically sets the values of one or more keys.", Op::mset},
      {"msetnx", "key value [key value ...]", kDenyOom, "string", "1.0.1",
       "Sets the values of one or more keys if none of them exists.", Op::msetnx},
      {"multi", "", kServerCommandFlags | kOverridable, "transactions", "1.2.0",
       "Begins a transaction."},
      {"persist", "key", kFastCommand, "generic", "2.2.0", "Removes the expiry time of a key.",
       Op::persist},
      {"pexpire", "key milliseconds [NX | XX | GT | LT]", kFastCommand, "generic", "2.6.0",
       "Sets a key's time to live in milliseconds.", Op::expire, kRelativeExpiry,
       parse_expire_args},
      {"pexpireat", "key unix-milliseconds [NX | XX | GT | LT]", kFastCommand, "generic", "2.6.0",
       "Sets a key to expire at a Unix time in milliseconds.", Op::expire, kAbsoluteExpiry,
       parse_expire_args},
      {"pexpiretime", "key", kFastCommand, "generic", "7.0.0",
       "Returns the expiry time of a key as a Unix time in milliseconds.", Op::ttl,
       kAbsoluteExpiry},
      {"ping", "[message]", kHandledByServer | kAllowedWithoutLeader | kFastCommand, "connection",
       "1.0.0", "Returns PONG, or the given string."},
      {"psetex", "key milliseconds value", kDenyOom, "string", "2.6.0",
       "Sets a value and its time to live in milliseconds.", Op::set, kRelativeExpiry,
       parse_setex_args},
      {"psubscribe", "pattern [pattern ...]", kServerCommandFlags | kOverridable, "pubsub", "2.0.0",
       "Subscribes to the Redis Sentinel event channels that match a pattern."},
      {"pttl", "key", kFastCommand, "generic", "2.6.0",
       "Returns a key's time to live in milliseconds.", Op::ttl, kRelativeExpiry},
      {"punsubscribe", "[pattern ...]", kServerCommandFlags | kOverridable, "pubsub", "2.0.0",
       "Unsubscribes from channel patterns."},
      {"quit", "[argument ...]", kServerCommandFlags | kNoAuth, "connection", "1.0.0",
       "Closes the connection."},
      {"raft.change", "verb member [argument ...]", kAdmin | kNodeCommand, "server", "7.0.0",
       "Adds, promotes or removes members, or changes their addresses."},
      {"raft.giveup", "member [member ...]", kAdmin | kFastCommand, "server", "7.0.0",
       "Upgrades the cluster's protocol version without waiting for the given members.",
       Op::give_up, 0, parse_member_id_args},
      {"raft.replace", "member directory", kAdmin | kFastCommand, "server", "7.0.0",
       "Readmits a member that lost its disk, given the id of its new data directory.",
       Op::replace_member},
      {"raft.status", "[option]", kServerCommandFlags | kAdmin, "server", "7.0.0",
       "Lists the members and their last reported status."},
      {"raft.transfer", "[member]", kAdmin | kNodeCommand, "server", "7.0.0",
       "Transfers leadership to another voter."},
      {"randomkey", "", 0, "generic", "1.0.0", "Returns a random key.", Op::randomkey},
      {"readonly", "", kServerCommandFlags, "cluster", "3.0.0",
       "Does nothing; accepted for Redis Cluster clients."},
      {"readwrite", "", kServerCommandFlags, "cluster", "3.0.0",
       "Does nothing; accepted for Redis Cluster clients."},
      {"rename", "key newkey", 0, "generic", "1.0.0",
       "Moves a value and its expiry time to another key.", Op::rename},
      {"renamenx", "key newkey", kFastCommand, "generic", "1.0.0",
       "Moves a value and its expiry time to a key that does not exist.", Op::rename, kIfAbsent},
      {"reset", "", kServerCommandFlags | kNoAuth, "connection", "6.2.0", "Resets the connection."},
      {"role", "", kServerCommandFlags | kAdmin, "server", "2.8.12", "Shows the node's role."},
      {"scan", "cursor [MATCH pattern] [COUNT count] [TYPE type]", 0, "generic", "2.8.0",
       "Iterates over the keys: returns a batch and the cursor for the next call.", Op::scan, 0,
       parse_scan_args},
      {"select", "index", kServerCommandFlags, "connection", "1.0.0",
       "Selects a database; only database 0 exists."},
      {"sentinel", "subcommand [name]", kServerCommandFlags | kOverridable, "sentinel", "2.8.4",
       "Reports the leader and the other members to Sentinel clients."},
      {"set",
       "key value [NX | XX | IFEQ comparison] [GET] [EX seconds | PX milliseconds | EXAT "
       "unix-seconds | PXAT unix-milliseconds | KEEPTTL]",
       kDenyOom, "string", "1.0.0", "Sets the value of a key, optionally on a condition.", Op::set,
       0, parse_set_args},
      {"setbit", "key offset bit", kDenyOom, "bitmap", "2.2.0",
       "Sets one bit of a value and returns the old one.", Op::setbit, 0, parse_bit_args},
      {"setex", "key seconds value", kDenyOom, "string", "2.0.0",
       "Sets a value and its time to live in seconds.", Op::set, kRelativeExpiry | kInSeconds,
       parse_setex_args},
      {"setnx", "key value", kDenyOom | kFastCommand, "string", "1.0.0",
       "Sets the value of a key that does not exist.", Op::set, kIfAbsent | kReturnInteger},
      {"setrange", "key offset value", kDenyOom, "string", "2.2.0",
       "Overwrites a part of the value of a key.", Op::setrange, 0, parse_setrange_args},
      {"snowflk.call", "session sequence command [argument ...]", kNodeCommand | kWrite, "generic",
       "7.0.0", "Executes a command in a session, which deduplicates retries."},
      {"snowflk.exec", "[word ...]", 0, "transactions", "7.0.0",
       "Executes a whole transaction in one call.", Op::exec},
      {"snowflk.exec_ro", "[word ...]", 0, "transactions", "7.0.0",
       "Executes several reads atomically.", Op::exec_ro},
      {"snowflk.session", "subcommand [session]", kNodeCommand | kWrite, "generic", "7.0.0",
       "Opens or closes a client session, which deduplicates retried commands."},
      {"snowflk.watch", "key [key ...]", kFastCommand, "transactions", "7.0.0",
       "Returns a token per key, with which SNOWFLK.EXEC can check that the key is unchanged.",
       Op::watch},
      {"strlen", "key", kFastCommand, "string", "2.2.0",
       "Returns the length of the value of a key.", Op::strlen},
      {"subscribe", "channel [channel ...]", kServerCommandFlags | kOverridable, "pubsub", "2.0.0",
       "Subscribes to Redis Sentinel event channels."},
      {"substr", "key start end", 0, "string", "1.0.0", "Returns a part of the value of a key.",
       Op::getrange, 0, nullptr, "2.0.0", "`GETRANGE`"},
      {"time", "", kServerCommandFlags, "server", "2.6.0",
       "Returns the time of the server's clock."},
      {"touch", "key [key ...]", kFastCommand, "generic", "3.2.1",
       "Counts the given keys that exist.", Op::exists},
      {"ttl", "key", kFastCommand, "generic", "1.0.0", "Returns a key's time to live in seconds.",
       Op::ttl, kRelativeExpiry | kInSeconds},
      {"type", "key", kFastCommand, "generic", "1.0.0", "Returns the type of the value of a key.",
       Op::type},
      {"unlink", "key [key ...]", kFastCommand, "generic", "4.0.0", "Deletes one or more keys.",
       Op::del},
      {"unsubscribe", "[channel ...]", kServerCommandFlags | kOverridable, "pubsub", "2.0.0",
       "Unsubscribes from channels."},
      {"unwatch", "", kServerCommandFlags | kOverridable, "transactions", "2.2.0",
       "Forgets all watched keys."},
      {"wait", "replicas timeout", kServerCommandFlags | kOverridable, "generic", "3.0.0",
       "Returns how many followers have stored every acknowledged write."},
      {"watch", "key [key ...]", kServerCommandFlags | kOverridable, "transactions", "2.2.0",
       "Aborts the next transaction if one of these keys changes."},
  });
  for (CommandSpec& row : rows) row = with_derived_fields(row);
  return rows;
}();

static_assert(std::ranges::is_sorted(kCommands, {}, &CommandSpec::name));

char ascii_to_lower(char letter) {
  return letter >= 'A' && letter <= 'Z' ? static_cast<char>(letter - 'A' + 'a') : letter;
}
char ascii_to_upper(char letter) {
  return letter >= 'a' && letter <= 'z' ? static_cast<char>(letter - 'a' + 'A') : letter;
}

/// Appends at most `max_bytes` bytes of client input to an error message. Control characters become
/// spaces, because an error must be one line and may be shown on a terminal.
void append_sanitized(std::string& text, Bytes client_input, std::size_t max_bytes) {
  for (const char letter : as_text(client_input.first(std::min(client_input.size(), max_bytes)))) {
    const bool is_control_char = static_cast<unsigned char>(letter) < ' ' || letter == '\x7f';
    text += is_control_char ? ' ' : letter;
  }
}

// Redis 7 shows 128 bytes of the name, and arguments up to 128 bytes in all.
constexpr std::size_t kEchoedBytesMax = 128;

bool arity_matches(const CommandSpec& spec, std::size_t words) {
  return spec.arity >= 0 ? words == static_cast<std::size_t>(spec.arity)
                         : words >= static_cast<std::size_t>(-spec.arity);
}

}  // namespace

const CommandTable& command_table() {
  static constexpr CommandTable kTable{kCommands};
  return kTable;
}

const CommandSpec* CommandTable::find(Bytes name) const {
  if (name.empty()) return nullptr;
  const char initial = ascii_to_lower(as_text(name).front());
  for (const CommandSpec& row : rows_.subspan(first_index_by_initial_[static_cast<u8>(initial)])) {
    if (row.name.front() != initial) break;
    if (row.name.size() == name.size() && equals_ignore_case(name, row.name)) return &row;
  }
  return nullptr;
}

std::expected<const CommandSpec*, CommandError> CommandTable::check(
    std::span<const Bytes> args) const {
  SNOWFLK_ASSERT(!args.empty());
  const CommandSpec* spec = find(args[0]);
  if (spec == nullptr) return std::unexpected(unknown_command(args));
  if (!arity_matches(*spec, args.size())) return std::unexpected(wrong_arity(spec->name));
  return spec;
}

CommandError unknown_command(std::span<const Bytes> args) {
  std::string text = "ERR unknown command '";
  append_sanitized(text, args[0], kEchoedBytesMax);
  text += "', with args beginning with: ";
  const std::size_t prefix_size = text.size();
  for (const Bytes arg : args.subspan(1)) {
    const std::size_t echoed_bytes = text.size() - prefix_size;
    if (echoed_bytes >= kEchoedBytesMax) break;
    text += '\'';
    append_sanitized(text, arg, kEchoedBytesMax - echoed_bytes);
    text += "' ";
  }
  return CommandError{std::move(text)};
}

CommandError wrong_arity(std::string_view name) {
  return CommandError{"ERR wrong number of arguments for '" + std::string(name) + "' command"};
}

CommandError unknown_subcommand(std::string_view command, Bytes subcommand) {
  std::string text = "ERR unknown subcommand '";
  append_sanitized(text, subcommand, kEchoedBytesMax);
  text += "'. Try ";
  for (const char letter : command) text += ascii_to_upper(letter);
  text += " HELP.";
  return CommandError{std::move(text)};
}

CommandError unsupported_option(Bytes option) {
  std::string text = "ERR Unsupported option ";
  append_sanitized(text, option, kEchoedBytesMax);
  return CommandError{std::move(text)};
}

CommandError syntax_error() { return CommandError{"ERR syntax error"}; }

bool equals_ignore_case(Bytes word, std::string_view lower_word) {
  const std::string_view text = as_text(word);
  return std::equal(text.begin(), text.end(), lower_word.begin(), lower_word.end(),
                    [](char a, char b) { return ascii_to_lower(a) == b; });
}

}  // namespace snowflk::kv
