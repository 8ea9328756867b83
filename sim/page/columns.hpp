// Collects a run of the simulator for its page.
#pragma once

#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "sim/page/directory_view.hpp"
#include "sim/page/messages.hpp"
#include "sim/page/page_data.hpp"
#include "sim/scenario/run/run.hpp"

namespace snowflk::sim::page {

class Columns : public scenario::Watcher {
 public:
  /// `scenario` must outlive it. The notes of its steps are captions of the story.
  Columns(const scenario::Scenario& scenario, u32 nodes)
      : scenario_(scenario), data_(nodes), seen_(nodes + 1) {}
  /// A copy that goes on with `scenario`, whose first `steps_done` steps are those of `other`.
  Columns(const Columns& other, const scenario::Scenario& scenario, std::size_t steps_done);

  void event(const World& world, const StepRecord& record) override;
  void say(const World& world, std::string_view text) override;
  void touched(const World& world) override;
  void failed_in_trial(const World* copy) override;
  void ended(const World& world) override;
  [[nodiscard]] const PageData& data() const { return data_; }

  /// PageData::pack() of the run.
  [[nodiscard]] std::string finish(std::string_view about);

 private:
  /// What the page has of a node so far.
  struct Seen {
    Instant election = kNever;
    bool has_log = false;  // The run of a journal begins with a node that has started before.
    std::array<u32, 3> keys_from{};  // Its keys change only with these numbers.
    DirectoryView directory;
  };

  void note_world(const World& world);
  void note_timer(const World& world, NodeId node);
  void note_files(const World& world, NodeId node);
  void note_node(const World& world, NodeId node);
  void note_log(const World& world, const StepRecord& record);
  void note_entries(const World& world, NodeId node, LogIndex first, LogIndex last);
  void note_links(const World& world);
  void note_call(const StepRecord& record);

  const scenario::Scenario& scenario_;
  PageData data_;
  std::vector<Seen> seen_;     // by lane
  std::size_t next_step_ = 0;  // No step before it has a note that is still to come.
  Messages messages_;
  std::vector<CallRow> calls_;  // by operation
  bool in_trial_ = false;
  bool shows_copy_ = false;
};

}  // namespace snowflk::sim::page
