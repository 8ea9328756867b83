// Collects a run of the simulator for its page.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/page/directory_view.hpp"
#include "sim/page/page_data.hpp"
#include "sim/scenario/run/run.hpp"
#include "sim/story/actor.hpp"

namespace snowflk::sim::page {

// The page of a real cluster uses these four too.
/// Sets the message, the answer and the entries of `event` from a frame.
void read_message(Bytes bytes, Event& event);
/// With these, nodes keep each other informed. They belong to no election, write, read or repair.
bool is_housekeeping(Bytes frame);
/// For PageNames::messages.
std::vector<std::string_view> message_names();
NodeRow row_of(const node::Node& state, story::Standing standing);

class Columns final : public scenario::Watcher {
 public:
  /// `scenario` must outlive it. The notes of its steps are captions of the story.
  Columns(const scenario::Scenario& scenario, u32 nodes)
      : scenario_(scenario), data_(nodes), seen_(nodes + 1) {}

  void event(const World& world, const StepRecord& record) override;
  void say(const World& world, std::string_view text) override;
  void touched(const World& world) override;

  /// PageData::pack() of the run.
  [[nodiscard]] std::string finish(std::string_view about);

 private:
  struct Sent : LostRow {
    bool arrived = false;
  };

  /// What the page has of a node so far.
  struct Seen {
    Instant election = kNever;
    bool has_log = false;  // The run of a journal begins with a node that has started before.
    DirectoryView directory;
  };

  void note_world(const World& world);
  void note_timer(const World& world, NodeId node);
  void note_files(const World& world, NodeId node);
  void note_node(const World& world, NodeId node);
  void note_log(const World& world, const StepRecord& record);
  void note_messages(const StepRecord& record, const Event& event);
  void note_links(const World& world);
  void note_call(const StepRecord& record);

  const scenario::Scenario& scenario_;
  PageData data_;
  std::vector<Seen> seen_;     // by lane
  std::size_t next_step_ = 0;  // No step before it has a note that is still to come.
  std::vector<Sent> sent_;
  std::vector<std::size_t> first_sent_{0};  // by event: where its messages begin in sent_
  std::vector<CallRow> calls_;              // by operation
};

}  // namespace snowflk::sim::page
