// The PROTECTION file remembers how a node was protected, so that a configuration that has lost a
// line cannot open the cluster. It holds fields of security_settings_of().
#pragma once

#include "real/disk/directory.hpp"
#include "real/peers/security_settings.hpp"

namespace snowflk::real {

class ProtectionFile {
 public:
  /// Reads the file in `data_dir`, if there is one. Unless `allow_weaker` is on, fails if the file
  /// is damaged or the node's settings are weaker.
  static Result<ProtectionFile> check(const Config& config, const Users& users);

  /// Whether the file has a value for each of `settings`. If not, only the other members know what
  /// the cluster requires.
  [[nodiscard]] bool covers(const StatusReport& settings) const;
  /// Stores `settings`, unless they are stored already.
  Result<void> update(const Directory& directory, const StatusReport& settings);

 private:
  StatusReport stored_;
};

}  // namespace snowflk::real
