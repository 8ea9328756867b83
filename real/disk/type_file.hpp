// The file TYPE names what a data directory replicates. The key-value store has none.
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

/// The description in the directory `path`; empty if it has none.
std::string read_type(const std::string& path);

/// Replaces the description (core/typed/description.hpp) atomically and durably.
Result<void> write_type(const Directory& directory, const std::string& text);

/// Refuses a directory that holds no version of `type`. Null means the key-value store. A new
/// directory gets the oldest version.
Result<void> claim_for(const Directory& directory, const AnyType* type);

/// Names the type again if it has got another command, or a command another field. The older
/// program refuses the directory from then on. So this waits until the node has a leader, which
/// shows that neither its snapshot nor its peers refuse it; no new entry can come before.
/// It also names each newer version that the node has begun.
class TypeRenewal {
 public:
  /// To be called after each step of `node`, before its effects are performed. REQUIRES:
  /// claim_for() has succeeded.
  Result<void> follow(const node::Node& node, const Directory& directory);
  /// The newest version of its type that the directory has begun.
  [[nodiscard]] u32 version() const { return version_; }
  /// A line for the log, once, after version() has changed; else empty.
  std::string take_news() { return std::exchange(news_, {}); }

 private:
  u32 version_ = 0;  // 0: TYPE is not read yet
  bool done_ = false;
  std::string news_;
};

}  // namespace snowflk::real
