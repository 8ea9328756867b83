// The system for an unmodified Maelstrom program (docs/test/YOUR_SYSTEM.md). It is a store whose
// nodes sim/host/maelstrom provides.
#pragma once

#include "sim/systems/user/user_system.hpp"
#include "snowflk/store_node.hpp"

namespace snowflk::sim {

const System& maelstrom_system();

/// What such a node says before it describes its threads, if that applies.
inline constexpr std::string_view kNoInitReply = "has not answered init";

/// The store nodes of this system.
class MaelstromProgram : public AnyStoreNode {
 public:
  /// Ends the program, and returns its files. Its next start finds them in `Start::stored`.
  virtual std::string stop(Unsynced unsynced) = 0;
};
/// No key of the disk service is equal to it, because it is not UTF-8.
inline constexpr const char* kSavedFilesName = "\xff files";

}  // namespace snowflk::sim
