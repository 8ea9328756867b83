#include "real/server/protection_file.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <string_view>
#include <utility>

#include "real/disk/small_file.hpp"

namespace snowflk::real {
namespace {

constexpr std::array<std::string_view, 3> kProtectionFields{"anonymous", "tls_clients",
                                                            "tls_peers"};

}  // namespace

Result<ProtectionFile> ProtectionFile::check(const Config& config, const Users& users) {
  const std::string path = config.data_dir + "/" + kProtectionFile;
  const auto text = read_small_file_if_exists(path);
  ProtectionFile file;
  file.stored_ = StatusReport{text.value_or("")};
  if (config.allow_weaker) return file;
  if (!text) return std::unexpected{text.error()};
  // tls_peers is written last, and by every node.
  if (has_marker(config.data_dir, kProtectionFile) && file.stored_.text("tls_peers").empty()) {
    return permanent_failure(path + " is damaged. Check users_file and the TLS settings, and " +
                             std::string{kAllowWeakerAdvice});
  }
  const auto compared = check_not_weaker(config, users, file.stored_, "when it last ran");
  if (!compared) return std::unexpected{compared.error()};
  return file;
}

bool ProtectionFile::covers(const StatusReport& settings) const {
  return std::ranges::none_of(kProtectionFields, [&](std::string_view field) {
    return stored_.text(field).empty() && !settings.text(field).empty();
  });
}

Result<void> ProtectionFile::update(const Directory& directory, const StatusReport& settings) {
  StatusReport next;
  for (const std::string_view field : kProtectionFields) {
    // A run without a client port keeps what is known about that port.
    const std::string_view value = (settings.text(field).empty() ? stored_ : settings).text(field);
    if (!value.empty()) next.add(field, value);
  }
  if (next.lines() == stored_.lines()) return {};
  auto written = replace_small_file(directory, kProtectionFile, next.lines());
  if (written) stored_ = std::move(next);
  return written;
}

}  // namespace snowflk::real
