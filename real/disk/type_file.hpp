// The file TYPE names what a data directory replicates. The key-value store has none.
#pragma once

#include <expected>
#include <string>

#include "real/disk/file_table.hpp"
#include "real/os/fd.hpp"

namespace snowflk::node {
class Node;
}

namespace snowflk::real {

inline constexpr const char* kTypeFile = "TYPE";

/// The description in the directory `path`; empty if it has none.
std::string read_type(const std::string& path);

/// Refuses a directory of another type. Names the type in a new one. `description`:
/// core/typed/description.hpp.
std::expected<void, Failure> claim_type(const Directory& directory, const std::string& description);

/// Names the type again if it has got another command, or a command another field. The older
/// program refuses the directory from then on. So this waits until the node has a leader, which
/// shows that neither its snapshot nor its peers refuse it; no new entry can come before.
class TypeRenewal {
 public:
  /// To be called after each step of `node`, before its effects are performed. REQUIRES:
  /// claim_type() has succeeded.
  std::expected<void, Failure> follow(const node::Node& node, const Directory& directory);

 private:
  bool done_ = false;
};

}  // namespace snowflk::real
