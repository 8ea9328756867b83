// Reads and shows configuration values as text; each kind of value is handled once.
#include <arpa/inet.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <charconv>

#include "core/base/describe.hpp"
#include "core/base/quantity.hpp"
#include "real/config/config.hpp"

namespace snowflk::real {
namespace {

struct Unit {
  std::string_view name;
  u64 factor;
};
// Largest first: a value is shown in the largest unit that divides it.
constexpr std::array<Unit, 4> kSizes{
    {{"GiB", 1ULL << 30}, {"MiB", 1ULL << 20}, {"KiB", 1024}, {"B", 1}}};
constexpr Duration kLongestTime = seconds(24 * 3600);
constexpr u64 kLargestSize = 1ULL << 40;

std::unexpected<Failure> expected_text(std::string_view what, std::string_view got) {
  constexpr std::size_t kShownMax = 60;
  std::string shown{got.substr(0, kShownMax)};
  if (got.size() > kShownMax) shown += "...";
  return std::unexpected{Failure{"expected " + std::string{what} + ", found '" + shown + "'"}};
}

std::string_view without_padding(std::string_view text) {
  constexpr std::string_view kBlanks = " \t\r\n";
  text = text.substr(0, text.find_last_not_of(kBlanks) + 1);
  return text.substr(std::min(text.find_first_not_of(kBlanks), text.size()));
}

/// Environment files, secrets and YAML blocks leave a line ending behind a value. The path of an
/// existing file keeps it, so that a node never abandons a directory with such a name.
std::string_view without_line_ending(std::string_view text) {
  const std::string_view line = text.substr(0, text.find_last_not_of("\r\n") + 1);
  return line == text || ::access(std::string{text}.c_str(), F_OK) == 0 ? text : line;
}

std::optional<u64> whole_number(std::string_view text) {
  u64 value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (text.empty() || error != std::errc{} || end != text.data() + text.size()) return std::nullopt;
  return value;
}

std::optional<u64> number_of_units(std::string_view text, std::span<const Unit> units, u64 max) {
  const auto digits = std::min(text.find_first_not_of("0123456789"), text.size());
  const auto count = whole_number(text.substr(0, digits));
  const auto unit = std::ranges::find(units, text.substr(digits), &Unit::name);
  if (!count || unit == units.end() || *count > max / unit->factor) return std::nullopt;
  return *count * unit->factor;
}

std::string in_units(u64 value, std::span<const Unit> units) {
  if (value == 0) return "0B";
  const auto unit =
      std::ranges::find_if(units, [&](const Unit& u) { return value % u.factor == 0; });
  return std::to_string(value / unit->factor) + std::string{unit->name};
}

Result<Member> parse_member(std::string_view text) {
  const auto sign = text.find('=');
  const auto id = whole_number(text.substr(0, std::min(sign, text.size())));
  if (sign == std::string_view::npos || !id || *id == 0 || *id > UINT32_MAX) {
    return expected_text("id=host:port such as 1=127.0.0.1:7001", text);
  }
  return parse_addresses(NodeId{static_cast<u32>(*id)}, text.substr(sign + 1));
}

Result<std::vector<Member>> parse_members(std::string_view text) {
  std::vector<Member> members;
  while (!text.empty()) {
    const auto comma = std::min(text.find(','), text.size());
    auto member = parse_member(without_padding(text.substr(0, comma)));
    if (!member) return std::unexpected{member.error()};
    members.push_back(std::move(*member));
    text.remove_prefix(std::min(comma + 1, text.size()));
  }
  return members;
}

/// Programs that write YAML may turn `on` into `true`.
Result<bool> parse_switch(std::string_view text) {
  if (text == "on" || text == "true") return true;
  if (text == "off" || text == "false") return false;
  return expected_text("on or off", text);
}

Result<TlsMode> parse_tls_mode(std::string_view text) {
  if (const auto on = parse_switch(text)) return *on ? TlsMode::on : TlsMode::off;
  for (const TlsMode mode : {TlsMode::optional, TlsMode::mutual}) {
    if (text == name_of(mode)) return mode;
  }
  return expected_text("off, optional, on or mutual", text);
}

template <class T>
std::expected<void, Failure> assign(T& to, Result<T> value) {
  if (!value) return std::unexpected{value.error()};
  to = std::move(*value);
  return {};
}

std::expected<void, Failure> assign_number(u64& to, std::optional<u64> value, std::string_view what,
                                           std::string_view text) {
  if (!value) return expected_text(what, text);
  to = *value;
  return {};
}

}  // namespace

bool is_numeric(const std::string& host) {
  in6_addr address{};  // large enough for both
  return ::inet_pton(AF_INET, host.c_str(), &address) == 1 ||
         ::inet_pton(AF_INET6, host.c_str(), &address) == 1;
}

Result<Address> parse_address(std::string_view text) {
  const auto colon = text.rfind(':');
  if (colon == std::string_view::npos || colon == 0) {
    return expected_text("host:port such as 127.0.0.1:7001", text);
  }
  std::string_view host = text.substr(0, colon);
  if (host.front() == '[' && host.back() == ']') host = host.substr(1, host.size() - 2);
  const auto port = whole_number(text.substr(colon + 1));
  if (!port || *port > 65535) return expected_text("a port from 0 to 65535", text);
  const auto is_plain = [](char c) { return c > ' ' && c <= '~'; };
  if (host.empty() || host.size() > kHostBytesMax || !std::ranges::all_of(host, is_plain)) {
    return expected_text("host:port such as 127.0.0.1:7001", text);
  }
  return Address{.host = std::string{host}, .port = static_cast<u16>(*port)};
}

std::string text_of(const Address& address) {
  if (!address.given()) return "";
  const bool six = address.host.find(':') != std::string::npos;
  return (six ? "[" + address.host + "]" : address.host) + ":" + std::to_string(address.port);
}

Result<Member> parse_addresses(NodeId id, std::string_view text) {
  const auto at = std::min(text.find('@'), text.size());
  auto address = parse_address(text.substr(0, at));
  if (!address) return std::unexpected{address.error()};
  Member member{.id = id, .address = std::move(*address)};
  if (at < text.size()) {
    auto clients = parse_address(text.substr(at + 1));
    if (!clients) return std::unexpected{clients.error()};
    member.clients = std::move(*clients);
  }
  return member;
}

std::string addresses_of(const Member& member) {
  return text_of(member.address) + (member.clients.given() ? "@" + text_of(member.clients) : "");
}

std::expected<void, Failure> set(Config& config, const Key& key, std::string_view text) {
  const bool is_string = std::holds_alternative<std::string*>(key.slot(config));
  text = is_string ? without_line_ending(text) : without_padding(text);
  return std::visit(
      Overloaded{
          [&](ClusterId* id) {
            return assign_number(id->value, whole_number(text), "a whole number", text);
          },
          [&](NodeId* id) -> std::expected<void, Failure> {
            const auto value = whole_number(text);
            if (!value || *value > UINT32_MAX) return expected_text("a whole number", text);
            id->value = static_cast<u32>(*value);
            return {};
          },
          [&](std::vector<Member>* members) { return assign(*members, parse_members(text)); },
          [&](Address* address) { return assign(*address, parse_address(text)); },
          [&](std::string* string) -> std::expected<void, Failure> {
            *string = text;
            return {};
          },
          [&](Duration* span) -> std::expected<void, Failure> {
            const auto value = parse_duration(text, kLongestTime);
            if (!value) return expected_text("a time up to 24h such as 150ms or 2s", text);
            *span = *value;
            return {};
          },
          [&](SizeSlot slot) {
            return assign_number(*slot.bytes, number_of_units(text, kSizes, kLargestSize),
                                 "a size up to 1024GiB such as 64MiB or 4096B", text);
          },
          [&](CountSlot slot) {
            return assign_number(*slot.count, whole_number(text), "a whole number", text);
          },
          [&](TlsMode* mode) { return assign(*mode, parse_tls_mode(text)); },
          [&](bool* on) { return assign(*on, parse_switch(text)); }},
      key.slot(config));
}

std::string show(const Config& config, const Key& key) {
  Config copy = config;
  return std::visit(Overloaded{[](ClusterId* id) { return std::to_string(id->value); },
                               [](NodeId* id) { return std::to_string(id->value); },
                               [](std::vector<Member>* members) {
                                 std::string text;
                                 for (const auto& member : *members) {
                                   if (!text.empty()) text += ',';
                                   text +=
                                       std::to_string(member.id.value) + "=" + addresses_of(member);
                                 }
                                 return text;
                               },
                               [](Address* address) { return text_of(*address); },
                               [](std::string* string) { return *string; },
                               [](Duration* span) { return print(*span); },
                               [](SizeSlot slot) { return in_units(*slot.bytes, kSizes); },
                               [](CountSlot slot) { return std::to_string(*slot.count); },
                               [](TlsMode* mode) { return std::string{name_of(*mode)}; },
                               [](bool* on) { return std::string{*on ? "on" : "off"}; }},
                    key.slot(copy));
}

}  // namespace snowflk::real
