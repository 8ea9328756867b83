#include "real/peers/protection.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>

namespace snowflk::real {
namespace {

int strength_of_login(std::string_view rights) {
  const auto granted = parse_rights(rights);
  return granted ? -static_cast<int>(*granted) : 1;
}

int strength_of_tls(std::string_view mode) {
  if (mode == name_of(TlsMode::mutual)) return 2;
  return mode == name_of(TlsMode::on) ? 1 : 0;
}

struct Safeguard {
  std::string_view line;  // field name in the report
  int (*strength)(std::string_view value);
  std::string_view sentence;  // format string; takes the node's value and the others' value
};
constexpr std::array kSafeguards{
    Safeguard{"anonymous", strength_of_login,
              "its rights for clients without a login are {}, not {}: see users_file"},
    Safeguard{"tls_clients", strength_of_tls, "its tls_clients is {}, not {}"},
    Safeguard{"tls_peers", strength_of_tls, "its tls_peers is {}, not {}"},
    Safeguard{"users", [](std::string_view) { return 0; },
              "it has different users, rights or passwords: see users_file"},
};

std::vector<std::string_view> values_of(const Safeguard& guard, std::span<const Report> members) {
  std::vector<std::string_view> values;
  for (const Report& member : members) {
    if (!member.text(guard.line).empty()) values.push_back(member.text(guard.line));
  }
  return values;
}

}  // namespace

Report protection_of(const Config& config, const Users& users) {
  Report report;
  report.add("tls_peers", name_of(std::min(config.tls_peers, TlsMode::on)));
  if (!config.listen_clients.given()) return report;
  const SharedUser anonymous = users.anonymous();
  report.add("anonymous", anonymous ? name_of(anonymous->rights) : "none");
  report.add("tls_clients", name_of(config.tls_clients));
  report.add("users", users.digest());
  return report;
}

std::string weakness_of(const Report& node, std::span<const Report> members) {
  for (const Safeguard& guard : kSafeguards) {
    const std::string_view own = node.text(guard.line);
    const std::vector<std::string_view> values = values_of(guard, members);
    if (own.empty() || values.empty()) continue;
    const std::string_view weakest = std::ranges::min(values, {}, guard.strength);
    if (guard.strength(own) >= guard.strength(weakest)) continue;
    return fmt::format(fmt::runtime(guard.sentence), own, weakest);
  }
  return {};
}

std::string oddity_of(const Report& node, std::span<const Report> members) {
  for (const Safeguard& guard : kSafeguards) {
    const std::string_view own = node.text(guard.line);
    const std::vector<std::string_view> values = values_of(guard, members);
    if (own.empty() || values.empty()) continue;
    const std::string_view usual = std::ranges::max(values, {}, [&](std::string_view value) {
      return std::pair{std::ranges::count(values, value), guard.strength(value)};
    });
    if (own != usual) return fmt::format(fmt::runtime(guard.sentence), own, usual);
  }
  return {};
}

}  // namespace snowflk::real
