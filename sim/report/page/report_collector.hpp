// Observes a simulator run and collects the data for its HTML report.
#pragma once

#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "sim/report/page/messages.hpp"
#include "sim/report/page/node_facts.hpp"
#include "sim/report/page/page_data.hpp"
#include "sim/scenario/run/run.hpp"

namespace snowflk::sim::page {

class ReportCollector : public scenario::Watcher {
 public:
  /// `scenario` must outlive this object. The notes on its script steps become captions.
  ReportCollector(const scenario::Scenario& scenario, u32 nodes)
      : scenario_(scenario), data_(nodes), tracked_nodes_(nodes + 1) {}
  /// Copies `other` to continue with `scenario`, which shares its first `steps_done` script steps.
  ReportCollector(const ReportCollector& other, const scenario::Scenario& scenario,
                  std::size_t steps_done);

  void event(const World& world, const StepRecord& record) override;
  void narrate(const World& world, std::string_view text) override;
  void on_world_modified(const World& world) override;
  [[nodiscard]] bool shows_probes() const override { return true; }
  void probe_action(const World& copy, std::string_view text) override;
  void probe_event(const World& copy, const StepRecord& record) override;
  void ended(const World& world) override;
  [[nodiscard]] const PageData& data() const { return data_; }

  /// Returns the serialized report data; see PageData::pack().
  [[nodiscard]] std::string finish(std::string_view header_fields);

 private:
  /// What has been recorded about a node so far.
  struct NodeTracking {
    Instant election_deadline = kNever;
    bool is_initial_log_recorded =
        false;  // initial log recorded; in a journal replay the node has no start event
    // applied index, key count and role when the keys were last read
    std::array<u32, 3> keys_version{};
    DirectoryView directory;
  };

  void record_world(const World& world);
  void record_timer(const World& world, NodeId node);
  void record_files(const World& world, NodeId node);
  void record_node(const World& world, NodeId node);
  void record_log(const World& world, const StepRecord& record);
  void record_entries(const World& world, NodeId node, LogIndex first, LogIndex last);
  void record_links(const World& world);
  void record_client_operation(const StepRecord& record);

  const scenario::Scenario& scenario_;
  PageData data_;
  std::vector<NodeTracking> tracked_nodes_;  // indexed by PageData::lane()
  std::size_t next_step_ = 0;  // first script step whose note has not been recorded yet
  MessageTracker messages_;
  std::vector<ClientOperationRow> client_operations_;  // indexed by operation id
  u32 first_probe_event_ = 0;                          // 0 unless a failed probe is shown
  VirtualTime probe_time_;                             // the time of its latest event
};

}  // namespace snowflk::sim::page
