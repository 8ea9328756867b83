#include "core/typed/typed_service.hpp"

#include <algorithm>

#include "core/base/assert.hpp"
#include "core/base/hash.hpp"
#include "core/bitcask/format/record.hpp"
#include "core/bitcask/io/layout.hpp"
#include "core/kv/command.hpp"
#include "core/machine/limits.hpp"
#include "core/machine/reply.hpp"
#include "core/typed/applied_calls.hpp"
#include "core/typed/description.hpp"
#include "core/typed/typed_machine.hpp"

namespace snowflk::typed {
namespace {

class TypedService final : public kv::Service {
 public:
  TypedService(const SupportedVersions& supported_versions, RunningCommand* running,
               std::vector<AppliedCall>* applied)
      : versions_(supported_versions),
        type_(supported_versions.type()),
        running_(running),
        applied_calls_(applied),
        name_(type_.name()) {
    const AnyType& type = type_;
    for (const kv::CommandSpec& spec : kv::command_table().rows()) {
      if (is_builtin(spec) &&
          std::ranges::count(type.commands(), spec.name, &CommandShape::name) == 0) {
        specs_.push_back(spec);
      }
    }
    synopses_.reserve(type.commands().size());  // `specs_` holds views: must not reallocate.
    for (const CommandShape& shape : type.commands()) {
      std::string& synopsis = synopses_.emplace_back();
      for (const FieldShape& field : shape.fields) {
        synopsis += (synopsis.empty() ? "" : " ") + field.name;
      }
      const auto number = static_cast<u32>(&shape - type.commands().data());
      const std::size_t min_fields = min_field_count(number);
      const auto arity = static_cast<i32>(min_fields) + 1;
      specs_.push_back({.name = shape.name,
                        .synopsis = synopsis,
                        .flags = shape.reads ? kv::kReadOnly : kv::kWrite,
                        .group = name_,
                        .since = "0.1.0",
                        .summary = shape.help,
                        .arity = min_fields < shape.fields.size() ? -arity : arity,
                        .number = number});
    }
    std::ranges::sort(specs_, {}, &kv::CommandSpec::name);
    table_ = kv::CommandTable{specs_};
  }

  /// Builds the service for the newest version of `type`, chained to one for each older version.
  static std::unique_ptr<TypedService> of(const AnyType& type, RunningCommand* running,
                                          std::vector<AppliedCall>* applied) {
    const SupportedVersions versions{type};
    std::unique_ptr<TypedService> service;
    for (u32 version = versions.oldest(); versions.has(version); ++version) {
      auto newer =
          std::make_unique<TypedService>(SupportedVersions{type, version}, running, applied);
      newer->previous_version_service_ = std::move(service);
      service = std::move(newer);
    }
    return service;
  }

  static bool is_builtin(const kv::CommandSpec& spec) {
    return (spec.flags & (kv::kHandledByServer | kv::kAdmin | kv::kNodeCommand)) != 0;
  }

  [[nodiscard]] std::string_view name() const override { return name_; }
  [[nodiscard]] const kv::CommandTable& commands() const override { return table_; }
  [[nodiscard]] const AnyType* type() const override { return &type_; }
  [[nodiscard]] RunningCommand* running() const override { return running_; }
  [[nodiscard]] std::string description() const override {
    std::string text;
    for (u32 version = versions_.oldest(); versions_.has(version); ++version) {
      text += describe(type_, version);
    }
    return text;
  }
  [[nodiscard]] const kv::Service* older() const override {
    return previous_version_service_.get();
  }
  [[nodiscard]] u32 oldest_version() const override { return versions_.oldest(); }
  [[nodiscard]] u32 newest_version() const override { return versions_.newest(); }
  [[nodiscard]] u64 schema_hash(u32 version) const override {
    return hash64(as_bytes(describe(type_, version).append(versions_.type(version).shape())), 0);
  }
  [[nodiscard]] std::unique_ptr<machine::Machine> make() const override {
    return make_machine(versions_, running_, applied_calls_);
  }

 private:
  [[nodiscard]] std::size_t min_field_count(u32 command) const {
    std::size_t min_fields = 0;
    for (const AnyType* candidate = &type_; candidate != nullptr;
         candidate = candidate->previous()) {
      if (command < candidate->commands().size()) {
        min_fields = candidate->commands()[command].fields.size();
      }
    }
    return min_fields;
  }

  /// The oldest version of the type in which the command has `fields` fields, or null.
  [[nodiscard]] const AnyType* oldest_version_with_field_count(u32 command,
                                                               std::size_t fields) const {
    const AnyType* first = nullptr;
    for (const AnyType* candidate = &type_; candidate != nullptr;
         candidate = candidate->previous()) {
      const std::vector<CommandShape>& shapes = candidate->commands();
      if (command < shapes.size() && shapes[command].fields.size() == fields) first = candidate;
    }
    return first;
  }

  /// Drops trailing fields that have their default values, so that older type versions can apply
  /// the command. On entry, `fields` is `arguments` as encoded by `first`. Returns the minimum
  /// version.
  u32 drop_default_fields(u32 command, std::span<const std::string_view> arguments,
                          const AnyType* first, std::string& fields) const {
    const auto decoded_args = [&](std::string_view encoded) {
      std::vector<std::string> decoded;
      static_cast<void>(type_.words_of(command, encoded, decoded));
      return decoded;
    };
    for (const AnyType* candidate = first->previous(); candidate != nullptr;
         candidate = candidate->previous()) {
      if (command >= candidate->commands().size()) break;
      std::string shorter_encoding;
      candidate->encode(command, arguments.first(candidate->commands()[command].fields.size()),
                        shorter_encoding);
      if (decoded_args(shorter_encoding) != decoded_args(fields)) break;
      fields = std::move(shorter_encoding);
      first = candidate;
    }
    return first->version().since;
  }

  std::expected<void, kv::CommandError> encode_machine_command(
      std::span<const Bytes> args, std::vector<std::byte>& out) const override {
    const auto checked_spec = table_.check(args);
    if (!checked_spec) return std::unexpected{checked_spec.error()};
    if (is_builtin(**checked_spec)) {
      const auto encoded = kv::encode_command(args, out);
      if (!encoded) return std::unexpected{encoded.error()};
      return {};
    }
    const u32 number = (*checked_spec)->number;
    std::vector<std::string_view> arguments;
    for (const Bytes arg : args.subspan(1)) arguments.push_back(as_text(arg));
    const AnyType* const first = oldest_version_with_field_count(number, arguments.size());
    if (first == nullptr) return std::unexpected{kv::wrong_arity((*checked_spec)->name)};
    std::string fields;
    const std::size_t parsed_count = first->encode(number, arguments, fields);
    if (parsed_count < arguments.size()) {
      return std::unexpected{invalid_argument_error(number, parsed_count, arguments[parsed_count])};
    }
    const u32 min_type_version = drop_default_fields(number, arguments, first, fields);
    if (fields.size() > machine::kValueBytesMax) {
      return std::unexpected{kv::CommandError{
          "ERR command is too large (" + std::to_string(fields.size()) + " bytes; the limit is " +
          std::to_string(machine::kValueBytesMax) + ")"}};
    }
    const std::size_t start = out.size();
    out.resize(start + bitcask::kPayloadPrefixBytes);
    out[start] = std::byte{kTypedCommandFormat};
    bitcask::store_le<u16>(out.data() + start + 2, static_cast<u16>(number));
    bitcask::store_le<u32>(out.data() + start + 4, 1);
    bitcask::store_le<u32>(out.data() + start + kTypeVersionOffset,
                           min_type_version == 1 ? 0 : min_type_version);
    const std::size_t key_bytes = type_.key_bytes(number, fields);
    if (key_bytes > machine::kKeyBytesMax) {
      out.resize(start);
      return std::unexpected{kv::CommandError{"ERR key is too large"}};
    }
    const Bytes bytes = as_bytes(fields);
    bitcask::encode_record(bytes.first(key_bytes), bytes.subspan(key_bytes), out);
    return {};
  }

  /// The error for an argument that does not parse as the type of field `at`.
  [[nodiscard]] kv::CommandError invalid_argument_error(u32 number, std::size_t at,
                                                        std::string_view argument) const {
    const CommandShape& shape = type_.commands()[number];
    const FieldShape& field = shape.fields[at];
    return {"ERR " + shape.name + ": '" + sanitize_to_one_line(argument.substr(0, 128)) +
            "' is not a valid value for '" + field.name + "' (" + field.kind + ")"};
  }

  SupportedVersions versions_;
  const AnyType& type_;  // the newest version
  RunningCommand* running_;
  std::vector<AppliedCall>* applied_calls_;
  std::unique_ptr<TypedService> previous_version_service_;
  std::string name_;
  std::vector<std::string> synopses_;
  std::vector<kv::CommandSpec> specs_;
  kv::CommandTable table_{{}};
};

}  // namespace

std::string phrase(const AnyType& type, const Call& call) {
  constexpr std::size_t kArgBytesShown = 40;  // bytes shown per argument
  std::vector<std::string> arguments;
  static_cast<void>(type.words_of(call.command, call.fields, arguments));
  const std::vector<CommandShape>& sender_commands =
      SupportedVersions{type}.type(call.min_type_version).commands();
  if (call.command < sender_commands.size() &&
      arguments.size() > sender_commands[call.command].fields.size()) {
    // Omit fields added by newer versions.
    arguments.resize(sender_commands[call.command].fields.size());
  }
  std::string text = type.commands()[call.command].name;
  for (const std::string& argument : arguments) text += " " + argument.substr(0, kArgBytesShown);
  return text;
}

std::optional<std::string> invalid(const AnyType& type) {
  const auto& commands = type.commands();
  const std::string type_name_suffix = " of " + std::string{type.name()};
  if (commands.empty()) return "the type" + type_name_suffix + " has no commands";
  for (const CommandShape& shape : commands) {
    const std::string error_prefix = "the command " + shape.name + type_name_suffix;
    const bool is_valid_name = !shape.name.empty() && std::ranges::all_of(shape.name, [](char c) {
      return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '_' || c == '.' || c == '-';
    });
    if (!is_valid_name) {
      return error_prefix + " needs a name of lower-case letters, digits, '_', '.' and '-'";
    }
    const kv::CommandSpec* const server_command = kv::command_table().find(as_bytes(shape.name));
    // Overridable server commands are newer, so existing user types may already use their names.
    const bool is_overridable =
        server_command != nullptr && (server_command->flags & kv::kOverridable) != 0;
    if (server_command != nullptr && TypedService::is_builtin(*server_command) && !is_overridable) {
      return error_prefix + " has the name of a built-in command: give it a command_name";
    }
    if (std::ranges::count(commands, shape.name, &CommandShape::name) > 1) {
      return "two commands" + type_name_suffix + " are named " + shape.name;
    }
  }
  return SupportedVersions{type}.invalid();
}

std::unique_ptr<kv::Service> make_service(const AnyType& type, RunningCommand* running) {
  SNOWFLK_ASSERT(!invalid(type));
  return TypedService::of(type, running, nullptr);
}

std::unique_ptr<kv::Service> make_recording_service(const AnyType& type,
                                                    std::vector<AppliedCall>& applied) {
  SNOWFLK_ASSERT(!invalid(type));
  return TypedService::of(type, nullptr, &applied);
}

}  // namespace snowflk::typed
