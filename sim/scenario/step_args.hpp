// The arguments of steps, with one type for each family of verbs. A verb's definition names its
// type, and verbs/step_keys.cpp maps the keys of a file to these members and describes them.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/base/virtual_time.hpp"
#include "sim/scenario/syntax/expectation.hpp"

namespace snowflk::sim::scenario {

/// Arguments of "run" and "chaos".
struct IntervalArgs {
  Duration interval = {};
};

/// Arguments of "until" and "expect".
struct ConditionArgs {
  std::vector<ScenarioExpectation> expectations = {};
  std::string keyword = {};  // one of kConditionWords, instead of expectations
  Duration timeout = seconds(10);
  std::string leader_name = {};
};

struct ManualSchedulingArgs {
  std::vector<std::string> kinds = {};  // the manually scheduled events: some of kManualEventKinds
};

struct ReseedArgs {
  u64 seed = 0;
};

/// Arguments of "propose", "call", "change", "transfer" and "disconnect_client".
struct RequestArgs {
  std::vector<std::string> command = {};
  std::string name = {};  // the name by which later steps refer to the request
  u64 client = 0;
  std::string membership_change = {};
  std::vector<NodeRef> transfer_via = {};

  /// Views of the words of `command`.
  [[nodiscard]] std::vector<std::string_view> words() const {
    return {command.begin(), command.end()};
  }
};

/// Arguments of "deliver", "drop", "duplicate", "hold", "intercept" and "release".
struct MessageArgs {
  // Message filters.
  std::string type = {};
  u64 sent_in_event = 0;
  std::optional<u64> term = {};
  std::optional<u64> last_entry = {};
  std::optional<bool> entries = {};
  std::optional<bool> granted = {};

  // Which of the matching messages are picked.
  u64 number = 1;
  bool newest = false;
  bool all = false;
  u64 frame = 0;    // frame_hash() of the recorded message; not serialized
  u64 ordinal = 0;  // fallback for `frame`: sequence number per message type and link

  // Corruption to apply to the selected messages.
  std::optional<u64> flipped_bit = {};
  std::string impossible = {};
};

struct HealArgs {
  std::string order = {};
};

/// Arguments of "crash", "power_cut" and "upgrade".
struct CrashArgs {
  std::string trigger = {};  // such as "before sync"; empty: crash now
  u64 nth = 1;
  std::string unsynced = {};
  std::string keep = {};
  std::string in_flight_lane = {};
  u64 version = 0;
};

struct RestartArgs {
  bool bootstrap = false;
  bool uses_wrong_member_list = false;
};

struct PermanentFaultArgs {
  std::string fault = {};
};

struct CampaignArgs {
  bool pre_vote = true;
};

struct CompactArgs {
  u64 up_to = 0;
};

struct WakeArgs {
  bool only_if_timer_due = false;  // skip the step unless the node's timer is due; not serialized
};

inline constexpr i64 kNanosecondsPerMs = milliseconds(1).value;

/// Arguments of "drift", "jump" and "advance".
struct ClockArgs {
  i64 drift_ppm = 0;
  i64 jump_ms = 0;
  i64 jump_ns = 0;
  Duration advance = {};
};

struct FinishDiskOpArgs {
  std::string operation = {};
  std::string lane = {};
  std::string error = {};
  bool all = false;
};

struct FinishReadArgs {
  std::string file = {};
  u64 offset = 0;
  u64 number = 1;
};

struct FailDiskOpArgs {
  std::string operation = {};
  std::string file = {};
  u64 offset = 0;
  u64 length = 0;  // bytes that a short read returns; 0 makes the read fail
};

/// Arguments of the verbs that corrupt stored data, at an offset in a file or in a log entry.
struct DamageArgs {
  std::string file = {};
  u64 entry = 0;
  u64 offset = 0;
  u64 length = 0;
  bool once = false;

  // The disk page that a misdirected read or write hits instead.
  std::string other_file = {};
  u64 other_entry = 0;
  u64 other_offset = 0;
};

}  // namespace snowflk::sim::scenario
