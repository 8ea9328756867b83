// The TYPE file records which user-defined state machine a data directory holds. Directories of the
// key-value store have no such file.
#pragma once

#include <string>
#include <utility>

#include "real/disk/file_table.hpp"
#include "real/os/fd.hpp"

namespace snowflk {
class AnyType;
namespace node {
class Node;
}
}  // namespace snowflk

namespace snowflk::real {

inline constexpr const char* kTypeFile = "TYPE";

/// Returns the contents of TYPE in the directory `path`, or an empty string if it is missing or
/// unreadable.
std::string read_type(const std::string& path);

/// Writes the type description `text` (core/typed/description.hpp) to TYPE, atomically and durably.
Result<void> write_type(const Directory& directory, const std::string& text);

/// Checks that the directory holds some version of `type` (null means the key-value store). In a
/// new directory, records the oldest version.
Result<void> check_or_record_type(const Directory& directory, const AnyType* type);

/// Keeps TYPE up to date when the type gains a command or a field, or a new version is activated.
///
/// Older programs reject the directory after an update. Additions are therefore recorded only once
/// the node has a leader, which shows that its snapshot and its peers are compatible. No new entry
/// can arrive before then.
class TypeFileUpdater {
 public:
  /// To be called after each step of `node`, before its effects are performed. REQUIRES:
  /// check_or_record_type() has succeeded.
  Result<void> update(const node::Node& node, const Directory& directory);
  /// The newest type version that has been activated in this directory.
  [[nodiscard]] u32 version() const { return version_; }
  /// Returns a log message once after each change of version(), and otherwise an empty string.
  std::string take_log_message() { return std::exchange(log_message_, {}); }

 private:
  u32 version_ = 0;  // 0 until the TYPE file has been read
  bool is_up_to_date_ = false;
  std::string log_message_;
};

}  // namespace snowflk::real
