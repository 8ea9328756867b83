// Parses and formats configuration values.
#include <arpa/inet.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cctype>

#include "core/base/describe.hpp"
#include "core/base/quantity.hpp"
#include "real/config/config.hpp"
#include "real/os/text.hpp"

namespace snowflk::real {
namespace {

struct Unit {
  std::string_view name;
  u64 factor;
};
// Largest first: a value is shown in the largest unit that divides it.
constexpr std::array<Unit, 4> kSizeUnits{
    {{"GiB", 1ULL << 30}, {"MiB", 1ULL << 20}, {"KiB", 1024}, {"B", 1}}};
constexpr Duration kDurationSettingMax = seconds(24 * 3600);
constexpr u64 kSizeSettingMax = 1ULL << 40;

std::unexpected<Failure> value_error(std::string_view expectation, std::string_view actual) {
  constexpr std::size_t kExcerptBytesMax = 60;
  std::string excerpt{actual.substr(0, kExcerptBytesMax)};
  if (actual.size() > kExcerptBytesMax) excerpt += "...";
  return fail("expected " + std::string{expectation} + ", found '" + excerpt + "'");
}

std::string_view trim_whitespace(std::string_view text) {
  constexpr std::string_view kWhitespace = " \t\r\n";
  text = text.substr(0, text.find_last_not_of(kWhitespace) + 1);
  return text.substr(std::min(text.find_first_not_of(kWhitespace), text.size()));
}

/// Strips the trailing newline that environment files, secrets and YAML blocks leave. If the
/// unstripped text is an existing path it is kept, so that a node never abandons such a directory.
std::string_view without_line_ending(std::string_view text) {
  const std::string_view line = text.substr(0, text.find_last_not_of("\r\n") + 1);
  return line == text || ::access(std::string{text}.c_str(), F_OK) == 0 ? text : line;
}

template <class Integer>
Result<Integer> parse_count(std::string_view text) {
  if (const auto count = parse_int<Integer>(text)) return *count;
  return value_error("a whole number", text);
}

Result<Duration> parse_time(std::string_view text) {
  if (const auto duration = parse_duration(text, kDurationSettingMax)) return *duration;
  return value_error("a time up to 24h such as 150ms or 2s", text);
}

Result<u64> parse_size(std::string_view text) {
  const auto digits = std::min(text.find_first_not_of("0123456789"), text.size());
  const auto count = parse_int<u64>(text.substr(0, digits));
  const auto unit = std::ranges::find(kSizeUnits, text.substr(digits), &Unit::name);
  if (!count || unit == kSizeUnits.end() || *count > kSizeSettingMax / unit->factor) {
    return value_error("a size up to 1024GiB such as 64MiB or 4096B", text);
  }
  return *count * unit->factor;
}

std::string size_text(u64 value) {
  if (value == 0) return "0B";
  const auto unit = std::ranges::find_if(kSizeUnits, [&](Unit u) { return value % u.factor == 0; });
  return std::to_string(value / unit->factor) + std::string{unit->name};
}

Result<void> check_host(const Address& address) {
  if (!address.is_set() || is_valid_host(address.host)) return {};
  return value_error("a host name or an IP address before the port", text_of(address));
}

Result<Address> parse_valid_address(std::string_view text) {
  auto address = parse_address(text);
  if (!address) return address;
  if (auto checked = check_host(*address); !checked) return std::unexpected{checked.error()};
  return address;
}

Result<Member> parse_member(std::string_view text) {
  const auto equals_pos = text.find('=');
  const NodeId id{parse_int<u32>(text.substr(0, equals_pos)).value_or(0)};
  if (equals_pos == std::string_view::npos || id.nobody()) {
    return value_error("id=host:port such as 1=127.0.0.1:7001", text);
  }
  return parse_addresses(id, text.substr(equals_pos + 1));
}

Result<std::vector<Member>> parse_members(std::string_view text) {
  std::vector<Member> members;
  while (!text.empty()) {
    auto member = parse_member(trim_whitespace(take_field(text, ',')));
    if (!member) return std::unexpected{member.error()};
    for (const Address& address : {member->address, member->clients}) {
      if (auto checked = check_host(address); !checked) return std::unexpected{checked.error()};
    }
    members.push_back(std::move(*member));
  }
  return members;
}

/// Programs that write YAML may turn `on` into `true`.
Result<bool> parse_on_off(std::string_view text) {
  if (text == "on" || text == "true") return true;
  if (text == "off" || text == "false") return false;
  return value_error("on or off", text);
}

Result<TlsMode> parse_tls_mode(std::string_view text) {
  if (const auto on = parse_on_off(text)) return *on ? TlsMode::on : TlsMode::off;
  for (const TlsMode mode : {TlsMode::optional, TlsMode::mutual}) {
    if (text == name_of(mode)) return mode;
  }
  return value_error("off, optional, on or mutual", text);
}

template <class T>
Result<void> assign(T& target, Result<T> value) {
  if (!value) return std::unexpected{value.error()};
  target = std::move(*value);
  return {};
}

std::string peers_text(const std::vector<Member>& members) {
  std::string text;
  for (const Member& member : members) {
    text +=
        (text.empty() ? "" : ",") + std::to_string(member.id.value) + "=" + addresses_of(member);
  }
  return text;
}

}  // namespace

bool is_ip_address(const std::string& host) {
  in6_addr address{};  // large enough for IPv4 and IPv6
  return ::inet_pton(AF_INET, host.c_str(), &address) == 1 ||
         ::inet_pton(AF_INET6, host.c_str(), &address) == 1;
}

bool is_valid_host(const std::string& host) {
  // An IPv6 address may name its interface, as in fe80::1%eth0.
  if (host.contains(':')) return is_ip_address(host.substr(0, host.find('%')));
  if (is_ip_address(host)) return true;
  // The resolver would take 0 for 0.0.0.0, 10.1 for 10.0.0.1 and 010.0.0.1 for 8.0.0.1.
  in_addr number{};
  if (::inet_aton(host.c_str(), &number) != 0) return false;
  const auto is_name_char = [](unsigned char c) {
    return c < 128 && (std::isalnum(c) != 0 || c == '-' || c == '.' || c == '_');
  };
  return std::ranges::all_of(host, is_name_char) && !host.starts_with('.') &&
         !host.contains("..") && host.find_first_not_of("0123456789.") != std::string::npos;
}

Result<Address> parse_address(std::string_view text) {
  const auto colon = text.rfind(':');
  if (colon == std::string_view::npos || colon == 0) {
    return value_error("host:port such as 127.0.0.1:7001", text);
  }
  std::string_view host = text.substr(0, colon);
  if (host.front() == '[' && host.back() == ']') host = host.substr(1, host.size() - 2);
  const auto port = parse_int<u16>(text.substr(colon + 1));
  if (!port) return value_error("a port from 0 to 65535", text);
  if (host.empty() || host.size() > kHostBytesMax || !is_visible_ascii(host)) {
    return value_error("host:port such as 127.0.0.1:7001", text);
  }
  return Address{.host = std::string{host}, .port = *port};
}

std::string text_of(const Address& address) {
  if (!address.is_set()) return "";
  const bool is_ipv6 = address.host.find(':') != std::string::npos;
  return (is_ipv6 ? "[" + address.host + "]" : address.host) + ":" + std::to_string(address.port);
}

Result<Member> parse_addresses(NodeId id, std::string_view text) {
  const auto at = text.find('@');
  const auto address = parse_address(text.substr(0, at));
  if (!address) return std::unexpected{address.error()};
  const auto clients =
      at == std::string_view::npos ? Address{} : parse_address(text.substr(at + 1));
  if (!clients) return std::unexpected{clients.error()};
  return Member{.id = id, .address = *address, .clients = *clients};
}

std::string addresses_of(const Member& member) {
  return text_of(member.address) + (member.clients.is_set() ? "@" + text_of(member.clients) : "");
}

Result<void> set(Config& config, const Key& key, std::string_view text) {
  const SettingValueRef value = key.slot(config);
  const bool has_addresses = std::holds_alternative<Address*>(value) ||
                             std::holds_alternative<std::vector<Member>*>(value);
  // A URL is not quoted, because it may hold a password.
  if (has_addresses && text.contains("://")) {
    return fail("expected host:port such as 127.0.0.1:7001, found a URL");
  }
  const bool is_string = std::holds_alternative<std::string*>(value);
  text = is_string ? without_line_ending(text) : trim_whitespace(text);
  return std::visit(
      Overloaded{
          [&](ClusterId* id) { return assign(id->value, parse_count<u64>(text)); },
          [&](NodeId* id) { return assign(id->value, parse_count<u32>(text)); },
          [&](std::vector<Member>* members) { return assign(*members, parse_members(text)); },
          [&](Address* address) { return assign(*address, parse_valid_address(text)); },
          [&](std::string* string) { return assign(*string, Result<std::string>{text}); },
          [&](Duration* duration) { return assign(*duration, parse_time(text)); },
          [&](ByteSizeValueRef slot) { return assign(*slot.bytes, parse_size(text)); },
          [&](CountValueRef slot) { return assign(*slot.count, parse_count<u64>(text)); },
          [&](TlsMode* mode) { return assign(*mode, parse_tls_mode(text)); },
          [&](bool* on) { return assign(*on, parse_on_off(text)); }},
      value);
}

std::string show(const Config& config, const Key& key) {
  Config copy = config;
  return std::visit(Overloaded{[](ClusterId* id) { return std::to_string(id->value); },
                               [](NodeId* id) { return std::to_string(id->value); },
                               [](std::vector<Member>* members) { return peers_text(*members); },
                               [](Address* address) { return text_of(*address); },
                               [](std::string* string) { return *string; },
                               [](Duration* duration) { return print(*duration); },
                               [](ByteSizeValueRef slot) { return size_text(*slot.bytes); },
                               [](CountValueRef slot) { return std::to_string(*slot.count); },
                               [](TlsMode* mode) { return std::string{name_of(*mode)}; },
                               [](bool* on) { return std::string{*on ? "on" : "off"}; }},
                    key.slot(copy));
}

}  // namespace snowflk::real
