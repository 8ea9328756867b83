// Fault enumerations shared by event records and fault injection.
#pragma once

#include <string_view>

#include "core/base/describe.hpp"
#include "core/base/types.hpp"

namespace snowflk::sim {

/// Topologies of partial network partitions (sim/engine/network/cuts.hpp).
enum class NetworkShape : u8 {
  bridge,      // two halves that do not see each other, and one node that sees both
  ring,        // each node sees its two neighbours
  one_friend,  // one node, such as the leader, sees a single other; the others see each other
};
inline constexpr unsigned kNetworkShapeCount = 3;
SNOWFLK_NAMES(NetworkShape, bridge, ring, one_friend);

/// Ways in which a disk sector can fail (sim/engine/disk/sector_faults.hpp).
SNOWFLK_ENUM(SectorFaultKind,
             bad_sector,        // a latent sector error: reads fail until it is written again
             stale_read,        // reads return the data from before the last write
             misdirected_read,  // reads return the data of another location
             misdirected_write  // the last write went to another location
);

/// What happens to a contiguous range of a file (sim/engine/disk/disk_ranges.cpp).
SNOWFLK_ENUM(RangeFault, zeroed,
             stale,     // the range holds the previous contents of its blocks
             truncated  // the file ends where the range begins
);

/// A permanent node fault, which persists after all other faults are healed.
enum class PermanentFault : u8 {
  none,
  down,          // the process has exited and is never restarted
  isolated,      // no message passes between the node and its peers
  deaf,          // the node receives no peer messages
  mute,          // all peer messages that the node sends are lost
  frozen,        // the process is paused, but its connections stay open
  disk_full,     // the node's disk has no free space
  disk_stalled,  // the node's disk completes no operation
};
inline constexpr unsigned kPermanentFaultCount = 7;  // without `none`
SNOWFLK_NAMES(PermanentFault, none, down, isolated, deaf, mute, frozen, disk_full, disk_stalled);
/// Describes the fault as a verb phrase that follows a node name.
constexpr std::string_view fault_phrase(PermanentFault fault) {
  switch (fault) {
    case PermanentFault::none: return "has no permanent fault";
    case PermanentFault::down: return "is permanently down";
    case PermanentFault::isolated: return "is permanently isolated";
    case PermanentFault::deaf: return "no longer receives messages from its peers";
    case PermanentFault::mute: return "can no longer send messages to its peers";
    case PermanentFault::frozen: return "is permanently paused";
    case PermanentFault::disk_full: return "has no disk space left";
    case PermanentFault::disk_stalled: return "has a permanently stalled disk";
  }
  return "?";
}

}  // namespace snowflk::sim
