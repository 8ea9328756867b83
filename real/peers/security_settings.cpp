#include "real/peers/security_settings.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>

namespace snowflk::real {
namespace {

int strength_of_login(std::string_view rights) {
  const auto parsed_rights = parse_rights(rights);
  return parsed_rights ? -static_cast<int>(*parsed_rights) : 1;
}

int strength_of_tls(std::string_view mode) {
  if (mode == name_of(TlsMode::mutual)) return 2;
  return mode == name_of(TlsMode::on) ? 1 : 0;
}

struct SecuritySetting {
  std::string_view field;  // field name in the report
  int (*strength)(std::string_view value);
  std::string_view message_format;  // format string; takes the node's value and the others' value
};
constexpr std::array kSecuritySettings{
    SecuritySetting{"anonymous", strength_of_login,
                    "its rights for clients without a login are {}, not {}: see users_file"},
    SecuritySetting{"tls_clients", strength_of_tls, "its tls_clients is {}, not {}"},
    SecuritySetting{"tls_peers", strength_of_tls, "its tls_peers is {}, not {}"},
    SecuritySetting{"users", [](std::string_view) { return 0; },
                    "it has different users, rights or passwords: see users_file"},
};

std::vector<std::string_view> values_of(const SecuritySetting& setting,
                                        std::span<const StatusReport> members) {
  std::vector<std::string_view> values;
  for (const StatusReport& member : members) {
    if (!member.text(setting.field).empty()) values.push_back(member.text(setting.field));
  }
  return values;
}

}  // namespace

StatusReport security_settings_of(const Config& config, const Users& users) {
  StatusReport report;
  report.add("tls_peers", name_of(std::min(config.tls_peers, TlsMode::on)));
  if (!config.listen_clients.is_set()) return report;
  const SharedUser anonymous = users.anonymous();
  report.add("anonymous", anonymous ? name_of(anonymous->rights) : "none");
  report.add("tls_clients", name_of(config.tls_clients));
  report.add("users", users.digest());
  return report;
}

std::string describe_weaker_security(const StatusReport& node,
                                     std::span<const StatusReport> members) {
  for (const SecuritySetting& setting : kSecuritySettings) {
    const std::string_view node_value = node.text(setting.field);
    const std::vector<std::string_view> values = values_of(setting, members);
    if (node_value.empty() || values.empty()) continue;
    const std::string_view weakest = std::ranges::min(values, {}, setting.strength);
    if (setting.strength(node_value) >= setting.strength(weakest)) continue;
    return fmt::format(fmt::runtime(setting.message_format), node_value, weakest);
  }
  return {};
}

Result<void> check_not_weaker(const Config& config, const Users& users, const StatusReport& other,
                              std::string_view source) {
  const std::string weakness =
      describe_weaker_security(security_settings_of(config, users), std::span{&other, 1});
  if (weakness.empty() || config.allow_weaker) return {};
  return permanent_failure(
      fmt::format("this node would be less protected than {}: {}. Correct that or, if it is "
                  "intended, {}",
                  source, weakness, kAllowWeakerAdvice));
}

std::string describe_security_mismatch(const StatusReport& node,
                                       std::span<const StatusReport> members) {
  for (const SecuritySetting& setting : kSecuritySettings) {
    const std::string_view node_value = node.text(setting.field);
    const std::vector<std::string_view> values = values_of(setting, members);
    if (node_value.empty() || values.empty()) continue;
    const std::string_view most_common = std::ranges::max(values, {}, [&](std::string_view value) {
      return std::pair{std::ranges::count(values, value), setting.strength(value)};
    });
    if (node_value != most_common) {
      return fmt::format(fmt::runtime(setting.message_format), node_value, most_common);
    }
  }
  return {};
}

}  // namespace snowflk::real
