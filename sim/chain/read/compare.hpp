// Finds where two runs begin to differ. Two chain files show the window of events; two traces, or
// two windows, show the event and the field.
//
// Only compares recordings. The caller makes the runs.
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/chain/chain_file.hpp"

namespace snowflk::sim::chain {

/// A chain file or a trace, in lines.
struct Recording {
  trace_file::Identity identity;
  bool is_chain = false;  // else a trace
  std::string_view header;
  std::vector<std::string_view> lines;  // between the header and the ending
  std::optional<trace_file::Ending> ending;
};
/// Reads a file of either kind, or says in a sentence what is wrong with it. Borrows `text`.
std::expected<Recording, std::string> read_recording(std::string_view text);

/// Returns nothing if the two can be compared. Otherwise returns what else differs, such
/// as the scenario or the seed: then different events are no surprise.
std::optional<std::string> not_comparable(const Recording& a, const Recording& b);

/// The events among which two chain files begin to differ.
struct Parting {
  Window window;
  bool effects = false;  // inputs or effects differ; else only the state does
};
/// Which digests are compared. In two builds, the state of a world may have different members.
enum class Compared : u8 { effects, effects_and_state };
/// Returns nothing if both have the same checkpoints. A missing or damaged line is a difference.
std::optional<Parting> parting_of(const Recording& a, const Recording& b,
                                  Compared compared = Compared::effects_and_state);

/// The first event that differs.
struct Difference {
  u64 event = 0;
  std::string what;         // "event 4711 at 1.203000s on node 2: frame_delivered append_entries"
  std::string field;        // "effects: sends[0].leader_commit"
  std::string a;            // its value in the one run
  std::string b;            // and in the other
  bool state_only = false;  // inputs and effects are equal, the state after the event is not
};
std::optional<Difference> difference_of(const Recording& a, const Recording& b,
                                        Compared compared = Compared::effects_and_state);
/// The number of events that are recorded whole, not only as digests.
u64 count_events(const Recording& recording);

/// The difference in one line.
std::string print(const Difference& difference);

}  // namespace snowflk::sim::chain
