// Observes a simulator run and collects the data for its HTML report.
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
  /// `scenario` must outlive this object. The notes on its script steps become captions.
  Columns(const scenario::Scenario& scenario, u32 nodes)
      : scenario_(scenario), data_(nodes), seen_(nodes + 1) {}
  /// Copies `other` to continue with `scenario`, which shares its first `steps_done` script steps.
  Columns(const Columns& other, const scenario::Scenario& scenario, std::size_t steps_done);

  void event(const World& world, const StepRecord& record) override;
  void say(const World& world, std::string_view text) override;
  void touched(const World& world) override;
  void failed_in_trial(const World* copy) override;
  void ended(const World& world) override;
  [[nodiscard]] const PageData& data() const { return data_; }

  /// Returns the serialized report data; see PageData::pack().
  [[nodiscard]] std::string finish(std::string_view about);

 private:
  /// What has been recorded about a node so far.
  struct Seen {
    Instant election = kNever;
    bool has_log = false;  // initial log recorded; in a journal replay the node has no start event
    // applied index, key count and role when the keys were last read
    std::array<u32, 3> keys_from{};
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
  std::vector<Seen> seen_;     // indexed by PageData::lane()
  std::size_t next_step_ = 0;  // first script step whose note has not been recorded yet
  Messages messages_;
  std::vector<CallRow> calls_;  // indexed by operation id
  bool in_trial_ = false;
  bool shows_copy_ = false;
};

}  // namespace snowflk::sim::page
