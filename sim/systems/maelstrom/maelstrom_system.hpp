// The system for an unmodified Maelstrom program (docs/test/MAELSTROM.md). It is a store whose
// nodes sim/host/maelstrom provides.
#pragma once

#include "sim/systems/user/user_system.hpp"
#include "snowflk/store_node.hpp"

namespace snowflk::sim {

/// Without -w: lin-kv, with snowflk's own load and faults.
const System& maelstrom_system();
/// With -w. REQUIRES: maelstrom::current_test() is set.
const System& maelstrom_test_system();

inline constexpr const char* kWorkloadHint =
    "These are the requests of the workload lin-kv. If the node implements another one, name it "
    "with -w, as in -w broadcast";

/// What such a node says before it describes its threads, if that applies.
inline constexpr std::string_view kNoSetUpReply = "has not answered ";

/// The store nodes of this system.
class MaelstromProgram : public AnyStoreNode {
 public:
  /// Whether it has answered `init`, and `topology` if its workload has that.
  [[nodiscard]] virtual bool is_ready() const = 0;
  /// Ends the program, and returns its files. Its next start finds them in `Start::stored`.
  virtual std::string stop(Unsynced unsynced) = 0;
};
// In `Start::stored`. No key of the disk service is equal to these, because they are not UTF-8.
inline constexpr const char* kSavedFilesName = "\xff files";
/// Unless its value is empty, no thread of the program is delayed.
inline constexpr const char* kPlainTimingName = "\xff plain timing";

}  // namespace snowflk::sim
