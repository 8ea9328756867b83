// COMMAND and its subcommands.
#include "core/kv/command_docs.hpp"

#include <algorithm>
#include <array>
#include <string>

#include "core/base/assert.hpp"
#include "core/kv/command_table.hpp"
#include "core/kv/synopsis.hpp"

namespace snowflk::kv {
namespace {

struct FlagName {
  u16 flag = 0;
  std::string_view flag_name;
  std::string_view category;  // Redis ACL category, or empty
};

constexpr std::array kFlagNames = std::to_array<FlagName>({
    {kWrite, "write", "@write"},
    {kReadOnly, "readonly", "@read"},
    {kDenyOom, "denyoom", ""},
    {kAdmin, "admin", "@admin"},
    {kAllowedWhileLoading, "loading", ""},
    {kAllowedWithoutLeader, "stale", ""},
    {kFastCommand, "fast", "@fast"},
    {kNoAuth, "no_auth", ""},
    {kHandledByServer, "noscript", "@connection"},
});

/// Buffers the entries of a RESP map, because their count must be written first.
class RespMapBuilder {
 public:
  /// Adds an entry. The caller appends its value to the returned buffer.
  std::vector<std::byte>& add(std::string_view name) {
    count_ += 1;
    wire::append_bulk(bytes_, name);
    return bytes_;
  }
  void write(wire::Protocol protocol, std::vector<std::byte>& out) const {
    wire::append_map(out, count_, protocol);
    out.insert(out.end(), bytes_.begin(), bytes_.end());
  }

 private:
  std::vector<std::byte> bytes_;
  u64 count_ = 0;
};

/// The type of an argument of `spec`, as Redis names it. `SynopsisNode`: Argument, Choice or Word.
template <class SynopsisNode>
std::string_view argument_type_name(const SynopsisNode& argument, const CommandSpec& spec) {
  if constexpr (requires { argument.one_of; }) {
    if (argument.one_of) return "oneof";
  }
  if constexpr (requires { argument.parts; }) {
    if (!argument.parts.empty()) return "block";
  }
  if (argument.name == argument.token) return "pure-token";
  if (argument.name == "key" || argument.name == "newkey") return "key";
  if (argument.name == "value" || argument.name == "pattern" || argument.name == "type") {
    return "string";
  }
  if (argument.name.ends_with("seconds") && spec.op == Op::set) return "integer";
  const OpSpec* const op = find_op(spec.op);
  return op != nullptr && op->operands > 0 ? "integer" : "string";
}

/// Writes the reply to one COMMAND request.
class CommandReplyWriter {
 public:
  CommandReplyWriter(const CommandTable& table, std::span<const Bytes> args,
                     wire::Protocol protocol, std::vector<std::byte>& out)
      : table_(table), args_(args), protocol_(protocol), out_(out) {}

  void all() {
    wire::append_array(out_, table_.rows().size());
    for (const CommandSpec& spec : table_.rows()) write_command_info(spec);
  }
  void count() {
    if (!subcommand_args().empty()) {
      return wire::append_error(out_, wrong_arity("command|count").text);
    }
    wire::append_integer(out_, static_cast<i64>(table_.rows().size()));
  }
  void list() {
    if (!subcommand_args().empty()) {  // Redis accepts FILTERBY here.
      return wire::append_error(out_, "ERR COMMAND LIST does not support FILTERBY");
    }
    wire::append_array(out_, table_.rows().size());
    for (const CommandSpec& spec : table_.rows()) wire::append_bulk(out_, spec.name);
  }
  /// COMMAND INFO: describes the named commands (default: all). An unknown name yields null.
  void write_info_reply() {
    if (subcommand_args().empty()) return all();
    wire::append_array(out_, subcommand_args().size());
    for (const Bytes name : subcommand_args()) {
      if (const CommandSpec* spec = table_.find(name)) {
        write_command_info(*spec);
      } else {
        wire::append_null(out_, protocol_);
      }
    }
  }
  /// COMMAND DOCS: documents the named commands (default: all). Unknown names are skipped.
  void write_docs_reply() {
    if (subcommand_args().empty()) {
      wire::append_map(out_, table_.rows().size(), protocol_);
      for (const CommandSpec& spec : table_.rows()) write_command_doc(spec);
      return;
    }
    const auto known_count = std::ranges::count_if(
        subcommand_args(), [&](Bytes name) { return table_.find(name) != nullptr; });
    wire::append_map(out_, static_cast<u64>(known_count), protocol_);
    for (const Bytes name : subcommand_args()) {
      if (const CommandSpec* spec = table_.find(name)) write_command_doc(*spec);
    }
  }
  void write_getkeys_reply() {
    if (subcommand_args().empty()) {
      return wire::append_error(out_, wrong_arity("command|getkeys").text);
    }
    const CommandSpec* spec = table_.find(subcommand_args()[0]);
    if (spec == nullptr) return wire::append_error(out_, "ERR Invalid command specified");
    if (!table_.check(subcommand_args())) {
      return wire::append_error(out_, "ERR Invalid number of arguments specified for command");
    }
    if (spec->first_key == 0) {
      return wire::append_error(out_, "ERR The command has no key arguments");
    }
    keys(*spec);
  }
  void help() {
    constexpr std::array kHelpLines = std::to_array<std::string_view>({
        "COMMAND <subcommand> [<arg> [value] [opt] ...]. Subcommands are:",
        "(no subcommand)",
        "    Return details about all commands.",
        "COUNT",
        "    Return the total number of commands.",
        "DOCS [<command-name> ...]",
        "    Return documentation of the commands named, or of all.",
        "GETKEYS <full-command>",
        "    Return the keys of a full command.",
        "INFO [<command-name> ...]",
        "    Return details about the commands named, or about all.",
        "LIST",
        "    Return a list of all commands.",
        "HELP",
        "    Print this help.",
    });
    wire::append_array(out_, kHelpLines.size());
    for (const std::string_view line : kHelpLines) wire::append_simple(out_, line);
  }

 private:
  /// The arguments after the subcommand.
  [[nodiscard]] std::span<const Bytes> subcommand_args() const { return args_.subspan(2); }

  /// Writes the ten-element COMMAND INFO entry of Redis 7. The last three elements (tips, key
  /// specifications and subcommands) are empty.
  void write_command_info(const CommandSpec& spec) {
    wire::append_array(out_, 10);
    wire::append_bulk(out_, spec.name);
    wire::append_integer(out_, spec.arity);
    flags(spec);
    wire::append_integer(out_, spec.first_key);
    wire::append_integer(out_, spec.last_key);
    wire::append_integer(out_, spec.key_step);
    write_acl_categories(spec);
    for (int empty = 0; empty < 3; ++empty) wire::append_array(out_, 0);
  }
  void write_name_set(const std::vector<std::string_view>& all, std::vector<std::byte>& out) const {
    wire::append_set(out, all.size(), protocol_);
    for (const std::string_view name : all) wire::append_simple(out, name);
  }
  void flags(const CommandSpec& spec) {
    std::vector<std::string_view> all;
    for (const FlagName& flag_entry : kFlagNames) {
      if ((spec.flags & flag_entry.flag) != 0) all.push_back(flag_entry.flag_name);
    }
    write_name_set(all, out_);
  }
  void write_acl_categories(const CommandSpec& spec) {
    std::vector<std::string_view> all;
    for (const FlagName& flag_entry : kFlagNames) {
      if ((spec.flags & flag_entry.flag) != 0 && !flag_entry.category.empty()) {
        all.push_back(flag_entry.category);
      }
    }
    if ((spec.flags & kFastCommand) == 0) all.push_back("@slow");
    if ((spec.flags & (kWrite | kReadOnly)) != 0) {
      const std::string_view non_string_category = spec.group == "bitmap" ? "@bitmap" : "@keyspace";
      all.push_back(spec.group == "string" ? "@string" : non_string_category);
    }
    if (spec.op == Op::flush || spec.op == Op::keys) all.push_back("@dangerous");
    write_name_set(all, out_);
  }
  void write_command_doc(const CommandSpec& spec) {
    RespMapBuilder map_builder;
    wire::append_bulk(map_builder.add("summary"), spec.summary);
    wire::append_bulk(map_builder.add("since"), spec.since);
    wire::append_bulk(map_builder.add("group"), spec.group);
    if (!spec.deprecated_since.empty()) {
      write_name_set({"deprecated"}, map_builder.add("doc_flags"));
      wire::append_bulk(map_builder.add("deprecated_since"), spec.deprecated_since);
      wire::append_bulk(map_builder.add("replaced_by"), spec.replaced_by);
    }
    const auto all = parse_synopsis(spec.synopsis);
    if (!all.empty()) write_argument_docs(all, spec, map_builder.add("arguments"));
    wire::append_bulk(out_, spec.name);
    map_builder.write(protocol_, out_);
  }
  template <class SynopsisNode>
  void write_argument_docs(const std::vector<SynopsisNode>& all, const CommandSpec& spec,
                           std::vector<std::byte>& out) const {
    wire::append_array(out, all.size());
    for (const SynopsisNode& argument : all) {
      RespMapBuilder map_builder;
      wire::append_bulk(map_builder.add("name"), argument.name);
      wire::append_bulk(map_builder.add("type"), argument_type_name(argument, spec));
      if (argument.name == "key") wire::append_integer(map_builder.add("key_spec_index"), 0);
      if (!argument.token.empty()) wire::append_bulk(map_builder.add("token"), argument.token);
      if constexpr (requires { argument.optional; }) {
        std::vector<std::string_view> flags;
        if (argument.optional) flags.push_back("optional");
        if (argument.multiple) flags.push_back("multiple");
        if (!flags.empty()) write_name_set(flags, map_builder.add("flags"));
      }
      if constexpr (requires { argument.parts; }) {
        if (!argument.parts.empty()) {
          write_argument_docs(argument.parts, spec, map_builder.add("arguments"));
        }
      }
      map_builder.write(protocol_, out);
    }
  }
  /// Writes the key arguments. REQUIRES: `spec` takes keys, and the request matches its arity.
  void keys(const CommandSpec& spec) {
    const auto words = static_cast<i32>(subcommand_args().size());
    const i32 last = spec.last_key < 0 ? words + spec.last_key : spec.last_key;
    SNOWFLK_ASSERT(last < words);
    const i32 count = (last - spec.first_key) / spec.key_step + 1;
    wire::append_array(out_, static_cast<u64>(count));
    for (i32 position = spec.first_key; position <= last; position += spec.key_step) {
      wire::append_bulk(out_, subcommand_args()[static_cast<std::size_t>(position)]);
    }
  }

  const CommandTable& table_;
  std::span<const Bytes> args_;
  wire::Protocol protocol_;
  std::vector<std::byte>& out_;
};

}  // namespace

void write_command_introspection(const CommandTable& table, std::span<const Bytes> args,
                                 wire::Protocol protocol, std::vector<std::byte>& out) {
  SNOWFLK_ASSERT(!args.empty());
  CommandReplyWriter writer(table, args, protocol, out);
  if (args.size() == 1) return writer.all();
  if (equals_ignore_case(args[1], "count")) return writer.count();
  if (equals_ignore_case(args[1], "list")) return writer.list();
  if (equals_ignore_case(args[1], "info")) return writer.write_info_reply();
  if (equals_ignore_case(args[1], "docs")) return writer.write_docs_reply();
  if (equals_ignore_case(args[1], "getkeys")) return writer.write_getkeys_reply();
  if (equals_ignore_case(args[1], "help")) return writer.help();
  wire::append_error(out, unknown_subcommand("command", args[1]).text);
}

}  // namespace snowflk::kv
