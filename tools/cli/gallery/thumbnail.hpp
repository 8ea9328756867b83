// A small picture of a run at one of its notes, for the index of the gallery.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/scenario/run/run.hpp"

namespace snowflk::host::cli {

/// What a thumbnail shows.
struct Motif {
  u32 note = 0;       // the moment: the number of a note of the script, from 1
  bool ring = false;  // the nodes, with their roles, votes and cut links
  bool logs = false;
};

class Thumbnail final : public sim::scenario::Watcher {
 public:
  /// `scenario` must outlive it. REQUIRES: the script has the note of the motif, and a later one.
  Thumbnail(const sim::scenario::Scenario& scenario, const Motif& motif);

  void event(const sim::World& world, const sim::StepRecord& record) override;
  void say(const sim::World& world, std::string_view text) override;

  /// An <svg> element, which gallery_index.cpp styles. Empty if the run ended before the note.
  [[nodiscard]] const std::string& svg() const { return svg_; }

  /// A node's log as it was last seen: a node that is down still has it on its disk.
  struct Log {
    std::vector<u64> terms;  // from index 1 on
    u64 compacted = 0;       // so many entries have left it
    u64 commit = 0;
    u64 rotten = 0;  // the entry that the script damages; 0: none
  };

 private:
  Motif motif_;
  std::string_view note_;
  std::string_view drawn_at_;  // the note that ends the passage of note_
  std::vector<Log> logs_;      // by id - 1
  std::string svg_;
};

}  // namespace snowflk::host::cli
