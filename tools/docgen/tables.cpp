// Prints the compiled tables that tools/reference needs and that no command of snowflk shows.
//
// Each line is one row: the name of its table, then its cells, separated by tabs. The metrics
// follow in the Prometheus text format.
#include <iostream>
#include <variant>
#include <vector>

#include "core/bitcask/recovery/classify.hpp"
#include "core/kv/command_table.hpp"
#include "core/wire/frame.hpp"
#include "real/watch/metrics.hpp"

namespace snowflk {
namespace {

void print_row(std::string_view table, const auto&... cells) {
  std::cout << table;
  ((std::cout << '\t' << cells), ...);
  std::cout << '\n';
}

template <class Enum>
std::vector<Enum> enumerators() {
  std::vector<Enum> values;
  for (int number = 0; is_named(static_cast<Enum>(number)); ++number) {
    values.push_back(static_cast<Enum>(number));
  }
  return values;
}

void print_recovery_cases() {
  for (const auto durability : enumerators<bitcask::DurabilityProof>()) {
    for (const auto header_state : enumerators<bitcask::BatchHeaderState>()) {
      for (const auto body : enumerators<bitcask::RegionBody>()) {
        if (!is_valid_combination(header_state, body)) continue;
        const auto [verdict, rule] = classify(durability, header_state, body);
        print_row("recovery", name_of(durability), name_of(header_state), name_of(body),
                  name_of(verdict), rule);
      }
    }
  }
}

template <class Message>
std::string first_version() {
  if constexpr (requires { Message::kMinProtocolVersion; }) {
    return std::to_string(Message::kMinProtocolVersion);
  }
  return "";
}

template <class Message>
void print_message() {
  apply_to_fields<Message>([](const auto&... field) {
    print_row("message", int{Message::kFrameKind}, Message::kName, first_version<Message>(),
              field.name...);
  });
}

template <class... Messages>
void print_messages(const std::variant<Messages...>& /*any*/) {
  (print_message<Messages>(), ...);
}

void print_tables() {
  for (const kv::CommandSpec& command : kv::command_table().rows()) {
    print_row("command", command.group, command.name, command.synopsis, command.summary);
  }
  print_recovery_cases();
  print_messages(raft::Message{});
  print_messages(wire::Message{});
  real::Config config;
  config.data_dir = ".";  // The file system metrics need an existing directory.
  std::cout << real::metrics_text(config, {}, {});
}

}  // namespace
}  // namespace snowflk

int main() { snowflk::print_tables(); }
